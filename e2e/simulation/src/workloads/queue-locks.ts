import { Consumer, type MessageHandler } from '@batonmq/client';
import type { Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { BROKER_NAME } from '@batonmq/testing';
import { TestTopic } from '../clients/test-topic';
import { produce } from './client';
import type { Workload } from './workload';

const WORKERS = ['worker-1', 'worker-2'];
const QUEUE_IDS = [0, 1];
/** Slower than the producer, so that a worker has messages that it could start on. */
const HANDLER_MS = 800;
/** The successor asks every second, so it then has the queue within the documented 10 s. */
const FREE_AFTER_KILL_MS = 9000;
/** After a fault, a worker needs this long to renew its locks at the present master. */
const SETTLE_MS = 15_000;

/**
 * Two ordered consumers of one group are killed, blocked and disconnected. Neither starts a handler while the other has
 * the lock, and the locks of a killed one end soon.
 */
export const queueLocks: Workload = {
  name: 'queue-locks',
  async setUp(context) {
    const { cluster, disruptions, random } = context;
    const topic = await TestTopic.create(context, { queues: QUEUE_IDS.length });
    const group = `${topic.name}-workers`;
    const user = await topic.createGroup(group);
    const model = topic.model.subscribeByPull(group);
    model.hasCrashingConsumers = true;

    const holderOf = (queueId: number): string | undefined =>
      cluster.master?.service?.core.locks.holderOf(group, { topic: topic.name, brokerName: BROKER_NAME, queueId });
    const isOn = (host: Host, clientId: string): boolean => clientId.startsWith(`${host.machine.address}@`);

    const handlerOn =
      (host: Host): MessageHandler<undefined> =>
      async ({ body, queueId }) => {
        const holder = holderOf(queueId);
        const isOthers = holder !== undefined && !isOn(host, holder);
        // Settings that permit losses let a new master forget a lock.
        if (isOthers && !disruptions.hasMasterChanged(context.now() - SETTLE_MS)) {
          context.fail(`a handler started on queue ${queueId}, whose lock ${holder} holds`);
        }
        const consumption = model.deliver(body);
        await sleep(host.timers, context.isLoaded() ? HANDLER_MS : 0);
        model.commit(consumption);
      };

    const workers = WORKERS.map((role) => ({
      options: {
        ...context.clientOptions(role, user),
        group,
        topic: topic.name,
        from: 'first',
        ordered: true,
      } as const,
      machine: cluster.world.machine(`${context.name}/${role}`),
    }));
    const start = ({ options }: (typeof workers)[number], host: Host): Promise<unknown> =>
      context.attempt(new Consumer({ ...options, host }, handlerOn(host)).start());
    for (const worker of workers) await start(worker, worker.options.host);

    async function kill(worker: (typeof workers)[number]): Promise<void> {
      const killedMs = context.now();
      const dead = QUEUE_IDS.map(holderOf).find((holder) => holder !== undefined && isOn(worker.options.host, holder));
      void start(worker, worker.machine.boot());
      await context.sleep(FREE_AFTER_KILL_MS);
      const isCalm = !disruptions.since(killedMs - SETTLE_MS) && !disruptions.hasMasterChanged(killedMs - SETTLE_MS);
      if (isCalm && dead !== undefined && QUEUE_IDS.map(holderOf).includes(dead)) {
        context.fail(`the killed worker ${dead} still holds a lock`);
      }
    }

    context.consume(async () => {
      await context.sleep(random.between(1500, 4000));
      if (!context.isLoaded()) return;
      const worker = random.pick(workers);
      const kind = random.pick(['kill', 'stall', 'reset', 'unnoticed reset'] as const);
      context.note(`${kind} of ${worker.machine.name}`);
      if (kind === 'kill') return kill(worker);
      if (kind === 'reset') return worker.machine.resetConnections(cluster.brokers.map(({ name }) => name));

      const stallMs = random.pick([1000, 12_000]);
      worker.machine.stall(stallMs);
      if (kind === 'unnoticed reset') cluster.master?.machine.resetConnections([worker.machine.name]);
      await context.sleep(stallMs);
    });
    produce(topic);
  },
};
