import { checkBatchSize, mapInTurns } from './batches';

it('takes a turn before each window', async () => {
  let turns = 0;
  const call = { nextTurn: async () => void (turns += 1) };
  expect(await mapInTurns(call, [...'abcde'], async (name) => name + turns, 2)).toEqual(['a1', 'b1', 'c2', 'd2', 'e3']);
});

it('rejects a batch above the limit', () => {
  checkBatchSize(Array(1024), 'messages');
  expect(() => checkBatchSize(Array(1025), 'messages')).toThrow('1025 messages, at most 1024');
});
