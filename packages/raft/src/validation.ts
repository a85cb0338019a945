import type { MembershipChange } from './core/configuration';
import type { Snapshot } from './core/types';
import { RaftError } from './errors';
import type { RaftNodeOptions } from './node-options';
import { addressOf, type Peer } from './transport/transport';

// An exception inside the core stops the node, so arguments are checked before they reach it. All throw RaftError
// CONFIG.

export function check(isValid: boolean, name: string, expected: string, found: unknown): void {
  if (isValid) return;
  const shown = typeof found === 'number' || found === null ? found : typeof found;
  throw new RaftError('CONFIG', `${name} must be ${expected}, found ${shown}`);
}

const isName = (value: unknown): boolean => typeof value === 'string' && value !== '';

export const checkTimeout = (ms: number): void =>
  check(typeof ms === 'number' && ms >= 0, 'timeoutMs', 'at least 0', ms);

export function toBuffer(name: string, data: Uint8Array): Buffer {
  check(ArrayBuffer.isView(data), name, 'a Buffer or Uint8Array', data);
  return Buffer.isBuffer(data) ? data : Buffer.from(data.buffer, data.byteOffset, data.byteLength);
}

function checkPeers(name: string, peers: readonly Peer[]): void {
  const isValid = Array.isArray(peers) && peers.every((peer) => isName(peer?.id) && typeof peer.address === 'string');
  check(isValid, name, 'a list of { id, address } strings', peers);
}

export function checkMember(name: string, member: Peer): void {
  check(isName(member?.id) && typeof member.address === 'string', name, '{ id, address } with strings', member);
  addressOf(member);
}

export function checkImage(image: { readonly group: string } & Snapshot): void {
  const isValid =
    isName(image?.group) && [image.index, image.term].every(Number.isSafeInteger) && Buffer.isBuffer(image.data);
  check(isValid, 'image', 'the result of node.image() or readSnapshotFile', image);
}

export function checkChange(change: MembershipChange): void {
  check(typeof change === 'object' && change !== null, 'a membership change', 'an object', change);
  const { voters = [], learners = [], removed = [], ...unknown } = change;
  for (const [key, value] of Object.entries(unknown)) check(false, key, 'named voters, learners or removed', value);
  checkPeers('voters', voters);
  checkPeers('learners', learners);
  [...voters, ...learners].forEach(addressOf);
  check(Array.isArray(removed) && removed.every(isName), 'removed', 'a list of ids', removed);
}

const NUMBERS = [
  'electionTimeoutMs',
  'heartbeatMs',
  'snapshotEveryEntries',
  'maxPending',
  'maxPromotionLag',
  'maxClockDrift',
  'diskTimeoutMs',
  'timeoutMs',
] as const;
const MEMBERS = {
  host: ['clock', 'timers', 'random', 'log'],
  storage: ['open', 'close'],
  transport: ['start', 'send', 'stop'],
  machine: ['apply', 'snapshot', 'restore'],
};

function checkKeys(name: string, options: object, known: readonly string[]): void {
  check(typeof options === 'object' && options !== null, name, 'an object', options);
  const unknown = Object.keys(options).find((key) => !known.includes(key));
  if (unknown !== undefined) {
    throw new RaftError('CONFIG', `${name} has no key "${unknown}"`, { hint: `expected one of ${known.join(', ')}` });
  }
}

/** @param known the transport's options besides `listen`; those that end in `Ms` are durations */
export function checkTransportOptions(
  host: object,
  options: { readonly listen?: { port: number } },
  known: readonly string[],
): void {
  check('network' in Object(host), 'host', 'a Host, such as nodeHost()', host);
  checkKeys('options', options, ['listen', ...known]);
  for (const [key, value] of Object.entries(options as Record<string, unknown>)) {
    if (key.endsWith('Ms') && value !== undefined) {
      check(typeof value === 'number' && value > 0, key, 'a number above 0', value);
    }
  }
  if (options.listen === undefined) return;
  checkKeys('listen', options.listen, ['host', 'port', 'tls']);
  const { port } = options.listen;
  check(Number.isInteger(port) && port >= 0 && port <= 65_535, 'listen.port', 'an integer from 0 to 65535', port);
}

export function checkOptions(options: RaftNodeOptions): void {
  checkKeys('options', options, ['id', 'group', 'peers', 'contacts', 'join', ...NUMBERS, ...Object.keys(MEMBERS)]);
  for (const key of ['id', 'group'] as const) check(isName(options[key]), key, 'a non-empty string', options[key]);
  checkPeers('peers', options.peers);
  checkPeers('contacts', options.contacts ?? []);
  check(typeof (options.join ?? false) === 'boolean', 'join', 'a boolean', options.join);

  for (const key of NUMBERS) {
    const value = options[key] ?? 0;
    check(typeof value === 'number' && value >= 0, key, 'a number of at least 0', value);
  }

  for (const [key, members] of Object.entries(MEMBERS)) {
    const value = options[key as keyof typeof MEMBERS];
    check(
      members.every((member) => member in Object(value)),
      key,
      `an object with ${members.join(', ')}`,
      value,
    );
  }

  // The node does not await these, so it would snapshot and read a state that is incomplete.
  for (const name of ['apply', 'snapshot', 'restore'] as const) {
    const method: unknown = options.machine[name];
    const isSynchronous = typeof method === 'function' && Object(method)[Symbol.toStringTag] !== 'AsyncFunction';
    if (!isSynchronous) throw new RaftError('CONFIG', `machine.${name} must be a synchronous function`);
  }
}
