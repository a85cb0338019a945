import { ReplicaProgress } from './replica-progress';
import { memberVerdict } from './shrink';

it.each([
  [0, 601, 'stalled'],
  [300, 700, 'stay'],
  [300, 901, 'stalled'],
  [5000, 601, 'stalled'],
])('a member whose last ack took %d ms, and that is silent for %d ms: %s', (delayMs, silentMs, verdict) => {
  const member = new ReplicaProgress(2, 0);
  member.attach(1, false, 0);
  member.sentUpTo(10, 10, 0);
  member.acked(10, 10, delayMs);
  member.sentUpTo(20, 20, delayMs);
  const rule = {
    allAckInSyncStateSet: true,
    inSyncReplicas: 1,
    minInSyncReplicas: 1,
    maxNotCaughtUpMs: 15_000,
    stalledMs: 600,
    written: 20,
  };
  expect(memberVerdict(member, { ...rule, nowMs: delayMs + silentMs })).toBe(verdict);
});
