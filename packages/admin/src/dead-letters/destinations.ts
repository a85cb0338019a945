import { BrokerOffsetStore, type MessageQueue, type Session } from '@batonmq/client/internals';
import { ClientError } from '@batonmq/cluster-client';
import { shellWord } from '@batonmq/host/internals';
import { PROPERTY, RETRY_PREFIX } from '@batonmq/message';
import { originalTopic, type ConsumerConnection } from '@batonmq/protocol';
import { mapLimited } from '../concurrency';
import { filterAccepts } from '../filter-accepts';
import type { GroupAdmin } from '../groups';
import type { MessageAdmin } from '../messages';
import { hasKeyedQueue } from '../queue-of-key';
import { liteParentOf } from '../views/group-lags';
import { inKeyOrder } from './in-key-order';
import { returnToGroup, returnToLiteGroup } from './return-to-group';
import type { DeadLetter } from './selection';

/** How some letters of one queue leave it. */
export interface Departure {
  /** The first letter that would not arrive, and why. */
  readonly refusal?: { readonly letter: DeadLetter; readonly error: ClientError } | undefined;
  /** @param letters those before the refused one */
  send(letters: readonly DeadLetter[]): Promise<void>;
}

/** Where selected letters go. It changes nothing before `send`. */
export type Destination = (queue: MessageQueue, letters: readonly DeadLetter[]) => Promise<Departure>;

export const nowhere: Destination = () => Promise.resolve({ send: () => Promise.resolve() });

export const savedBy =
  (save: (letters: readonly DeadLetter[]) => void | Promise<void>): Destination =>
  () =>
    Promise.resolve({ send: async (letters) => save(letters) });

/** Every group of the topic receives them. */
export const toTopic =
  (session: Session, messages: MessageAdmin, topic: string): Destination =>
  async (_, letters) => {
    await session.routes.of(topic);
    const keyed = letters.find(hasKeyedQueue);
    const error = keyed && (await messages.keyRefusal(topic));
    return {
      refusal: keyed && error && { letter: keyed, error },
      send: (accepted) => inKeyOrder(accepted, (letter) => messages.resend(letter, topic)),
    };
  };

/**
 * Only the group receives them, in the way in which the members that are online now get retries. Offsets do not tell
 * that way, because they outlast a change of the client.
 */
export const toGroup = (
  session: Session,
  messages: MessageAdmin,
  groups: Pick<GroupAdmin, 'connectionAt' | 'findConfig'>,
  group: string,
): Destination => {
  const parents = new Map<string, Promise<string | undefined>>();
  return async (queue, letters) => {
    const { topic, brokerName } = queue;
    const address = await session.routes.masterOf(topic, brokerName);
    const parent = await parents.getOrInsertComputed(brokerName, () =>
      groups.findConfig(address, group).then(liteParentOf),
    );
    if (parent !== undefined) return toLiteGroup(session, group, parent, queue, letters);

    const members = await groups.connectionAt(address, group, true);
    const poppedTopics = members?.poppedTopics;
    const topicOf = (letter: DeadLetter): string =>
      originalTopic(letter.properties.get('RETRY_TOPIC') ?? letter.topic, group);
    const send: Departure['send'] = (accepted) =>
      returnToGroup(session, group, queue, accepted, (letter) => poppedTopics && topicOf(letter));

    if (poppedTopics === undefined) {
      const retryQueue = { topic: RETRY_PREFIX + group, brokerName, queueId: 0 };
      const isRead =
        isPush(members) && (await new BrokerOffsetStore(session, group).load(address, retryQueue)) !== undefined;
      const problem = `no push consumer, worker or gRPC consumer of ${group} reads its retries on ${brokerName}`;
      return { send, refusal: isRead ? undefined : refusalOf(letters[0], () => problem) };
    }

    // Pops filter their retries too.
    const accepted = await mapLimited(letters, async (letter) => {
      const own = topicOf(letter);
      const subscription = poppedTopics.includes(own) ? members?.subscriptionTable[own] : undefined;
      return subscription !== undefined && filterAccepts(messages, subscription, letter, topic);
    });
    const refusal = refusalOf(
      letters[accepted.indexOf(false)],
      (letter) =>
        `no worker or gRPC consumer of ${group} subscribes to message ${letter.messageId} of ${topicOf(letter)}`,
    );
    return { send, refusal };
  };
};

/** The letters wait in their lite topics, so no consumer has to be online. */
function toLiteGroup(
  session: Session,
  group: string,
  parent: string,
  queue: MessageQueue,
  letters: readonly DeadLetter[],
): Departure {
  const refusal = refusalOf(
    letters.find(({ properties }) => !properties.has(PROPERTY.liteTopic)),
    ({ messageId }) => `${group} is a lite group, and message ${messageId} has no lite topic`,
    '',
  );
  return { refusal, send: (accepted) => returnToLiteGroup(session, group, parent, queue, accepted) };
}

const isPush = (members: ConsumerConnection | undefined): boolean =>
  members?.consumeType === 'CONSUME_PASSIVELY' && members.messageModel !== 'BROADCASTING';

function refusalOf(
  letter: DeadLetter | undefined,
  problemOf: (letter: DeadLetter) => string,
  otherWay = 'start one, or ',
): Departure['refusal'] {
  if (letter === undefined) return undefined;
  const selection = letter.messageId === '' ? '-m 1' : `-i ${shellWord(letter.messageId)}`;
  const hint = `${otherWay}name a topic to publish to; in mqadmin, ${selection} -t <topic> publishes only this letter`;
  return { letter, error: new ClientError('BAD_OPTION', problemOf(letter), { hint }) };
}
