import { Producer } from '@batonmq/client';
import { sleep } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import { TwoGroups } from '../broker/static-topics/two-groups';
import { settle } from '../support/traffic';

const topic = 'orders';

/** A producer that is cut off from one of two masters, which keeps its role. */
async function withSilentMaster() {
  const groups = new TwoGroups(1, {});
  const { cluster } = groups;
  await groups.start();
  const queues = { readQueueNums: 4, writeQueueNums: 4, perm: 6, order: false, topicSysFlag: 0 };
  const header = Requests.UpdateAndCreateTopic.header.encode({ topic, defaultTopic: 'TBW102', ...queues });
  for (const name of ['broker-a', 'broker-b']) await groups.invoke(name, RequestCode.UPDATE_AND_CREATE_TOPIC, header);
  const host = cluster.client('shop');
  const producer = new Producer({ host, nameServers: cluster.namesrvAddress }).on('error', () => {});

  /** Sends about ten messages a second, without waiting for the earlier ones. */
  function sendFor(seconds: number, brokerName?: string) {
    const sends = Array.from({ length: 10 * seconds }, async (_, index) => {
      await sleep(host.timers, 100 * (index + host.random.next()));
      return producer.send({ topic, body: 'a book', ...(brokerName && { brokerName }) });
    });
    return settle(cluster, Promise.all(sends));
  }
  await sendFor(1);
  cluster.world.partition(['shop'], [groups.master('broker-b').name]);
  return { cluster, sendFor };
}

it('retries at another master, and then lets only one send at a time wait for the silent one', async () => {
  const { sendFor } = await withSilentMaster();
  const first = await sendFor(4);
  expect(Math.max(...first.map(({ attempts }) => attempts))).toBe(2);

  const retried = (await sendFor(20)).filter(({ attempts }) => attempts > 1);
  expect(retried.length).toBeGreaterThanOrEqual(1);
  expect(retried.length).toBeLessThanOrEqual(3);
});

it('gives the master its share again when it responds', async () => {
  const { cluster, sendFor } = await withSilentMaster();
  await sendFor(4);
  cluster.world.heal();
  await sendFor(25);
  const receipts = await sendFor(2);
  expect(receipts.filter(({ brokerName }) => brokerName === 'broker-b')).toHaveLength(10);
});

it('does not hold back the sends that can go nowhere else', async () => {
  const { cluster, sendFor } = await withSilentMaster();
  await sendFor(4);
  cluster.world.heal();
  expect(new Set((await sendFor(1, 'broker-b')).map(({ brokerName }) => brokerName))).toEqual(new Set(['broker-b']));
});
