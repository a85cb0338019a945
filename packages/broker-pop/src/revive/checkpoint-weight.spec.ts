import { NotLoaded } from '@batonmq/broker/internals';
import { SYS_FLAG, encodeBatch } from '@batonmq/message';
import { recordOf } from '../../test/records';
import { nameWeight, renewalWeight } from './checkpoint-weight';

it('weighs names in bytes, and a retry topic like its original', () => {
  const group = 'g'.repeat(100);
  expect(['T', `%RETRY%${group}_T`, '单'.repeat(250)].map((topic) => nameWeight(topic, group))).toEqual([1, 1, 7]);
});

it('does not guess the weight of an archived message', () => {
  const error = new NotLoaded(() => Promise.resolve());
  const getMessages = (): never => {
    throw error;
  };
  const sources = { store: { scan: () => ({ messages: [], minOffset: 5 }) as never }, queues: { getMessages } };
  expect(() => renewalWeight(sources, 'T', 0, 4)).toThrow(error);
  expect(renewalWeight(sources, 'T', 0, 5)).toBe(1);
});

it.each([
  ['messages', 256, '', 4],
  ['properties', 1, 'p'.repeat(30_000), 32],
])('charges a renewal for the %s of its inner batch', (_, count, properties, weight) => {
  const record = recordOf(
    encodeBatch(Array.from({ length: count }, () => ({ body: Buffer.alloc(1), properties: '' }))),
    properties,
  );
  record.writeInt32BE(SYS_FLAG.innerBatch, 36);
  const read = () => ({ messages: [record], minOffset: 0, count, bytes: record.length }) as never;
  expect(renewalWeight({ store: { scan: read }, queues: { getMessages: read } }, 'T', 0, count - 1)).toBe(weight);
});

it('charges a renewal for the stored handles of its inner batch', () => {
  const properties = `POP_CK\u0001${'h'.repeat(30_000)}\u0002`;
  const record = recordOf(encodeBatch(['', properties].map((one) => ({ body: Buffer.alloc(1), properties: one }))), '');
  record.writeInt32BE(SYS_FLAG.innerBatch, 36);
  const read = () => ({ messages: [record], minOffset: 0, count: 2, bytes: record.length }) as never;
  expect(renewalWeight({ store: { scan: read }, queues: { getMessages: read } }, 'T', 0, 0)).toBe(32);
});
