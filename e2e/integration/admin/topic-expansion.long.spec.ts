import { Admin } from '@batonmq/admin';
import { Requests } from '@batonmq/protocol';
import { A, B, RelayedCluster } from '../support/relayed-cluster';
import { settle } from '../support/traffic';

const topic = 'Steps';
const SETTINGS = { topicName: topic, readQueueNums: 2, writeQueueNums: 2, perm: 6 };

/** Only broker-b has the topic, which the FIFO group `ledger` reads. */
async function start() {
  const relayed = await RelayedCluster.start({ replicas: 2 });
  const { cluster } = relayed;
  const admin = new Admin({ host: cluster.client('observer'), nameServers: cluster.namesrvAddress });
  const run = <T>(work: Promise<T>) => settle(cluster, work);
  const a = relayed.master(A).address;
  const b = relayed.master(B).address;
  await run(admin.topics.save(b, SETTINGS));
  await run(admin.groups.save(b, { groupName: 'ledger', consumeMessageOrderly: true, retryMaxTimes: 3 }));
  await run(admin.groups.commit(b, 'ledger', { topic, brokerName: B, queueId: 0 }, 7));
  const expand = async (afterSave = async () => {}) => {
    const expansion = admin.topicExpansion();
    const master = { cluster: 'DefaultCluster', brokerName: A, brokerId: 0, address: a };
    await run(expansion.apply(master, [SETTINGS], (topics) => admin.topics.saveAll(a, topics).then(afterSave)));
    return [...expansion.remaining, ...expansion.warnings];
  };
  const offsetsAt = async (brokerName: string, consumerGroup = 'ledger') => {
    const offsets = [];
    for (const queueId of [0, 1]) {
      const query = Requests.QueryConsumerOffset.request({ topic, consumerGroup, queueId, setZeroIfNotFound: false });
      const { code, extFields } = await relayed.call(query, relayed.master(brokerName).address);
      offsets.push(code === 0 ? Number(extFields['offset']) : undefined);
    }
    return offsets;
  };
  return { relayed, cluster, admin, run, a, b, expand, offsetsAt };
}

it('copies a group, and opens the topic only when its start offsets would survive a failover', async () => {
  const { relayed, cluster, admin, run, a, expand, offsetsAt } = await start();
  expect(await expand(async () => expect((await admin.topics.config(a, topic)).perm).toBe(4))).toEqual([]);
  cluster.kill(relayed.master(A).name);
  await cluster.world.run(10_000);
  const { address } = relayed.master(A);
  expect(await offsetsAt(A)).toEqual([0, 0]);
  expect(await offsetsAt(B)).toEqual([7, undefined]);
  expect(await run(admin.topics.config(address, topic))).toMatchObject(SETTINGS);
  expect(await run(admin.groups.findConfig(address, 'ledger'))).toMatchObject({
    consumeMessageOrderly: true,
    retryMaxTimes: 3,
  });
});

it('changes no existing offset or setting, and names a copy that is not ordered', async () => {
  const { admin, run, a, expand, offsetsAt } = await start();
  await run(admin.groups.save(a, { groupName: 'ledger', retryMaxTimes: 5 }));
  const steps = await expand(() => admin.groups.commit(a, 'ledger', { topic, brokerName: A, queueId: 1 }, 4));
  expect(steps).toEqual([expect.stringContaining(`updateSubGroup -b ${a} -g ledger -o true`)]);
  expect(await offsetsAt(A)).toEqual([0, 4]);
  expect(await run(admin.groups.findConfig(a, 'ledger'))).toMatchObject({ retryMaxTimes: 5 });
});

it('revives no deleted group, and gives a broadcasting one no offsets', async () => {
  const { relayed, admin, run, a, b, expand, offsetsAt } = await start();
  await run(admin.groups.delete(b, 'ledger', false));
  const consumer = {
    groupName: 'caches',
    messageModel: 'BROADCASTING',
    subscriptionDataSet: [{ topic, subVersion: 1 }],
  };
  await relayed.call(Requests.Heartbeat.request({}, { clientID: 'one', consumerDataSet: [consumer] }), b);
  expect(await expand()).toEqual([]);
  expect(await run(admin.groups.findConfig(a, 'ledger'))).toBeUndefined();
  expect(await run(admin.groups.findConfig(a, 'caches'))).toBeDefined();
  expect(await offsetsAt(A, 'caches')).toEqual([undefined, undefined]);
});

it('completes a topic whose creation was not acknowledged', async () => {
  const { admin, run, a, expand, offsetsAt } = await start();
  await expect(expand(() => Promise.reject(new Error('timeout')))).rejects.toThrow('timeout');
  expect(await offsetsAt(A)).toEqual([0, 0]);
  expect(await run(admin.topics.config(a, topic))).toMatchObject(SETTINGS);
});

it('completes a topic that an interrupted change has left closed', async () => {
  const { admin, run, a, expand, offsetsAt } = await start();
  await run(admin.topics.save(a, { ...SETTINGS, perm: 4 }));
  expect(await expand()).toEqual([]);
  expect(await offsetsAt(A)).toEqual([0, 0]);
  expect(await run(admin.topics.config(a, topic))).toMatchObject(SETTINGS);
});

it('says what remains if the group that has the topic is stopped', async () => {
  const { cluster, expand } = await start();
  cluster.kill('broker-b-1');
  await cluster.world.run(1000);
  expect(await expand()).toEqual([expect.stringMatching(/stopped broker-b.*updateSubGroup.*resetOffsetByTime/)]);
});

it('says what remains if the new master stops halfway', async () => {
  const { relayed, cluster, expand } = await start();
  expect(await expand(async () => cluster.kill(relayed.master(A).name))).toEqual([
    expect.stringContaining('-g ledger -t Steps -s 0'),
    expect.stringContaining('-t Steps -p 6'),
  ]);
});
