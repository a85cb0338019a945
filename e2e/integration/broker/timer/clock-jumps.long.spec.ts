import { SimulatedCluster } from '@batonmq/testing';
import { RawClient, bodiesOf } from '../../support/raw-client';
import { OneBroker, bodies, pair } from '../../support/timed-runs';
import { CLOCK_WENT_BACK, allowErrorLogs } from '../../support/error-logs';

beforeEach(() => allowErrorLogs(CLOCK_WENT_BACK));

const DAY_MS = 86_400_000;

/** Mutant: measures delays from the log's timestamps, which do not move back with the clock. */
const mockMutant = { on: false };
jest.mock('@batonmq/broker-store/internals', () => {
  const store = jest.requireActual<{ putTime(stamp: number, told: string | undefined): number }>(
    '@batonmq/broker-store/internals',
  );
  const putTime = (stamp: number, told: string | undefined): number =>
    store.putTime(stamp, mockMutant.on ? undefined : told);
  return Object.defineProperty({ ...store }, 'putTime', { value: putTime });
});
afterEach(() => {
  mockMutant.on = false;
});

/** Each message's actual delay in seconds; Infinity if it is not delivered within 20 s. */
async function delaysOf(
  one: OneBroker,
  topic: string,
  wanted: Record<string, string>,
): Promise<Record<string, number>> {
  const beganMs = one.world.now();
  const seconds: Record<string, number> = {};
  for (const [body, properties] of Object.entries(wanted)) {
    await one.send(topic, body, properties);
    seconds[body] = Infinity;
  }
  while (one.world.now() - beganMs < 20_000) {
    await one.world.run(100);
    for (const body of bodies(one.messages(topic))) {
      seconds[body] = Math.min(seconds[body] as number, (one.world.now() - beganMs) / 1000);
    }
  }
  return seconds;
}

const DELAYED = { level: pair('DELAY', '2'), timer: pair('TIMER_DELAY_MS', '5000') };

async function jumpAndBack(): Promise<void> {
  const one = new OneBroker(1);
  await one.start();
  const check = async (topic: string): Promise<void> => {
    for (const [how, seconds] of Object.entries(await delaysOf(one, topic, DELAYED))) {
      expect([topic, how, seconds, seconds > 4.9 && seconds < 6.5]).toEqual([topic, how, seconds, true]);
    }
  };
  await check('Before');
  one.shiftClock(400 * DAY_MS);
  await one.world.run(3000);
  await one.send('Then', 'put while it was ahead', pair('DELAY', '2'));
  one.shiftClock(-400 * DAY_MS);
  await one.world.run(7000);
  expect(bodies(one.messages('Then'))).toEqual(['put while it was ahead']);
  await check('After');
  await one.stop();
  await one.start();
  await check('Restarted');
  expect(one.world.trace.filter((line) => line.includes('the clock went back: new messages'))).not.toEqual([]);
  await one.stop();
}

it('after the clock was ahead, messages wait as long as they should', jumpAndBack);

it('detects a broker that measures delays by log timestamps', async () => {
  mockMutant.on = true;
  await expect(jumpAndBack()).rejects.toThrow(/After/);
});

it('does not redeliver messages delivered while the clock was ahead', async () => {
  const one = new OneBroker(2);
  await one.start();
  for (const [body, delay] of [
    ['a', 50_000],
    ['b', 200_000],
  ] as const) {
    await one.send('T', body, pair('TIMER_DELAY_MS', String(delay)) + pair('UNIQ_KEY', `key-${body}`));
  }
  one.shiftClock(DAY_MS);
  await one.world.run(3000, () => one.messages('T').length === 2);
  one.shiftClock(-DAY_MS);
  await one.world.run(300_000);
  expect(bodies(one.messages('T'))).toEqual(['a', 'b']);
  await one.stop();
});

it('a relative timer that was stored while the clock was ahead waits only for its delay, once', async () => {
  allowErrorLogs(/clock stepped back/);
  const one = new OneBroker(3);
  await one.start();
  one.shiftClock(400 * DAY_MS);
  await one.send('T', 'a', DELAYED.timer + pair('UNIQ_KEY', 'key-a'));
  one.shiftClock(-400 * DAY_MS);
  await one.world.run(4500);
  expect(bodies(one.messages('T'))).toEqual([]);
  await one.world.run(3000);
  expect(bodies(one.messages('T'))).toEqual(['a']);
  await one.stop();
  await one.start();
  await one.world.run(10_000);
  expect(bodies(one.messages('T'))).toEqual(['a']);
  await one.stop();
});

it('timers are not early after the clock was half a minute ahead', async () => {
  const one = new OneBroker(4);
  await one.start();
  one.shiftClock(30_000);
  await one.world.run(2000);
  one.shiftClock(-30_000);
  const { timer } = await delaysOf(one, 'T', { timer: DELAYED.timer });
  expect(timer).toBeGreaterThan(4.9);
  expect(timer).toBeLessThan(6.5);
  await one.stop();
});

it('a clock that steps back skips no overdue timer', async () => {
  allowErrorLogs(/clock stepped back/);
  const cluster = new SimulatedCluster({
    seed: 1,
    brokers: 2,
    controllers: 1,
    brokerProperties: { minInSyncReplicas: '2' },
  });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const client = new RawClient(cluster);
  await client.send('overdue', pair('TIMER_DELAY_MS', '3000'));
  // Without its slave, the master cannot deliver.
  const slave = cluster.brokers.find((node) => node !== cluster.master);
  slave?.kill();
  for (const stepMs of [0, DAY_MS, -DAY_MS]) {
    cluster.master?.machine.shiftWallClock(stepMs);
    await cluster.world.run(4000);
  }
  slave?.start();
  await cluster.world.run(5000);
  expect(bodiesOf(await client.pull(0))).toEqual(['overdue']);
});
