import { ResponseCode, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { MetadataCache } from './metadata-cache';

const ORDERED = { consumeMessageOrderly: true };

/** The topic is on `a` and `b`. @param stored the group at each broker; one that is left out is unreachable */
function setUp(stored: Record<string, object | undefined>) {
  const asked = new Set<string>();
  const queues = ['a', 'b'].map((brokerName) => ({ brokerName, readQueueNums: 1, writeQueueNums: 1, perm: 6 }));
  const cache = new MetadataCache(
    { clock: { monotonicMs: () => 0, wallMs: () => 0 }, timers: { after: () => () => {} } as never },
    {
      names: async () => Object.keys(stored),
      hasMaster: () => true,
      async invoke(name) {
        asked.add(name);
        if (stored[name] === undefined) throw new Error(`${name} is unreachable`);
        const body = writeJson({ groupName: 'ledger', ...stored[name] });
        return { code: ResponseCode.SUCCESS, body } as RemotingCommand;
      },
    },
    { of: async () => ({ brokers: new Map(), queues }) },
    { staleMs: 1000, expiredMs: 2000, maxEntries: 1 },
  );
  return { asked, settings: () => cache.currentGroup('ledger', 'payments') };
}

it('asks only the brokers of the topic, and lets order win', async () => {
  const { asked, settings } = setUp({ other: {}, a: { retryMaxTimes: 1 }, b: ORDERED });
  expect(await settings()).toMatchObject({ isOrdered: true });
  expect([...asked]).toEqual(['a', 'b']);
});

it('prefers chosen settings to those of an automatically created group', async () => {
  expect(await setUp({ a: {}, b: { retryMaxTimes: 1 } }).settings()).toMatchObject({ maxAttempts: 2 });
});

it('uses the next broker if the first is unreachable', async () => {
  expect(await setUp({ b: ORDERED }).settings()).toMatchObject({ isOrdered: true });
});

it('keeps the order while its only source is unreachable, and gives it up when that broker does', async () => {
  const stored: Record<string, object | undefined> = { a: {}, b: ORDERED };
  const { settings } = setUp(stored);
  await settings();
  stored['b'] = undefined;
  expect(await settings()).toMatchObject({ isOrdered: true });
  stored['b'] = {};
  expect(await settings()).toMatchObject({ isOrdered: false });
});

it('does not treat a group as unordered because no broker responds', async () => {
  await expect(setUp({}).settings()).rejects.toThrow('unreachable');
});
