import { decodeMessages, type ReceivedMessage } from '@batonmq/message';
import { Requests, parsePopHandle, withHandles, markedTopic, type PopHandle } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import { BROKER_NAME } from '@batonmq/testing';
import { expectNoLag } from './check-lag';
import { consumeByPull, type Subscription } from './pull-consumer';
import type { TestTopic } from './test-topic';
import type { Fields, WireClient } from './wire-client';

export const INVISIBLE_MS = 3000;

export interface Popped {
  readonly message: ReceivedMessage;
  /** The header that acknowledges it. */
  readonly receipt: Fields;
}

export async function popMessages(
  client: WireClient,
  topic: string,
  consumerGroup: string,
  overrides: Fields = {},
): Promise<Popped[]> {
  const { ok, fields, body } = await client.call(RequestCode.POP_MESSAGE, {
    topic,
    consumerGroup,
    queueId: -1,
    maxMsgNums: 16,
    invisibleTime: INVISIBLE_MS,
    pollTime: 0,
    bornTime: 0,
    initMode: 0,
    order: false,
    ...overrides,
  });
  if (!ok) return [];
  return withHandles(decodeMessages(body), Requests.PopMessage.response.header.decode(fields), BROKER_NAME).map(
    ({ message, handle }) => {
      const { retry, queueId, queueOffset: offset } = parsePopHandle(handle) as PopHandle;
      return {
        message,
        receipt: { topic: markedTopic(topic, consumerGroup, retry), consumerGroup, queueId, offset, extraInfo: handle },
      };
    },
  );
}

/**
 * Starts a consumer group that pops from any replica. It drops some messages, and changes the invisible time of others.
 */
export async function consumeByPop(
  topic: TestTopic,
  { name = 'pop', filter, matches }: Subscription = {},
  members = 1,
): Promise<void> {
  const { context } = topic;
  const { random } = context;
  const group = `${topic.name}-${name}`;
  const client = await topic.createGroup(group);
  const model = topic.model.subscribe(group, matches);
  expectNoLag(context, group);

  const handle = async ({ message, receipt }: Popped): Promise<void> => {
    const consumption = model.deliver(message.body);
    if (context.isLoaded() && random.chance(0.25)) {
      consumption.failures++;
      const change = random.chance(0.5);
      context.note(`${group} ${change ? 'postpones' : 'drops'} ${consumption.message.body}: ${receipt['extraInfo']}`);
      if (change) await client.call(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, { ...receipt, invisibleTime: 2000 });
      return;
    }
    consumption.processed = true;
    model.acknowledge(consumption, (await client.call(RequestCode.ACK_MESSAGE, receipt)).ok);
  };
  for (let member = 0; member < members; member++) {
    context.consume(async () => {
      const header = { pollTime: 2000, bornTime: context.wallMs(), expType: filter?.type, exp: filter?.expression };
      await Promise.all((await popMessages(client, topic.name, group, header)).map(handle));
    });
  }
}

/** Lets the seed choose, so that every kind of message meets both kinds of consumer. */
export function consumeByPullOrPop(topic: TestTopic, subscription?: Subscription): Promise<void> {
  return (topic.context.random.chance(0.6) ? consumeByPull : consumeByPop)(topic, subscription);
}
