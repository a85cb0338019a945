import { ForbiddenTopics } from './forbidden-topics';

const ownKeys = jest.fn(Reflect.ownKeys);
const table = new Map([['g', new Proxy({ orders: 4 }, { ownKeys })]]);
const forbidden = new ForbiddenTopics({ journaledTable: () => table } as never, '');

it.each(['orders', '%LMQ%$orders$room', '%RETRY%g_orders', '%RETRY%g+orders'])('forbids %s with its topic', (name) => {
  expect(() => forbidden.requireReadable('g', name)).toThrow('forbidden for topic[orders]');
});

it.each(['orders2', '%LMQ%$orders2$room', '%RETRY%g', '%RETRY%h_orders'])(
  'allows %s without a scan of the row',
  (name) => {
    forbidden.requireReadable('g', name);
    expect(ownKeys).not.toHaveBeenCalled();
  },
);
