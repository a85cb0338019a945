import type { Peer } from '@batonmq/remoting';
import { fakePeer, heartbeatOf, keyOf } from '../../test/heartbeats';
import { ConflictingHeartbeats } from './conflicting-heartbeats';

const TIMEOUT_MS = 1000;
const MAX_PER_BROKER = 4;
const MAX_CONTESTED = 10_000;

let conflicts: ConflictingHeartbeats;
beforeEach(() => {
  conflicts = new ConflictingHeartbeats();
});

const add = (peer: Peer, brokerId = 1) =>
  conflicts.add({ heartbeat: heartbeatOf(brokerId, { timeoutMs: TIMEOUT_MS }), peer, heardMs: 0 });

it('a conflict is released when its heartbeat expires', () => {
  add(fakePeer(1));

  expect(conflicts.ended(TIMEOUT_MS)).toEqual([]);
  expect(conflicts.ended(TIMEOUT_MS + 1)).toMatchObject([keyOf(1)]);
  expect(add(fakePeer(1))).toBe(true);
});

it.each([
  ['many heartbeats on one connection displace no other', Array<number>(MAX_PER_BROKER).fill(2), 1],
  ['too many connections displace the oldest', Array.from({ length: MAX_PER_BROKER }, (_, at) => at + 2), undefined],
])('%s', (_rule, laterIds, remainingId) => {
  const later = laterIds.map(fakePeer);
  for (const peer of [fakePeer(1), ...later]) add(peer);

  for (const peer of later) peer.close();
  conflicts.ended(0);

  expect(conflicts.latest(keyOf(1), 0)?.peer.id).toBe(remainingId);
});

it('the number of contested brokers is bounded', () => {
  const peer = fakePeer(1);
  for (let id = 1; id <= MAX_CONTESTED; id++) add(peer, id);

  expect(add(peer, MAX_CONTESTED + 1)).toBe(false);

  conflicts.forget(keyOf(1));
  expect(add(peer, MAX_CONTESTED + 1)).toBe(true);
});
