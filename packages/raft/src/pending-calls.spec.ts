import { VirtualTime } from '@batonmq/simulator';
import type { RaftNodeOptions } from './node-options';
import { PendingCalls } from './pending-calls';

const TIMEOUT_MS = 10;

it('forgets a read that has resolved or timed out', async () => {
  const time = new VirtualTime();
  const { host } = time;
  const options: Partial<RaftNodeOptions> = { host };
  const calls = new PendingCalls(options as RaftNodeOptions, jest.fn());
  const resolved = calls.addRead(TIMEOUT_MS, jest.fn(), jest.fn());
  const late = calls.addRead(TIMEOUT_MS, jest.fn(), jest.fn());

  calls.read(resolved)?.resolve();
  expect(calls.read(resolved)).toBeUndefined();
  expect(calls.read(late)).toBeDefined();

  await time.pass(TIMEOUT_MS);
  expect(calls.read(late)).toBeUndefined();
});
