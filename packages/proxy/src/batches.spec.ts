import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import { checkBatchSize, mapInWindows } from './batches';

it('proceeds one entry at a time for a user who has many in progress', async () => {
  const memory = new Pool(silentLimits(), 'memory.requests', 800_000);
  memory.add('greedy', 700_000);
  const startedWith = (user: string, started = 0) =>
    mapInWindows({ user, memory }, [...'abc'], () => Promise.resolve(started++).then(() => started), 2);
  expect(await startedWith('greedy')).toEqual([1, 2, 3]);
  expect(await startedWith('other')).toEqual([2, 2, 3]);
  expect(memory.used).toBe(700_000);
});

it('rejects a batch above the limit', () => {
  checkBatchSize(Array(1024), 'messages');
  expect(() => checkBatchSize(Array(1025), 'messages')).toThrow('1025 messages, at most 1024');
});
