import { Admin } from '@batonmq/admin';
import { CLOCK_WENT_BACK, allowErrorLogs } from '../../support/error-logs';
import { PopScenario, bodies } from '../../support/pop-scenario';
import { settle } from '../../support/traffic';

beforeEach(() => allowErrorLogs(CLOCK_WENT_BACK));

const DAY_MS = 86_400_000;
const YEAR_MS = 365 * DAY_MS;
const FILE_BYTES = 1 << 16;
const LARGE_FILES = { mappedFileSizeCommitLog: String(FILE_BYTES), maxMessageSize: '32768' };

// With that key, the unread filler expires.
const start = () => PopScenario.start({ ...LARGE_FILES, fileReservedTime: '72' }, 2);
const nowOf = ({ cluster }: PopScenario): number => Math.round(cluster.master!.service!.core.host.clock.wallMs());

async function fillFile(at: PopScenario): Promise<void> {
  await at.createTopic('Filler');
  for (let count = 0; count < 4; count++) await at.send(Buffer.alloc(20_000, 1), {}, { b: 'Filler' });
}

/** Lets the retention pass, and expects every replica to delete all that was written before. */
async function expectExpiry(at: PopScenario): Promise<void> {
  const stores = () => at.cluster.brokers.map(({ service }) => service!.store);
  const end = stores()[0]!.log.maxOffset();
  await fillFile(at);
  for (let day = 0; day < 4; day++) {
    at.shiftClocks(DAY_MS);
    await at.pass(6000);
  }
  await at.pass(6000);
  for (const store of stores()) await settle(at.cluster, store.deleteExpired());
  expect(stores().map(({ log }) => log.minOffset() >= end)).toEqual([true, true]);
}

it.each([false, true])('pops during a slip do not hold the log (failover: %s)', async (failsOver) => {
  const at = await start();
  for (const body of ['acked', 'unacked']) await at.send(body);
  at.shiftClocks(YEAR_MS);
  const [acked] = await at.pop({ invisibleTime: 20_000 });
  await at.ack(acked);
  at.shiftClocks(-YEAR_MS);
  if (failsOver) await at.loseMaster('switch');
  expect(await at.drain(15_000)).toEqual([]);
  expect(await at.drain(10_000)).toEqual(['unacked']);
  await expectExpiry(at);
  await at.loseMaster('switch');
  expect(await at.drain(25_000)).toEqual([]);
});

it('timer messages from a slip do not hold the log, and none is early, lost or repeated', async () => {
  const at = await start();
  at.shiftClocks(YEAR_MS);
  const dueMs = nowOf(at) + 60_000;
  await at.send('at a time', { TIMER_DELIVER_MS: String(dueMs), UNIQ_KEY: 'A' });
  await at.send('recalled', { TIMER_DELIVER_MS: String(dueMs), UNIQ_KEY: 'B' });
  await at.send('0', { TIMER_DELIVER_MS: String(dueMs), UNIQ_KEY: 'B', TIMER_DEL_UNIQKEY: 'Orders+B' });
  await at.send('after a delay', { TIMER_DELAY_MS: '20000', UNIQ_KEY: 'C' });
  at.shiftClocks(-YEAR_MS);
  await at.send('ordinary', { TIMER_DELAY_MS: '40000', UNIQ_KEY: 'D' });
  expect(await at.drain(18_000)).toEqual([]);
  expect(await at.drain(15_000)).toEqual(['after a delay']);
  expect(await at.drain(10_000)).toEqual(['ordinary']);
  await expectExpiry(at);
  await at.loseMaster('switch');
  at.shiftClocks(dueMs - 10_000 - nowOf(at));
  expect(await at.drain(8000)).toEqual([]);
  expect(await at.drain(20_000)).toEqual(['at a time']);
});

it('a clock that is behind for a while delivers nothing early and loses nothing', async () => {
  const at = await start();
  await at.send('popped');
  await at.pop({ invisibleTime: 40_000 });
  await at.send('timer', { TIMER_DELIVER_MS: String(nowOf(at) + 60_000) });
  at.shiftClocks(-YEAR_MS);
  await at.pass(20_000);
  at.shiftClocks(YEAR_MS);
  expect(bodies(await at.pop())).toEqual([]);
  expect(await at.drain(30_000)).toEqual(['popped']);
  expect(await at.drain(15_000)).toEqual(['timer']);
});

/** Sends a timer message with the largest properties that the broker accepts. */
async function sendLargest(at: PopScenario, dueMs: number): Promise<void> {
  const isAccepted = (padding: number): Promise<boolean> =>
    at.send('largest', { TIMER_DELIVER_MS: String(dueMs), PADDING: 'x'.repeat(padding) }).then(
      () => true,
      () => false,
    );
  let padding = 32_767;
  while (!(await isAccepted(padding))) padding -= 5;
}

it.each([
  ['first', 0],
  ['second', 7500],
])('the largest message with a long delay survives its %s roll while store times are ahead', async (_, waitMs) => {
  const at = await PopScenario.start({ ...LARGE_FILES, timerRollWindowSlot: '6' }, 1);
  await sendLargest(at, nowOf(at) + 21_000);
  await at.pass(waitMs);
  // The slip ends before the master looks at its timers again.
  at.shiftClocks(YEAR_MS);
  await at.send('ahead', {});
  at.shiftClocks(-YEAR_MS);
  expect(await at.drain(1000)).toEqual(['ahead']);
  expect(await at.drain(23_000 - waitMs)).toEqual(['largest']);
});

it.each([
  ['ahead at its send', YEAR_MS],
  ['behind after its send', 0],
])('a message that is too large to be rolled is kept if the clock is %s', async (_, aheadMs) => {
  const at = await PopScenario.start(LARGE_FILES, 1);
  at.shiftClocks(aheadMs);
  const dueMs = nowOf(at) + 60_000;
  await sendLargest(at, dueMs);
  await at.pass(500);
  at.shiftClocks(-YEAR_MS);
  await at.send('ordinary', { TIMER_DELIVER_MS: String(nowOf(at) + 15_000) });
  expect(await at.drain(18_000)).toEqual(['ordinary']);
  at.shiftClocks(dueMs - 3000 - nowOf(at));
  expect(await at.drain(8000)).toEqual(['largest']);
});

it('a file that was completed during a slip expires, and doctor warns of the store times', async () => {
  const at = await start();
  const admin = new Admin({ host: at.cluster.client('operator'), nameServers: at.cluster.namesrvAddress });
  const isWarned = async (): Promise<boolean> => {
    const { warnings } = await settle(at.cluster, admin.doctor({ gracePeriodMs: 0 }));
    return warnings.some(({ kind }) => kind === 'store-times-ahead');
  };
  expect(await isWarned()).toBe(false);
  at.shiftClocks(YEAR_MS);
  await fillFile(at);
  await at.pass(1000);
  at.shiftClocks(-YEAR_MS);
  expect(await isWarned()).toBe(true);
  await expectExpiry(at);
  at.shiftClocks(YEAR_MS);
  expect(await isWarned()).toBe(false);
});
