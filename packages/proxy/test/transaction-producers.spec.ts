import { defaultsOf } from '@batonmq/config';
import { World } from '@batonmq/simulator';
import { StatusError } from '../src/errors';
import { proxyConfig } from '../src/settings';
import { TransactionProducers } from '../src/transaction/transaction-producers';

it('registers the producers of other topics although one topic is deleted and one broker is down', async () => {
  const world = new World({ seed: 1 });
  const heartbeats: string[] = [];
  const producers = new TransactionProducers({
    host: world.machine('proxy').boot(),
    config: defaultsOf(proxyConfig),
    client: { onConnectionLost() {} },
    sessions: { producersOf: () => [{}], publisherOf() {} },
    routes: {
      cached() {},
      async of(topic: string) {
        if (topic === 'Deleted') throw new Error('no route');
        return { queues: [{ brokerName: 'down' }, { brokerName: 'up' }] };
      },
    },
    brokers: {
      onNewMaster() {},
      async invoke(brokerName: string, { body }: { body: Buffer }) {
        if (brokerName === 'down') throw new Error('unreachable');
        heartbeats.push(String(body));
      },
    },
  } as never);
  for (const topic of ['Deleted', 'Orders']) producers.add(topic);
  await world.run(1000);
  expect(heartbeats).toEqual([expect.stringContaining('[{"groupName":"Orders"}]')]);
});

it('looks up only a new topic, and one that does not exist only once', async () => {
  const world = new World({ seed: 1 });
  const of = jest.fn(async (topic: string) => {
    if (topic === 'invented') throw new StatusError('TOPIC_NOT_FOUND', topic);
    return { queues: [] };
  });
  const producers = new TransactionProducers({
    host: world.machine('proxy').boot(),
    config: { transactionHeartbeatPeriodSecond: 5 },
    client: { onConnectionLost() {} },
    sessions: { producersOf: () => [{}], publisherOf() {} },
    routes: { cached() {}, of },
    brokers: { onNewMaster() {} },
  } as never);
  producers.start();
  for (const topic of ['a', 'invented', 'b']) {
    producers.add(topic);
    await world.run(2000);
  }
  expect(of.mock.calls.map(([topic]) => topic)).toEqual(['a', 'invented', 'b', 'a', 'b']);
});
