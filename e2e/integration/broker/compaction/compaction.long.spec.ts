import { SimulatedCluster } from '@batonmq/testing';
import { KeyedTopic } from './keyed-topic';
import { allowErrorLogs } from '../../support/error-logs';

const brokerProperties = {
  fileReservedTime: '0',
  compactionCqMappedFileSize: '1000',
  compactionMappedFileSize: '8000',
  compactionScheduleInternal: '3000',
};

it('a compacted topic has the last message of each key: without its log, after restarts, on a new replica', async () => {
  const cluster = new SimulatedCluster({ seed: 5, brokers: 2, controllers: 1, brokerProperties });
  await cluster.start();
  const topic = new KeyedTopic(cluster);
  await topic.create();
  await topic.send(150, 40);
  const first = cluster.master!;
  const second = cluster.brokers.find((node) => node !== first)!;

  // Erase the second replica, and expire the commit log files that it would need.
  second.crash();
  second.machine.boot().files.removeTree('/store');
  await cluster.until('the first continues alone', 60_000, () => cluster.groupState()?.syncStateSet.length === 1);
  await topic.send(150, 5);
  await cluster.world.run(10_000);
  const store = first.service!.store;
  void store.deleteExpired();
  await cluster.world.run(1000);
  expect(store.minOffsetInQueue('Prices', 0)).toBeGreaterThan(150);
  const { values, messages } = await topic.read();
  expect(values).toEqual(topic.last);
  expect(messages).toBeLessThan(150);

  // the new replica's log starts in the middle of the queue
  allowErrorLogs(/gap in consume queue offsets topic=Prices/);
  cluster.restart(second.name);
  await cluster.until('the group is complete', 60_000, () => cluster.isComplete());
  await cluster.world.run(10_000);
  first.crash();
  await cluster.until('the second is master', 60_000, () => second.service?.role.isMaster === true);
  expect((await topic.read()).values).toEqual(topic.last);
  await topic.send(100, 20);
  cluster.restart(first.name);
  await cluster.until('the group is complete', 60_000, () => cluster.isComplete());
  // A send that was waiting for the dead master may complete now, so write the final values after it.
  await cluster.world.run(10_000);
  await topic.send(150, 20);
  await cluster.world.run(5000);
  for (const node of cluster.brokers) expect((await topic.read(node.address)).values).toEqual(topic.last);
}, 120_000);

it('a former master restores the values that its truncated messages had superseded', async () => {
  const cluster = new SimulatedCluster({
    seed: 5,
    brokers: 2,
    controllers: 1,
    controllerProperties: { enableElectUncleanMaster: 'true' },
    brokerProperties: { ...brokerProperties, haTruncateBelowConfirm: 'true' },
  });
  allowErrorLogs(/moved a segment past the log end/);
  await cluster.start();
  const topic = new KeyedTopic(cluster);
  await topic.create();
  await topic.send(20, 5);
  const replicated = new Map(topic.last);
  const first = cluster.master!;
  const second = cluster.brokers.find((node) => node !== first)!;

  second.kill();
  await topic.send(80, 5);
  await cluster.world.run(4000);
  expect((await topic.read()).messages).toBeLessThan(50);
  first.kill();
  void second.start();
  await cluster.until('the second is master', 60_000, () => cluster.master === second);
  void first.start();
  await cluster.until('the first has rejoined', 60_000, () => cluster.isComplete());
  expect((await topic.read(first.address)).values).toEqual(replicated);
});
