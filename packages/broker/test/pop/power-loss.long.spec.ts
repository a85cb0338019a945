import { PopService } from '../../src/capabilities/pop/pop-service';
import { PopFixture } from './pop-fixture';

/**
 * A consumer pops a flushed message and crashes; later the broker loses power.
 * @returns the messages that other consumers receive within a minute
 */
async function afterPowerLoss(ms: number): Promise<string[]> {
  const work = new PopFixture();
  await work.start();
  await work.send('t', 0, 'a', 'b');
  await work.pass(11_000); // flushCommitLogThoroughInterval
  expect(work.bodies({ maxMsgNums: '1', invisibleTime: '2000' })).toEqual(['a']);
  await work.pass(ms);
  await work.losePower();
  const found = new Set<string>();
  for (let second = 0; second < 60; second += 5) {
    await work.pass(5000);
    for (const one of work.take()) {
      found.add(String(one.message.body));
      await work.ack(one);
    }
  }
  return [...found].sort();
}

/** Covers writing the checkpoint, its delivery by the timer, and the revive. */
const TIMES = [0, 150, 400, 2000, 5000, 6000, 6300, 7000, 7200];

it('a power loss between pop and revive loses no message', async () => {
  for (const ms of TIMES) expect([ms, await afterPowerLoss(ms)]).toEqual([ms, ['a', 'b']]);
}, 120_000);

it('detects a broker that treats the log as durable too early', async () => {
  // The injected bug.
  const safeEnd = jest.spyOn(PopService.prototype as unknown as { safeEnd(): number }, 'safeEnd');
  safeEnd.mockReturnValue(Infinity);
  const lost: number[] = [];
  for (const ms of TIMES) if ((await afterPowerLoss(ms)).join() !== 'a,b') lost.push(ms);
  safeEnd.mockRestore();
  expect(lost.length).toBeGreaterThan(0);
}, 120_000);
