import { NonRetryableError, SuspendError, Worker, type MessageHandler } from '@batonmq/client';
import { sleep } from '@batonmq/host/internals';
import { expectDeadLetters } from '../clients/dead-letters';
import { TestTopic } from '../clients/test-topic';
import type { Consumption } from '../model/message-model';
import { produce } from './client';
import type { Workload } from './workload';

const CONCURRENCY = 4;
const INVISIBLE_MS = 4000;
/** Longer than a lease and its redelivery, so that the job runs twice unless the lease is renewed. */
const LONG_MS = 8000;
/** More than faults can use up. */
const MAX_RETRIES = 50;
const REPLACE_MS = 5000;

/**
 * Two workers share jobs, and one of them is replaced again and again, with no time to finish its jobs. Some jobs
 * outlast their lease, some fail or are suspended once, and some must become dead letters.
 */
export const worker: Workload = {
  name: 'worker',
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: 2, allGroups: true });
    const group = `${topic.name}-jobs`;
    const user = await topic.createGroup(group);
    const model = topic.model.subscribe(group);
    const expectDeadLetter = await expectDeadLetters(context, group);
    /** The deliveries that may count as attempts. */
    const counted = new Map<Consumption, number>();

    const start = async (machine: ReturnType<typeof context.clientOptions>): Promise<Worker> => {
      let running = 0;
      const handler: MessageHandler = async ({ body, attempt }, { signal }) => {
        const consumption = model.deliver(body);
        const { number, sentMs } = consumption.message;
        const expected = (counted.get(consumption) ?? 0) + 1;
        if (attempt !== expected && !context.disruptions.since(sentMs)) {
          context.fail(`${String(body)} has attempt ${attempt} instead of ${expected}`);
        }
        if (running >= CONCURRENCY) context.fail(`a worker runs more than ${CONCURRENCY} jobs`);

        running += 1;
        const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
        await Promise.race([sleep(machine.host.timers, number % 23 === 4 ? LONG_MS : 20), aborted]);
        running -= 1;
        if (signal.aborted) {
          // A lease that is lost without a fault explains no further delivery.
          if (signal.reason.code === 'STOPPED' || context.disruptions.since(sentMs)) consumption.failures++;
          return;
        }

        if (number % 7 === 1) {
          expectDeadLetter(consumption);
          throw new NonRetryableError('handler failure (simulated)');
        }
        if (number % 7 !== 2 || consumption.failures > 0) return model.commit(consumption, INVISIBLE_MS);
        consumption.failures++;
        if (number % 2 === 0) throw new SuspendError(150);
        counted.set(consumption, expected);
        throw new Error('handler failure (simulated)');
      };

      const limits = { concurrency: CONCURRENCY, invisibleMs: INVISIBLE_MS, maxRetries: MAX_RETRIES, stopTimeoutMs: 0 };
      const started = new Worker({ ...machine, ...limits, group, topic: topic.name, retryDelayMs: 100 }, handler);
      await context.attempt(started.start());
      return started;
    };

    await start(context.clientOptions('steady', user));
    const machine = context.clientOptions('replaced', user);
    let replaced = await start(machine);
    context.produce(REPLACE_MS, async () => {
      await replaced.stop();
      replaced = await start(machine);
      return true;
    });

    produce(topic);
  },
};
