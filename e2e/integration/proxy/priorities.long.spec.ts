import { Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/traffic';
import { GROUP, OK, TOPIC, createProxy, type GrpcResponse } from '../support/proxied-run';

type Received = NonNullable<GrpcResponse['message']>['systemProperties'];

/** A topic of four levels. */
async function setUp(brokerProperties: Record<string, string> = {}) {
  const cluster = new SimulatedCluster({ seed: 3, brokers: 2, controllers: 1, brokerProperties });
  await cluster.start();
  await cluster.createTopic(TOPIC.name, 4);
  const done = <T>(work: Promise<T>): Promise<T> => settle(cluster, work);
  const options = { host: cluster.client('application'), nameServers: cluster.namesrvAddress };
  const admin = new Admin(options);
  const master = cluster.master?.address ?? '';
  const topic = { topicName: TOPIC.name, readQueueNums: 4, writeQueueNums: 4, perm: 6 };
  await done(admin.topics.save(master, { ...topic, attributes: '+message.type=PRIORITY' }));
  const client = createProxy(cluster).client('c');
  let sent = 0;
  const receive = async (count: number): Promise<Received[]> =>
    (await done(client.receive(count))).flatMap(({ message }) => message?.systemProperties ?? []);
  return {
    cluster,
    done,
    options,
    receive,
    levels: async (count: number) => (await receive(count)).map(({ priority }) => priority),
    setGroup: (attributes: Record<string, string>) =>
      done(admin.groups.save(master, { groupName: GROUP.name, attributes })),
    async send(...priorities: number[]): Promise<void> {
      for (const priority of priorities) {
        expect((await done(client.send(String(sent++), { priority }))).status?.code).toBe(OK);
      }
      await cluster.world.run(100);
    },
    /** Returns a message and waits until it is visible again. */
    async putOff(message: Received | undefined, suspend: boolean): Promise<void> {
      const request = {
        topic: TOPIC,
        group: GROUP,
        receiptHandle: message?.receiptHandle,
        invisibleDuration: { seconds: 2 },
        suspend,
      };
      expect((await done(client.invoke('ChangeInvisibleDuration', request))).status?.code).toBe(OK);
      await cluster.world.run(10_000);
    },
  };
}

describe('messages with priorities', () => {
  it('are delivered highest first, also after a failover', async () => {
    const { cluster, send, levels } = await setUp();
    await send(0, 2, 1, 3, 99, 0, 2);
    expect(await levels(3)).toEqual([3, 99, 2]);
    await cluster.world.run(100);
    cluster.kill(cluster.master?.name ?? '');
    await send(3);
    expect(await levels(5)).toEqual([3, 2, 1, 0, 0]);
  });

  it('are delivered lowest first with priorityOrderAsc=false', async () => {
    const { send, levels } = await setUp({ priorityOrderAsc: 'false' });
    await send(2, 0, 3, 1);
    expect(await levels(4)).toEqual([0, 1, 2, 3]);
  });

  it.each([
    ['0', [0, 3]],
    ['100', [3, 0]],
  ])('that have failed go before new ones in %s of 100 pops', async (popFromRetryProbabilityForPriority, order) => {
    const { send, receive, putOff, levels } = await setUp({ popFromRetryProbabilityForPriority });
    await send(3);
    await putOff((await receive(1))[0], false);
    await send(0);
    expect(await levels(2)).toEqual(order);
  });

  it('do not starve the low ones in a group with a priority.factor', async () => {
    const { send, levels, setGroup } = await setUp();
    await send(...Array.from({ length: 120 }, (_, at) => (at % 2 === 0 ? 2 : 3)));
    const seen = async (): Promise<Set<unknown>> => {
      const all = new Set();
      for (let left = 25; left > 0; left -= 1) all.add((await levels(1))[0]);
      return all;
    };
    await expect(setGroup({ '+priority.factor': '101' })).rejects.toThrow('from 0 to 100');
    await setGroup({ '+priority.factor': '50' });
    expect(await seen()).toEqual(new Set([2, 3]));
    await setGroup({ '-priority.factor': '' });
    expect(await seen()).toEqual(new Set([3]));
  });

  it('from a remoting client report their actual queue, and are not rerouted in other topics', async () => {
    const { cluster, done, options } = await setUp();
    await cluster.createTopic('Plain', 4);
    const producer = new Producer(options);
    const queuesOf = async (topic: string): Promise<number[]> => {
      const sends = [1, 2, 3, 4].map(() =>
        producer.send({ topic, body: 'x', properties: { _SYS_MSG_PRIORITY_: '2' } }),
      );
      return (await done(Promise.all(sends))).map(({ queueId }) => queueId).sort();
    };
    expect(await queuesOf(TOPIC.name)).toEqual([2, 2, 2, 2]);
    expect(await queuesOf('Plain')).toEqual([0, 1, 2, 3]);
  });
});

it('a suspended message is redelivered with the same attempt count', async () => {
  const { send, receive, putOff } = await setUp();
  await send(1);
  const attempts = [];
  for (const suspend of [true, false, true, false]) {
    const [message] = await receive(1);
    attempts.push(message?.deliveryAttempt);
    await putOff(message, suspend);
  }
  expect(attempts).toEqual([1, 1, 2, 2]);
});
