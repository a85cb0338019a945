import { ResponseCode, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { MetadataCache } from './metadata-cache';

function cacheWith(reachable: readonly string[]): MetadataCache {
  const body = writeJson({ groupName: 'orders', consumeMessageOrderly: true });
  return new MetadataCache(
    { clock: { monotonicMs: () => 0, wallMs: () => 0 } },
    {
      names: async () => ['a', 'b'],
      hasMaster: () => true,
      async invoke(name) {
        if (!reachable.includes(name)) throw new Error(`${name} is unreachable`);
        return { code: ResponseCode.SUCCESS, body } as RemotingCommand;
      },
    },
    { of: () => Promise.reject(new Error('no route')) },
    { staleMs: 1000, expiredMs: 2000, maxEntries: 1 },
  );
}

it('asks the next broker for the settings of a group if the first is unreachable', async () => {
  expect(await cacheWith(['b']).group('orders')).toMatchObject({ isOrdered: true });
});

it('does not treat a group as unordered because no broker responds', async () => {
  await expect(cacheWith([]).group('orders')).rejects.toThrow('unreachable');
});
