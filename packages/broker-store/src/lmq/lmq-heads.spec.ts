import { LITE_PREFIX } from '@batonmq/message';
import { LmqHeads } from './lmq-heads';

it('lists the LMQs of lite topics without examining the others', () => {
  const heads = new LmqHeads();
  const names = ['%LMQ%$p$a', '%LMQ%$q$a', '%LMQ%$odd', ...Array.from({ length: 1000 }, (_, id) => `%LMQ%device${id}`)];
  for (const [id, name] of names.entries()) heads.add(id, name);
  const startsWith = jest.spyOn(String.prototype, 'startsWith');
  const ids = [...heads.ids(LITE_PREFIX)];
  const examined = startsWith.mock.calls.length;
  startsWith.mockRestore();
  expect(ids).toEqual([0, 1, 2]);
  expect(examined).toBeLessThan(10);
  expect([LITE_PREFIX, '%LMQ%$o', '%LMQ%$p$', '%LMQ%d'].map((prefix) => heads.count(prefix))).toEqual([3, 1, 1, 1000]);
});
