import { NotLoaded } from '@batonmq/broker/internals';
import { nameWeight, renewalWeight } from './checkpoint-weight';

it('weighs names in bytes, and a retry topic like its original', () => {
  const group = 'g'.repeat(100);
  expect(['T', `%RETRY%${group}_T`, '单'.repeat(250)].map((topic) => nameWeight(topic, group))).toEqual([1, 1, 7]);
});

it('charges for the renewal of a message that the log no longer has', () => {
  const error = new NotLoaded(() => Promise.resolve());
  const getMessages = (): never => {
    throw error;
  };
  const sources = { store: { scan: () => ({ messages: [], minOffset: 5 }) as never }, queues: { getMessages } };
  expect([4, 5].map((offset) => renewalWeight(sources, 'T', 0, offset, 'shop'))).toEqual([128, 1]);
  expect(error.user).toBe('shop');
});
