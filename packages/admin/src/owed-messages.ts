import { Requests, type OwedMessages, type TopicReader } from '@batonmq/protocol';
import type { AdminRpc } from './admin-rpc';
import { BrokerAdmin } from './brokers';
import { findBrokers } from './cluster';
import { coverageOf } from './cluster-coverage';
import { mapLimited } from './concurrency';

const TIMEOUT_MS = 60_000;
/** A broker parses a request in one step. */
const READERS_PER_REQUEST = 20_000;

export interface Owed extends OwedMessages {
  /** Why the replica groups can never be listed. One that is entirely down has then not been noticed. */
  readonly inventoryProblem: string | undefined;
}

/**
 * Asks a BatonMQ broker what its replica group still owes to consumers. It cannot know a consumer group that is offline
 * and has read a topic only on other replica groups so far, so their masters are asked for such groups first.
 */
export async function owedMessagesOf(rpc: AdminRpc, address: string): Promise<Owed> {
  const brokers = new BrokerAdmin(rpc);
  const config = await brokers.config(address);
  const cluster = config.get('brokerClusterName') ?? '';
  const isOther = (brokerName: string): boolean => brokerName !== config.get('brokerName');

  const { missed, inventory } = await coverageOf(rpc, cluster);
  const registered = await findBrokers(rpc, { cluster });
  const masters = registered.filter(({ brokerId, brokerName }) => brokerId === 0 && isOther(brokerName));
  const found = await mapLimited(masters, (master) => readersAt(brokers, master.address));

  // Leaving out what the broker knows itself keeps the request small.
  const known = await readersAt(brokers, address);
  const unknown = new Map(found.flatMap((readers) => [...readers].filter(([key]) => !known.has(key))));
  const owed = await ask(rpc, address, [...unknown.values()]);

  const unasked = missed
    .filter(isOther)
    .map((name) => `a master of ${name}, to name its consumers; start it, or remove it with cleanBrokerMetadata`);
  if (inventory.kind === 'failed') unasked.push(`the controllers, to name the replica groups (${inventory.problem})`);
  const inventoryProblem = inventory.kind === 'unknowable' ? inventory.problem : undefined;
  return { ...owed, pending: [...owed.pending, ...unasked], inventoryProblem };
}

/** By `topic@group`. Retry topics and LMQs are left out, because the broker examines them anyway. */
async function readersAt(brokers: BrokerAdmin, address: string): Promise<Map<string, TopicReader>> {
  const readers = new Map<string, TopicReader>();
  for (const { group, topic } of await brokers.lagSums(address, TIMEOUT_MS)) {
    if (!topic.startsWith('%')) readers.set(`${topic}@${group}`, { group, topic });
  }
  return readers;
}

/** Once one part of the readers is owed something, the replica group is not drained whatever the others are owed. */
async function ask(rpc: AdminRpc, address: string, readers: readonly TopicReader[]): Promise<OwedMessages> {
  const options = { body: { readersElsewhere: readers.slice(0, READERS_PER_REQUEST) }, timeoutMs: TIMEOUT_MS };
  const owed = await rpc.json(address, 'the owed messages', Requests.GetOwedMessages, {}, options);
  const rest = readers.slice(READERS_PER_REQUEST);
  if (rest.length === 0) return owed;
  if (owed.backlogs.length === 0 && owed.pending.length === 0) return ask(rpc, address, rest);
  return {
    ...owed,
    pending: [...owed.pending, `a check of ${rest.length} more subscriptions, once these are drained`],
  };
}
