import { nameWeight } from './checkpoint-weight';

it('weighs names in bytes, and a retry topic like its original', () => {
  const group = 'g'.repeat(100);
  expect(['T', `%RETRY%${group}_T`, '单'.repeat(250)].map((topic) => nameWeight(topic, group))).toEqual([1, 1, 7]);
});
