import * as capability from '@batonmq/broker';
import { RequestCode } from '@batonmq/remoting';
import { consumeByPullOrPop } from '../clients/pop-consumer';
import { TestTopic } from '../clients/test-topic';
import { expectOk } from '../clients/wire-client';
import type { Workload } from './workload';

/** How far the drifting clocks of two machines may be apart. */
const CLOCK_SKEW_MS = 200;
/** `timerPrecisionMs`: a timer fires at the start of its slot. */
const PRECISION_MS = 1000;

export const delayLevels: Workload = {
  name: 'delay-levels',
  capabilities: [capability.delayLevels],
  async setUp(context) {
    const topic = await TestTopic.create(context);
    await consumeByPullOrPop(topic);
    context.produce(200, async () => {
      // Level n is n seconds in the simulation.
      const level = context.isLoaded() ? 1 + context.random.int(2) : 1;
      const message = topic.model.add(`level${level}`);
      message.notBeforeMs = message.sentMs + level * 1000 - CLOCK_SKEW_MS;
      return (await topic.send(message, { DELAY: level })).ok;
    });
  },
};

/** Relative and absolute timers, and sometimes one that waits for longer than the log is retained. */
export const timers: Workload = {
  name: 'timers',
  capabilities: [capability.timers],
  async setUp(context) {
    const topic = await TestTopic.create(context);
    await consumeByPullOrPop(topic);
    context.produce(200, async () => (await sendTimer(topic)).reply.ok);
    context.on('expiry', async (skipMs) => {
      if (context.random.chance(0.5)) {
        await expectOk(topic.send(topic.model.add('long'), { TIMER_DELAY_MS: skipMs + 10_000 }));
      }
    });
  },
};

/** A message whose recall was confirmed is never delivered, and the others are unaffected. */
export const recall: Workload = {
  name: 'recall',
  capabilities: [capability.recall],
  brokerProperties: { recallMessageEnable: 'true' },
  async setUp(context) {
    const topic = await TestTopic.create(context);
    await consumeByPullOrPop(topic);
    context.produce(200, async () => {
      const { message, reply } = await sendTimer(topic);
      if (!reply.ok || context.random.chance(0.3)) return reply.ok;
      // A master whose clock is ahead finds the message due, and delivers it at once without a handle.
      if (reply.fields['recallHandle'] === undefined) return false;
      message.state = 'unknown';
      const recallHandle = String(reply.fields['recallHandle']);
      // Such a marker would also cancel the other messages with the same key.
      const isForeign = !context.has('reused-keys') && context.random.chance(0.5);
      const { ok } = await (isForeign
        ? sendMarker(topic, recallHandle)
        : topic.producer.call(RequestCode.RECALL_MESSAGE, { topic: topic.name, recallHandle }));
      context.note(`recall of ${message.body}: ${ok}`);
      if (ok) message.state = 'cancelled';
      return ok;
    });
  },
};

/** Sends a delete marker as a tool does, or as a RocketMQ master would have left it, with either form of the key. */
function sendMarker({ name, producer, context }: TestTopic, recallHandle: string) {
  const [, , , dueMs, id] = String(Buffer.from(recallHandle, 'base64url')).split(' ');
  const key = context.random.pick([id, `${name}+${id}`]);
  return producer.send(name, Buffer.from('0'), { TIMER_DELIVER_MS: dueMs, TIMER_DEL_UNIQKEY: key });
}

async function sendTimer(topic: TestTopic) {
  const { context } = topic;
  const delayMs = 2500 + (context.isLoaded() ? context.random.int(2000) : 0);
  const isAbsolute = context.random.chance(0.5);
  const message = topic.model.add(isAbsolute ? 'at' : 'after');
  message.notBeforeMs = message.sentMs + delayMs - PRECISION_MS - CLOCK_SKEW_MS;
  const reply = await topic.send(
    message,
    isAbsolute ? { TIMER_DELIVER_MS: context.wallMs() + delayMs } : { TIMER_DELAY_MS: delayMs },
  );
  return { message, reply };
}
