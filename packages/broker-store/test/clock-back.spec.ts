import { nodeHost, silentLog, type Host } from '@batonmq/host';
import { decodeMessage, decodeProperties, SCHEDULE_TOPIC, TIMER_TOPIC } from '@batonmq/message';
import { CLOCK_AT_PUT, putTime } from '../src/format/put-time';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

const DAY_MS = 86_400_000;

/** A host with an adjustable clock that captures error logs. */
function settableHost(): { host: Host; clock: { aheadMs: number }; errors: string[] } {
  const real = nodeHost(silentLog);
  const clock = { aheadMs: 0 };
  const errors: string[] = [];
  const log = { ...silentLog, error: (_: unknown, text: string) => errors.push(text) } as never;
  const wallMs = (): number => real.clock.wallMs() + clock.aheadMs;
  return {
    host: { ...real, log, clock: { ...real.clock, monotonicMs: () => real.clock.monotonicMs(), wallMs } },
    clock,
    errors,
  };
}

it('delayed messages record their put time after the clock steps back', async () => {
  const { host, clock, errors } = settableHost();
  const fixture = await Fixture.open(tempRoot(), {}, host);
  const { store } = fixture;
  const putAt = async (topic: string, properties = ''): Promise<{ stampMs: number; putMs: number; text: string }> => {
    await fixture.put(message(topic, 0, 'x', { properties }));
    const last = store.maxOffsetInQueue(topic, 0) - 1;
    const [bytes] = store.getMessages(topic, 0, last, 1, 1000).chunks;
    const { storeTimestamp, properties: text } = decodeMessage(bytes as Buffer);
    return { stampMs: storeTimestamp, putMs: putTime(storeTimestamp, decodeProperties(text).get(CLOCK_AT_PUT)), text };
  };
  const before = await putAt(SCHEDULE_TOPIC);
  expect(before.putMs).toBe(before.stampMs);
  expect(before.text).toBe('');
  clock.aheadMs = 400 * DAY_MS;
  await putAt('ordinary');
  clock.aheadMs = 0;
  for (const topic of [SCHEDULE_TOPIC, TIMER_TOPIC]) {
    // The property may come from a producer, or from an earlier delay of the same message.
    const after = await putAt(topic, `${CLOCK_AT_PUT}\u00011\u0002`);
    expect(after.stampMs - before.stampMs).toBeGreaterThan(399 * DAY_MS);
    expect(after.putMs - before.putMs).toBeLessThan(DAY_MS);
    expect(after.putMs).toBeGreaterThanOrEqual(before.putMs);
    expect(decodeProperties(after.text).size).toBe(1);
  }
  expect((await putAt('ordinary')).text).toBe('');
  for (let i = 0; i < 200 && errors.length === 0; i++) await new Promise((resolve) => setTimeout(resolve, 50));
  expect(errors).toEqual([expect.stringContaining('the clock went back')]);
  await store.stop();
});
