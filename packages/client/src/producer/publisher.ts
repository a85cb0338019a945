import { KeyRoutes, queueOfHash, type TopicRoute, type WritableQueue } from '@batonmq/cluster-client';
import { codeOf, textOf } from '@batonmq/host';
import { encodeBatch } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { MAX_FRAME_BYTES } from '@batonmq/remoting/internals';
import { LRUCache } from '@batonmq/host/lru-cache';
import { ClientError, responseCodeOf } from '../errors';
import { encodeValue } from '../message/json';
import { areForwarded, withoutDeliveryState } from '../message/forwarded-properties';
import {
  checkBodySize,
  COMPRESS_FROM_BYTES,
  bytesOf,
  encodeBody,
  propertiesOf,
  type Message,
} from '../message/message';
import { sendRequest, type EncodedMessage } from '../message/send-request';
import { UniqueIds } from '../message/unique-ids';
import { validateMessage } from '../message/validate-message';
import type { HeartbeatSender } from '../session/heartbeat-sender';
import type { Session } from '../session/session';
import type { ProducerOptions, SendOptions, SendReceipt } from './options';
import { nextQueue, onBroker, writableQueueOfKey, type Target } from './queue-selector';
import { Sender } from './sender';
import { TraceDispatcher } from './trace-dispatcher';

/** The sysFlag of a half message. */
export const TRANSACTION_PREPARED = 4;
/** Leaves room for the header. A larger frame would make the broker close the connection that all sends share. */
const MAX_BODY_BYTES = MAX_FRAME_BYTES - 256 * 1024;
const MAX_POSITIONS = 10_000;

/** A validated message with its id, uncompressed body and encoded properties. */
export interface OutgoingMessage {
  readonly message: Message;
  readonly messageId: string;
  readonly body: Buffer;
  readonly properties: string;
  /** Whether its sender waits for a reply. */
  readonly isRequest?: boolean;
  /** The replica group that gets the first attempt, if it has the topic and its master responds. */
  readonly preferredBroker?: string;
}

const hasKey = ({ liteTopic, orderKey, queueId }: Message): boolean =>
  liteTopic !== undefined || (orderKey !== undefined && queueId === undefined);

/** Encodes messages and sends them to a queue. */
export class Publisher {
  readonly sender: Sender;
  readonly traces: TraceDispatcher | undefined;
  private readonly ids: UniqueIds;
  private readonly keyRoutes: KeyRoutes;
  /** The round-robin position of each destination. */
  private readonly positions = new LRUCache<string, { next: number }>({
    maxSize: MAX_POSITIONS,
    sizeCalculation: () => 1,
  });

  constructor(
    private readonly session: Session,
    private readonly options: ProducerOptions,
    private readonly group: string,
    private readonly heartbeats: HeartbeatSender,
  ) {
    this.sender = new Sender(session, options);
    this.keyRoutes = new KeyRoutes(session.host, session.routes, session.nameServers);
    this.ids = new UniqueIds(session.host);
    this.traces = options.trace
      ? new TraceDispatcher(session, group, async (trace) => this.send(this.prepare(trace)))
      : undefined;
  }

  /** @throws ClientError BAD_OPTION, INVALID_PAYLOAD */
  prepare(given: Message, systemProperties?: Readonly<Record<string, string>>): OutgoingMessage {
    // A copy, because the caller may reuse its object while the send is queued.
    const message = { ...given };
    if (areForwarded(message.properties)) message.properties = withoutDeliveryState(message.properties);
    validateMessage(message);
    if (this.options.inject) {
      message.properties = { ...message.properties };
      this.options.inject(message.properties);
    }
    const messageId = this.ids.next();
    const body = message.body === undefined ? encodeValue(message.value) : bytesOf(message.body);
    checkBodySize(body);
    return {
      message,
      messageId,
      body,
      properties: propertiesOf(message, { ...systemProperties, UNIQ_KEY: messageId, WAIT: 'true' }),
    };
  }

  async send(
    outgoing: OutgoingMessage,
    options?: SendOptions,
    flags = 0,
    type?: EncodedMessage['type'],
  ): Promise<SendReceipt> {
    const { clock, compression } = this.session.host;
    const { message, properties } = outgoing;
    const { body, sysFlag } = encodeBody(
      outgoing.body,
      this.options.compressFromBytes ?? COMPRESS_FROM_BYTES,
      compression,
    );
    const encoded = {
      topic: message.topic,
      body,
      sysFlag: sysFlag | flags,
      properties,
      bornTimestamp: clock.wallMs(),
      type,
    };
    return (await this.deliver([outgoing], encoded, options))[0] as SendReceipt;
  }

  /** @param batch at least one message, all for the same destination */
  sendBatch(batch: readonly OutgoingMessage[], options?: SendOptions): Promise<SendReceipt[]> {
    const { topic } = (batch[0] as OutgoingMessage).message;
    const properties = propertiesOf({ topic, body: '' }, { WAIT: 'true' });
    const bornTimestamp = this.session.host.clock.wallMs();
    return this.deliver(
      batch,
      { topic, body: encodeBatch(batch), sysFlag: 0, properties, bornTimestamp, type: Requests.SendBatchMessage },
      options,
    );
  }

