import { Admin } from '@batonmq/admin';
import {
  Consumer,
  Producer,
  type ClientLogger,
  type ConsumerOptions,
  type Delivery,
  type MessageHandler,
} from '@batonmq/client';
import { silentLog } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { SimulatedCluster, type SimulatedClusterOptions } from '@batonmq/testing';
import { settle } from './traffic';

export const text = ({ body }: Delivery): string => String(body);

/** The result of a handler that hangs. */
export const never = (): Promise<never> => new Promise(() => {});

/** Resolves with the code of the signal's reason. */
export const abortCodeOf = (signal: AbortSignal): Promise<string> =>
  new Promise((resolve) => signal.addEventListener('abort', () => resolve(signal.reason.code)));

/** A client's `log` that collects the codes of its errors and warnings. */
export function recordingLog() {
  const codes: unknown[] = [];
  const log: ClientLogger = { ...silentLog, warn: ({ code }) => void codes.push(code) };
  return { log, codes };
}

/** A simulated cluster with the topic `orders`, and shortcuts for the group `billing`. */
export async function clientFixture(
  options: Partial<SimulatedClusterOptions> & { readonly prepare?: (cluster: SimulatedCluster) => void } = {},
  queues = 1,
) {
  const { prepare, ...own } = options;
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1, ...own });
  prepare?.(cluster);
  await cluster.start();
  await cluster.createTopic('orders', queues);
  const client = { host: cluster.client('application'), nameServers: cluster.namesrvAddress };
  const member = { ...client, group: 'billing', topic: 'orders' };
  const producer = new Producer(client);
  const admin = new Admin(client);
  const run = <T>(work: Promise<T>): Promise<T> => settle(cluster, work);
  return {
    cluster,
    client,
    member,
    producer,
    admin,
    run,
    until: (condition: () => boolean) => cluster.until(String(condition), 120_000, condition),
    sleep: (ms: number) => sleep(client.host.timers, ms),
    send: (...bodies: string[]) => run(producer.sendBatch(bodies.map((body) => ({ topic: 'orders', body })))),
    committed: (queueId = 0) => cluster.master?.service?.core.offsets.query('orders', 'billing', queueId),
    async deadLetters() {
      await cluster.world.run(3000);
      return run(admin.messages.all('%DLQ%billing'));
    },
    async consume<T = undefined>(more: Partial<ConsumerOptions<T>>, handler: MessageHandler<T>) {
      const consumer = new Consumer<T>({ ...member, ...more }, handler);
      await run(consumer.start());
      return consumer;
    },
  };
}
