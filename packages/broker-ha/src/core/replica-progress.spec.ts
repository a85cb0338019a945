import { ReplicaProgress } from './replica-progress';

const FIRST = { end: 100, sentMs: 10 };
const SECOND = { end: 200, sentMs: 20 };
const LOG_END = 300;

function withTwoPacketsInFlight(): ReplicaProgress {
  const slave = new ReplicaProgress(2, 0);
  slave.attach(1, false, 0);
  for (const { end, sentMs } of [FIRST, SECOND]) slave.sentUpTo(end, end, sentMs);
  return slave;
}

it.each([
  ['below the mark shows nothing', FIRST.end - 1, 0],
  ['at the mark shows that the slave is caught up as of the mark', FIRST.end, FIRST.sentMs],
  ['at the log end shows that the slave is caught up now', SECOND.end, 50],
])('an ack %s', (_name, offset, caughtUpMs) => {
  const slave = withTwoPacketsInFlight();

  slave.acked(offset, SECOND.end, 50);

  expect(slave.caughtUpMs).toBe(caughtUpMs);
});

it('a slave keeps up under constant load, although it never reaches the log end', () => {
  const slave = withTwoPacketsInFlight();

  slave.acked(FIRST.end, SECOND.end, 50);
  slave.acked(SECOND.end, LOG_END, 70);

  expect(slave.caughtUpMs).toBe(50);
  expect(slave.lastDelay).toEqual({ ms: 70 - SECOND.sentMs, ackedMs: 70 });
});

it('neither further packets nor a repeated ack are progress', () => {
  const slave = withTwoPacketsInFlight();
  expect(slave.lastProgressMs).toBe(FIRST.sentMs);

  slave.acked(1, SECOND.end, 50);
  slave.acked(1, SECOND.end, 70);
  expect(slave.lastProgressMs).toBe(50);
  expect(slave.delayMs(70)).toBe(70 - FIRST.sentMs);
});

it.each<[string, (slave: ReplicaProgress) => void]>([
  ['closed', (slave) => slave.detach()],
  ['replaced', (slave) => slave.attach(2, false, 0)],
])('the ack and the mark of a %s connection no longer count', (_name, leave) => {
  const slave = withTwoPacketsInFlight();
  slave.acked(FIRST.end - 1, SECOND.end, 50);

  leave(slave);

  expect(slave.ack).toBe(-1);
  expect(slave.delayMs(70)).toBe(0);
});
