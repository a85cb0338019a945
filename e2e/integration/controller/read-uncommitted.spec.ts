import { Producer } from '@batonmq/client';
import { SimulatedCluster } from '@batonmq/testing';

const TOPIC = 'orders';

it('read-uncommitted: a message is not readable until all SyncStateSet members have it', async () => {
  const cluster = new SimulatedCluster({ seed: 3, controllers: 1 });
  await cluster.start();
  await cluster.createTopic(TOPIC, 1);
  const { master } = cluster;
  const store = master?.service?.store;
  if (master === undefined || store === undefined) throw new Error('no master');
  const readable = (): number => store.getMessages(TOPIC, 0, 0, 32, 1 << 20).chunks.length;
  const [member] = cluster.brokers.filter((node) => node !== master);
  cluster.partition([member?.name ?? ''], [master.name]);
  const producer = new Producer({ host: cluster.client('producer'), nameServers: cluster.namesrvAddress });
  const before = store.log.maxOffset();
  let acknowledged = false;
  void producer.send({ topic: TOPIC, body: 'first' }).then(() => {
    acknowledged = true;
  });
  await cluster.until('the master has it', 10_000, () => store.log.writtenOffset() > before);
  const other = cluster.brokers.find((node) => node !== master && node !== member)?.service?.store.log;
  await cluster.until('another member has it', 10_000, () => other?.maxOffset() === store.log.maxOffset());
  expect([readable(), acknowledged]).toEqual([0, false]);
  cluster.heal();
  await cluster.until('it is acknowledged', 60_000, () => acknowledged);
  expect(readable()).toBe(1);
});
