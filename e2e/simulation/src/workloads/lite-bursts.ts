import { decodeMessages } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { TestTopic } from '../clients/test-topic';
import type { Reply, WireClient } from '../clients/wire-client';
import type { GroupModel, ModelMessage } from '../model/message-model';
import type { Workload } from './workload';

const GROUP = 'lite-sessions';
const CLIENT_ID = 'gateway';
const NAMES = Array.from({ length: 100 }, (_, index) => `session${index}`);
const BURST_SIZE = 40;
/** As docs/applications/lite-topics.md states it. */
const WAITING_PER_LITE_TOPIC = 16;
const INVISIBLE_MS = 4000;
/** Of so many responses with messages, one is lost. */
const LOSS_PERIOD = 3;

const nameOf = ({ number }: ModelMessage): string => NAMES[number % NAMES.length] as string;
const liteTopicsIn = ({ ok, body }: Reply): Set<string | undefined> =>
  new Set(ok ? decodeMessages(body).map(({ properties }) => properties.get('__LITE_TOPIC')) : []);

/** Pops as a proxy does for a push consumer. Faults cause redeliveries, so responses are checked only before any. */
class PushConsumer {
  private attempts = 0;
  private responses = 0;
  private readonly processed = new Set<ModelMessage>();

  constructor(
    private readonly topic: TestTopic,
    private readonly client: WireClient,
    private readonly model: GroupModel,
  ) {}

  /** @returns whether it has received messages */
  async receive(): Promise<boolean> {
    let reply = await this.pop();
    if (reply.ok && this.responses++ % LOSS_PERIOD === 0) reply = await this.repeat(reply);
    if (reply.ok || reply.code === ResponseCode.POLLING_TIMEOUT) this.attempts++;
    if (reply.fields['batonNeedsSubscriptions'] === 'true') await this.subscribe();
    if (!reply.ok) return false;

    this.checkIsolation(reply);
    await this.handle(reply);
    return true;
  }

  private pop(): Promise<Reply> {
    return this.client.call(RequestCode.POP_LITE_MESSAGE, {
      consumerGroup: GROUP,
      topic: this.topic.name,
      clientId: CLIENT_ID,
      attemptId: `attempt-${this.attempts}`,
      maxMsgNum: 32,
      invisibleTime: INVISIBLE_MS,
      batonHasSubscriptions: true,
      batonWantsOneLiteTopic: true,
    });
  }

  private subscribe(): Promise<Reply> {
    const change = {
      action: 'COMPLETE_ADD',
      clientId: CLIENT_ID,
      group: GROUP,
      topic: this.topic.name,
      liteTopicSet: NAMES,
    };
    return this.client.call(RequestCode.LITE_SUBSCRIPTION_CTL, {}, { subscriptionSet: [change] });
  }

  private async repeat(lost: Reply): Promise<Reply> {
    const { context } = this.topic;
    const reply = await this.pop();
    const repeated = liteTopicsIn(reply);
    const missing = [...liteTopicsIn(lost)].filter((name) => !repeated.has(name));
    // A response ends before a lite topic that must be loaded, and the broker releases the rest.
    if (missing.length > 0 && !context.disruptions.since(0) && !context.has('cold-store')) {
      context.fail(`the repetition of a lost response lacks ${missing.join()}`);
    }
    return reply;
  }

  private checkIsolation(reply: Reply): void {
    const { context, model } = this.topic;
    if (context.disruptions.since(0)) return;
    const unprocessed = [...model.messages.values()].filter((message) => !this.processed.has(message));
    const waiting = new Set(unprocessed.map(nameOf)).size;
    const { size } = liteTopicsIn(reply);
    if (size > Math.ceil(waiting / WAITING_PER_LITE_TOPIC)) {
      context.fail(`a response has ${size} lite topics, although at most ${waiting} wait`);
    }
  }

  private async handle({ body: records, fields }: Reply): Promise<void> {
    const acks = decodeMessages(records).map(async ({ body, properties }) => {
      const consumption = this.model.deliver(body);
      consumption.processed = true;
      this.processed.add(consumption.message);
      const offset = properties.get('INNER_MULTI_QUEUE_OFFSET');
      const ack = await this.client.call(RequestCode.ACK_MESSAGE, {
        consumerGroup: GROUP,
        topic: this.topic.name,
        liteTopic: properties.get('__LITE_TOPIC'),
        queueId: 0,
        offset,
        extraInfo: `${offset} ${fields['popTime']} ${INVISIBLE_MS} 999 0 broker-a 0 ${offset}`,
      });
      this.model.acknowledge(consumption, ack.ok);
    });
    await Promise.all(acks);
  }
}

/**
 * Bursts over many lite topics reach a push consumer that loses some responses. A response has several lite topics only
 * while many wait, and its repetition has all of them.
 */
export const liteBursts: Workload = {
  name: 'lite-bursts',
  async setUp(context) {
    const topic = await TestTopic.create(context, { attributes: '+message.type=LITE' });
    const client = await topic.createGroup(GROUP, { attributes: { '+lite.bind.topic': topic.name } });
    const consumer = new PushConsumer(topic, client, topic.model.subscribe(GROUP));

    context.produce(1500, async () => {
      const burst = Array.from({ length: BURST_SIZE }, () => topic.model.add());
      const replies = await Promise.all(burst.map((message) => topic.send(message, { __LITE_TOPIC: nameOf(message) })));
      return replies.every(({ ok }) => ok);
    });
    context.consume(async () => {
      let hasReceived = true;
      while (hasReceived) hasReceived = await consumer.receive();
    });
  },
};
