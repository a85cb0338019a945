import { ConsumerLag } from '@batonmq/broker/internals';
import { planFeatures, runScenario } from '../../src';

const { of } = ConsumerLag.prototype;

/** Runs the pop workload with brokers that report so many unacknowledged pops in each queue. */
async function violationsWith(unacked: number): Promise<string> {
  jest.spyOn(ConsumerLag.prototype, 'of').mockImplementation(function (this: ConsumerLag, ...args) {
    const backlog = of.apply(this, args);
    return { ...backlog, lag: backlog.lag - backlog.inflight + unacked };
  });
  const { violations } = await runScenario({ ...planFeatures(1), workloads: ['pop'] });
  return violations.join('\n');
}

afterEach(() => jest.restoreAllMocks());

it('detects a lag that omits popped messages', async () => {
  expect(await violationsWith(0)).toMatch(/the lag of \S+ is 0, although \S+ is not acknowledged/);
});

it('detects a lag that keeps acknowledged messages', async () => {
  expect(await violationsWith(1)).toMatch(/the lag of \S+ is [1-9]\d*, although it consumes everything/);
});
