import { RequestCode } from '@batonmq/remoting';
import { expectNoLag } from '../clients/check-lag';
import { INVISIBLE_MS, popMessages } from '../clients/pop-consumer';
import { TestTopic } from '../clients/test-topic';
import type { Workload } from './workload';

const CLOCK_SKEW_MS = 200;

/**
 * Two consumers compete for one FIFO queue: no message overtakes an unprocessed one, and one consumer holds it at a
 * time.
 */
export const fifoPop: Workload = {
  name: 'fifo-pop',
  async setUp(context) {
    const { random, disruptions } = context;
    const topic = await TestTopic.create(context);
    const group = 'fifo-workers';
    const client = await topic.createGroup(group, { consumeMessageOrderly: true });
    const model = topic.model.subscribe(group);
    expectNoLag(context, group);
    let firstUnprocessed = topic.firstOffset(0);
    /** The invisible time of a batch starts no earlier than its request. */
    let holder = { requestedMs: -Infinity, lastOffset: -1 };
    const overlapping: { sinceMs: number; untilMs: number; offset: number }[] = [];
    // Two consumers may hold the queue if the lock of one is among the permitted losses. That is known only afterwards
    // if a replaced master has granted it while it was cut off (`haContinueWhenCutOff`).
    context.verify(async () => {
      for (const { sinceMs, untilMs, offset } of overlapping.splice(0)) {
        if (!context.losses.between(sinceMs, untilMs)) {
          context.fail(`two consumers hold the queue at offset ${offset}, since ${untilMs.toFixed(1)}`);
        }
      }
    });

    const consume = async (): Promise<void> => {
      const requestedMs = context.now();
      const batch = await popMessages(client, topic.name, group, { order: true, maxMsgNums: 8 });
      const lastOffset = batch.at(-1)?.message.queueOffset;
      if (lastOffset === undefined) return context.sleep(200);
      context.note(`popped up to offset ${lastOffset}, requested at ${requestedMs.toFixed(1)}`);
      const sinceMs = Math.min(holder.requestedMs, requestedMs);
      const overlaps = holder.lastOffset >= firstUnprocessed && context.now() < sinceMs + INVISIBLE_MS - CLOCK_SKEW_MS;
      // A clock that jumps ahead ends the invisible time early.
      if (overlaps && !disruptions.since(sinceMs, 'clock')) {
        overlapping.push({ sinceMs, untilMs: context.now(), offset: firstUnprocessed });
      }
      holder = { requestedMs, lastOffset };

      const consumptions = batch.map((popped) => ({ ...popped, consumption: model.deliver(popped.message.body) }));
      await context.sleep(random.between(0, 400));
      let failed = false;
      for (const { message, receipt, consumption } of consumptions) {
        failed ||= context.isLoaded() && random.chance(0.05);
        if (failed) {
          consumption.failures++;
          continue;
        }
        if (message.queueOffset > firstUnprocessed) {
          context.fail(`offset ${message.queueOffset} overtook offset ${firstUnprocessed}`);
        }
        firstUnprocessed = Math.max(firstUnprocessed, message.queueOffset + 1);
        consumption.processed = true;
        failed = !(await client.call(RequestCode.ACK_MESSAGE, receipt)).ok;
        model.acknowledge(consumption, !failed);
      }
    };
    context.consume(consume);
    context.consume(consume);
    context.produce(200, () => topic.append(topic.model.add()));
  },
};