  /**
   * With a shared position, sends that alternate between two destinations would each skip every second queue. The
   * random start spreads the messages of short-lived producers.
   * @source TopicPublishInfo.sendWhichQueue
   */
  private nextPosition({ topic, brokerName, queueId }: Message): number {
    const destination = (brokerName ?? queueId) === undefined ? topic : `${topic}@${brokerName}@${queueId}`;
    let position = this.positions.get(destination);
    if (position === undefined) {
      position = { next: Math.floor(this.session.host.random.next() * 2 ** 24) };
      this.positions.set(destination, position);
    }
    return position.next++;
  }

  stop(): void {
    this.keyRoutes.stop();
  }

  /** The queue of a message with a lite topic or an order key, whether or not its group has a master now. */
  private fixedQueueOf(
    { topic, liteTopic, orderKey = '', brokerName }: Message,
    given: TopicRoute,
  ): WritableQueue | undefined {
    // The template's route, by which a topic is created, may have groups that never get the topic.
    const route = this.session.routes.cached(topic) === undefined ? given : this.keyRoutes.complete(topic, given);
    return liteTopic === undefined ? writableQueueOfKey(route, orderKey, brokerName) : queueOfHash(route, liteTopic);
  }

  /** Names the replica group that a send with a key has waited for in vain. */
  private explained(message: Message, error: unknown): unknown {
    const route = this.session.routes.cached(message.topic);
    const isUnanswered = codeOf(error) === 'SEND_FAILED' && responseCodeOf(error) === undefined;
    const queue = route && hasKey(message) && isUnanswered && this.fixedQueueOf(message, route);
    if (!queue) return error;
    const problem = this.keyRoutes.problemOf(message.topic, queue.brokerName, 'producer') ?? {
      text: `its key belongs to the replica group ${queue.brokerName}: ${textOf((error as Error).cause)}`,
      hint: 'send it again when that group has a master; mqadmin doctor says why it has none',
    };
    const text = `message to ${message.topic} was not acknowledged: ${problem.text}`;
    return new ClientError('SEND_FAILED', text, { cause: (error as Error).cause, hint: problem.hint });
  }

  /** @returns a function that selects the queue of each attempt */
  private selectorOf({ message, preferredBroker }: OutgoingMessage): (route: TopicRoute) => Target | undefined {
    const isAvoided = (address: string): boolean => this.sender.avoids(message.topic, address);
    let brokerToTry = preferredBroker;
    return (route) => {
      if (hasKey(message)) {
        const queue = this.fixedQueueOf(message, route);
        return queue && onBroker(queue.brokerName, queue.queueId)(route);
      }

      const position = this.nextPosition(message);
      const preferred = brokerToTry === undefined ? undefined : nextQueue(route, position, { brokerName: brokerToTry });
      brokerToTry = undefined;
      // Rejections do not count against it: they are quick, and a master rejects each reply whose requester has left.
      if (preferred !== undefined && !this.sender.isSilent(preferred.address)) return preferred;
      return nextQueue(route, position, message, isAvoided);
    };
  }

  /** The master that stores a request may be the only one, and so must be able to push the reply at once. */
  private async onceRegistered(target: Target | undefined): Promise<Target | undefined> {
    if (target !== undefined) await this.heartbeats.register(target.address);
    return target;
  }

  private async deliver(
    batch: readonly OutgoingMessage[],
    encoded: EncodedMessage,
    options?: SendOptions,
  ): Promise<SendReceipt[]> {
    if (encoded.body.length > MAX_BODY_BYTES) {
      throw new ClientError(
        'BAD_OPTION',
        `the body has ${encoded.body.length} bytes, at most ${MAX_BODY_BYTES} fit in a request`,
        { hint: 'brokers accept 4 MiB by default' },
      );
    }

    const first = batch[0] as OutgoingMessage;
    const { message, isRequest } = first;
    const select = this.selectorOf(first);
    const { response, target, attempts } = await this.sender
      .untilAcknowledged(
        message.topic,
        isRequest ? (route) => this.onceRegistered(select(route)) : select,
        (queue) => sendRequest(this.group, encoded, queue),
        options,
        message.queueId !== undefined,
      )
      .catch((error: unknown) => Promise.reject(this.explained(message, error)));

    const { address, brokerName } = target;
    this.heartbeats.maintain(message.topic, address);
    const { msgId, queueId, queueOffset, recallHandle } = Requests.SendMessageV2.response.header.of(response);
    const offsetIds = batch.length > 1 ? msgId.split(',') : [];

    return batch.map((outgoing, index) => {
      const receipt = {
        messageId: outgoing.messageId,
        offsetMessageId: offsetIds[index] ?? msgId,
        brokerName,
        queueId,
        queueOffset: queueOffset + index,
        attempts,
        recallHandle,
      };
      this.traces?.sent(
        outgoing.message,
        outgoing.body.length,
        receipt,
        address,
        this.session.host.clock.wallMs() - encoded.bornTimestamp,
        (encoded.sysFlag & TRANSACTION_PREPARED) !== 0,
      );
      return receipt;
    });
  }
}
