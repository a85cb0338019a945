import { updateTopic } from './update';

it('resizes the order list for the masters that have changed, although another one fails', async () => {
  const resizeOrder = jest.fn();
  const admin = {
    brokerWait: () => ({ forCluster: async () => ({ missed: [], inventory: { kind: 'complete' } }) }),
    topicExpansion: () => ({
      remaining: [],
      messageTypeOf: async () => undefined,
      warnings: [],
      apply: (_: unknown, topics: object[], save: (topics: object[]) => unknown) => save(topics),
    }),
    queueResize: () => ({ warnings: [], prepare: async () => {} }),
    brokers: { masters: async () => ['a', 'b'].map((name) => ({ address: name, brokerName: name })) },
    topics: {
      findConfig: async () => undefined,
      async save(address: string) {
        if (address === 'b') throw new Error('timeout');
      },
    },
    nameServers: { resizeOrder },
  };
  const options = { topic: 'T', clusterName: 'Shop', writeQueues: 2 };
  await expect(updateTopic.run({ admin } as never, options as never)).rejects.toThrow('done only at a');
  expect(resizeOrder).toHaveBeenCalledWith('T', new Map([['a', expect.objectContaining({ writeQueueNums: 2 })]]));
});
