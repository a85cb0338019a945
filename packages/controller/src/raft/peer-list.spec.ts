import { controllerPeers } from '@batonmq/config';
import type { RaftStatus } from '@batonmq/raft';
import { VirtualTime } from '@batonmq/simulator';
import { MINUTE_MS } from '../../test/durations';
import { readSettings } from '../shell/controller-configuration';
import { PeerList, type PeerListDeps } from './peer-list';

const WATCH_MS = 1000;
const OWN = { historyId: 'own', isLeader: false };
const OTHER = { historyId: 'other', isLeader: true };

type Reports = Awaited<ReturnType<PeerListDeps['queryAll']>>;

let time: VirtualTime;
beforeEach(() => {
  time = new VirtualTime();
});

/** The list of n0, which knows no leader. Its store has the voters n0 to n3. */
function listOf(ids: string[], queryAll: () => Promise<Reports>): PeerList {
  const peers = ids.map((id) => `${id}-${id}:9878`).join(';');
  const group = controllerPeers(
    readSettings(time.host, { controllerDLegerPeers: peers, controllerDLegerSelfId: 'n0' }),
  );
  const stored = { historyId: OWN.historyId, configuration: { voters: ['n0', 'n1', 'n2', 'n3'], learners: [] } };
  return new PeerList(time.host, {
    group,
    status: () => stored as unknown as RaftStatus,
    queryAll,
    storePath: '/raft',
  });
}

it.each([
  ['half of the controllers have another history', [OTHER, OTHER, OWN], 1],
  ['one of three has another history', [OTHER, OWN], 0],
  ['the others are empty or silent', [{ isLeader: false }, { isLeader: false }, undefined], 0],
])('a controller gives way only if its history cannot have a majority: %s', async (_case, reports, calls) => {
  const found = jest.fn();
  listOf(['n0'], async () => reports).watch(found);

  await time.pass(WATCH_MS + 1);

  expect(found).toHaveBeenCalledTimes(calls);
});

it('one query runs at a time, and its result is ignored after the stop', async () => {
  const found = jest.fn();
  const query = jest.fn(() => time.sleep(3 * WATCH_MS).then(() => [OTHER]));
  const list = listOf(['n0'], query);
  list.watch(found);
  await time.pass(3 * WATCH_MS);

  list.stop();
  await time.pass(MINUTE_MS);

  expect(query).toHaveBeenCalledTimes(1);
  expect(found).not.toHaveBeenCalled();
});

describe('a list that has lost half of the voters', () => {
  const start = (ids: string[], reports: Reports = []) => time.settle(listOf(ids, async () => reports).checkAtStart());
  beforeEach(() => start(['n0', 'n1', 'n2', 'n3']));

  it('stops the start unless its own group has a leader', async () => {
    await expect(start(['n0', 'n1'], [OWN, OTHER, undefined])).rejects.toMatchObject({ code: 'PEERS_CHANGED' });
    await expect(start(['n0', 'n1'], [{ ...OWN, isLeader: true }])).resolves.toBeUndefined();
  });
});
