import { SharedCount } from '@batonmq/remoting/internals';
import { checkBatchSize, mapInTurns } from './batches';

it('takes a turn before each window', async () => {
  let turns = 0;
  const call = { nextTurn: async () => void (turns += 1) };
  expect(await mapInTurns(call, [...'abcde'], async (name) => name + turns, 2)).toEqual(['a1', 'b1', 'c2', 'd2', 'e3']);
});

it('proceeds one entry at a time for a user who has many in progress', async () => {
  const parallelEntries = new SharedCount();
  parallelEntries.add('greedy', 5000);
  const turnsOf = (user: string, turns = 0) =>
    mapInTurns({ user, parallelEntries, nextTurn: async () => void (turns += 1) }, [...'abc'], async () => turns);
  expect(await turnsOf('greedy')).toEqual([1, 2, 3]);
  expect(await turnsOf('other')).toEqual([1, 1, 1]);
  expect(parallelEntries.total).toBe(5000);
});

it('rejects a batch above the limit', () => {
  checkBatchSize(Array(1024), 'messages');
  expect(() => checkBatchSize(Array(1025), 'messages')).toThrow('1025 messages, at most 1024');
});
