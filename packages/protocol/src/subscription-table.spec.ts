import { subscriptionTableOf } from './subscription-table';

const tableOf = (count: number, subString: string) =>
  subscriptionTableOf(Array.from({ length: count }, (_, at) => [`topic${at}`, { subString }] as const));

it('lists many subscriptions, but not more text than a frame can carry', () => {
  expect(Object.keys(tableOf(10_000, 'a || b'))).toHaveLength(10_000);
  expect(() => tableOf(400, '\x01'.repeat(150_000))).toThrow('can be listed');
});
