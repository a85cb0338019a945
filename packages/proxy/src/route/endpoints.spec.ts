import { DEFAULT_GROUP } from '../cluster/group-settings';
import { QueryAssignment } from './query-assignment';
import { QueryRoute } from './query-route';

it.each([QueryRoute, QueryAssignment])(
  '%p limits the product of queues and endpoints, in its own task',
  async (Handler) => {
    const queues = [{ brokerName: 'a', readQueueNums: 65_536, writeQueueNums: 65_536, perm: 6 }];
    const metadata = { typesOf: async () => [], group: async () => ({ ...DEFAULT_GROUP, isOrdered: true }) };
    const endOfTick = jest.fn((task: () => void) => task());
    const { respond } = new Handler(
      { endOfTick },
      { of: async () => ({ queues, brokers: new Map() }) },
      metadata,
      () => ({}),
    );
    const ask = (length: number) => {
      const addresses = Array.from({ length }, () => ({ host: 'proxy.example.com', port: 1 }));
      return respond({ topic: { name: 't' }, group: { name: 'g' }, endpoints: { addresses } } as never);
    };
    await ask(1);
    expect(endOfTick).toHaveBeenCalled();
    await expect(ask(10).then(() => 'served')).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  },
);
