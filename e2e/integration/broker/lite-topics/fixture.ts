import { Admin } from '@batonmq/admin';
import { LiteConsumer, Producer, type LiteConsumerOptions, type LiteDelivery, type LiteHandler } from '@batonmq/client';
import { liteQueueName } from '@batonmq/message';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../../support/raw-client';

export const PARENT = 'replies';
export const EXCLUSIVE = { '+lite.sub.model': 'Exclusive' };
/** Lite topics expire a minute after their last message. */
export const EXPIRING = { minLiteTTl: '1000', liteTtlCheckInterval: '2000' };

/** A simulated replica group with the parent topic `replies` and the lite group `gateway`. */
export async function liteFixture(
  attributes: Record<string, string> = {},
  properties: Record<string, string> = {},
  brokerNames = 1,
) {
  const brokerProperties = { allAckInSyncStateSet: 'true', ...properties };
  const cluster = new SimulatedCluster({ seed: 1, brokers: 2, controllers: 1, brokerProperties });
  const others = brokerNames > 1 ? cluster.addReplicaGroup('broker-b', 1) : [];
  await cluster.start();
  await cluster.world.run(1000);
  const run = <T>(work: Promise<T>): Promise<T> => settle(cluster, work);
  const client = { host: cluster.client('application'), nameServers: cluster.namesrvAddress };
  const admin = new Admin(client);
  const producer = new Producer(client);
  const masters = (): string[] => [cluster.master, ...others].map((node) => node?.address ?? '');
  const createParent = async (): Promise<void> => {
    const topic = { topicName: PARENT, readQueueNums: 2, writeQueueNums: 2, perm: 6 };
    for (const address of masters()) {
      await run(admin.topics.save(address, { ...topic, attributes: '+message.type=LITE,+lite.topic.expiration=1' }));
    }
  };
  const createGroup = async (
    groupName: string,
    more: Record<string, string> = {},
    retryMaxTimes = 16,
  ): Promise<void> => {
    for (const address of masters()) {
      await run(
        admin.groups.save(address, { groupName, retryMaxTimes, attributes: { '+lite.bind.topic': PARENT, ...more } }),
      );
    }
  };
  await createParent();
  await createGroup('gateway', attributes);
  const until = (condition: () => boolean, limitMs = 120_000) => cluster.until(String(condition), limitMs, condition);
  return {
    cluster,
    client,
    admin,
    producer,
    run,
    until,
    createParent,
    createGroup,
    others,
    send: (liteTopic: string, ...bodies: string[]) =>
      run(Promise.all(bodies.map((body) => producer.send({ topic: PARENT, liteTopic, body })))),
    sendToEach: (names: readonly string[], bodyOf: (name: string) => string) =>
      run(Promise.all(names.map((liteTopic) => producer.send({ topic: PARENT, liteTopic, body: bodyOf(liteTopic) })))),
    /** The end of a lite topic on each replica of the first group. */
    ends: (liteTopic: string) =>
      cluster.brokers.map(({ service }) => service?.store.maxOffsetInQueue(liteQueueName(PARENT, liteTopic), 0)),
    /** Kills the master, and restarts it once its successor is elected. */
    async failover(): Promise<void> {
      const old = cluster.master?.name ?? '';
      cluster.kill(old);
      await until(() => cluster.master !== undefined);
      cluster.restart(old);
      await until(() => cluster.isComplete());
    },
    /** Starts a consumer on its own machine. */
    async consume(machine: string, options: Partial<LiteConsumerOptions> = {}, handler: LiteHandler = () => {}) {
      const received: LiteDelivery[] = [];
      const evicted: string[] = [];
      const consumer = new LiteConsumer(
        { ...client, host: cluster.client(machine), group: 'gateway', topic: PARENT, ...options },
        (message, context) => {
          received.push(message);
          return handler(message, context);
        },
      );
      consumer.on('evicted', ({ liteTopic }) => evicted.push(liteTopic)).on('error', () => {});
      await run(consumer.start());
      const bodies = (liteTopic?: string): string[] =>
        received.filter((one) => one.liteTopic === (liteTopic ?? one.liteTopic)).map(({ body }) => String(body));
      return { consumer, received, evicted, bodies };
    },
  };
}

export const numbers = (length: number): string[] => Array.from({ length }, (_, index) => String(index));
export const never = (): Promise<never> => new Promise(() => {});
