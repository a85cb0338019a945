import { remappingStaticTopic, updateStaticTopic } from './static';

it.each(Object.entries({ updateStaticTopic, remappingStaticTopic }))(
  '%s names a stopped group of any of its clusters',
  async (_name, command) => {
    const plan = async () => ({ leaders: new Map(), moves: [], apply: jest.fn() });
    const admin = {
      brokerWait: () => ({
        forCluster: async (cluster: string) => ({
          missed: cluster === 'Bank' ? ['b'] : [],
          inventory: { kind: 'complete' },
        }),
      }),
      clusterInfo: async () => ({ brokers: new Map([['a', {}]]), clusters: new Map([['Shop', ['a']]]) }),
      staticTopics: { grow: plan, move: plan },
    };
    const context = { admin, confirmAction: jest.fn(), printNote: jest.fn() };
    const options = { topic: 'T', queues: 2, clusters: 'Shop, Bank', brokers: undefined };
    expect(await command.run(context as never, options)).toMatchObject({ failed: true });
    expect(context.printNote).toHaveBeenCalledWith(expect.stringContaining('not applied to b:'));
  },
);
