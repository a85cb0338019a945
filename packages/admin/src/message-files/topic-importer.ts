import {
  isDelayed,
  COMPRESSION_BITS,
  COMPRESS_FROM_BYTES,
  Sender,
  UniqueIds,
  encodeBody,
  onBroker,
  propertiesOf,
  sendRequest,
  withoutDeliveryState,
  checkBodySize,
  validateMessage,
  writableQueueOfKey,
  type Session,
} from '@batonmq/client/internals';
import {
  ClientError,
  canWrite,
  queueOfHash,
  responseCodeOf,
  writableQueues,
  type TopicRoute,
  type WritableQueue,
} from '@batonmq/cluster-client';
import { PROPERTY, encodeBatch, javaHash } from '@batonmq/message';
import { Requests, TOOLS_GROUP } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { mapLimited } from '../concurrency';
import type { MessageLine } from './message-line';
import { GRPC_PRODUCER_MARK, queueOfOrderKey } from '../queue-of-key';

/** A line that is ready to be sent. */
export interface ImportedMessage {
  readonly lineNumber: number;
  readonly queue: WritableQueue;
  readonly body: Buffer;
  readonly properties: string;
  readonly flag: number;
  /** Not 0 if the body is compressed already. */
  readonly sysFlag: number;
  /** A batch cannot have it. */
  readonly isAlone: boolean;
}

/** The first line that was not acknowledged. Later lines may be stored in other queues. */
export interface ImportFailure {
  readonly lineNumber: number;
  readonly error: unknown;
}

const BATCH_BYTES = 1 << 20;
/** A batch is not compressed, so larger bodies are sent alone. */
const MAX_BATCHED_BYTES = 32 * 1024;
const CONCURRENT_QUEUES = 64;
/** Outlasts a failover. */
const SEND_TIMEOUT_MS = 30_000;
/** The broker has stored nothing, and may take the messages one by one, as with a low `maxMessageSize`. */
const BATCH_REJECTIONS: readonly unknown[] = [ResponseCode.MESSAGE_ILLEGAL, ResponseCode.INVALID_PARAMETER];

/** Sends the lines of an export to a topic. Each queue has one request in flight, so its messages keep their order. */
export class TopicImporter {
  private readonly sender: Sender;
  private readonly ids: UniqueIds;
  /** The index of each broker's queue 0 among the writable queues. */
  private readonly firstQueues = new Map<string, number>();

  /** @param route it stays fixed, so that a key keeps its queue while a broker is away */
  private constructor(
    private readonly session: Session,
    private readonly topic: string,
    private readonly route: TopicRoute,
    private readonly keyRefusal: ClientError | undefined,
  ) {
    this.sender = new Sender(session, { sendTimeoutMs: SEND_TIMEOUT_MS, attemptTimeoutMs: SEND_TIMEOUT_MS / 3 });
    this.ids = new UniqueIds(session.host);
    for (const [index, { brokerName, queueId }] of writableQueues(route).entries()) {
      if (queueId === 0) this.firstQueues.set(brokerName, index);
    }
  }

  /**
   * @param keyRefusal finds the error for lines with a key, if the route may lack queues
   * @throws ClientError NO_ROUTE for an unknown topic, which a send would create; BAD_OPTION for a read-only one
   */
  static async open(
    session: Session,
    topic: string,
    keyRefusal?: () => Promise<ClientError | undefined>,
  ): Promise<TopicImporter> {
    const route = await session.routes.refresh(topic);
    // Otherwise the first line would be blamed. A group without a master still has its permission.
    if (!route.queues.some(canWrite)) throw new ClientError('BAD_OPTION', `the topic ${topic} has no write permission`);
    return new TopicImporter(session, topic, route, await keyRefusal?.());
  }

  /** @throws ClientError BAD_OPTION if a producer would refuse the message */
  prepare(line: MessageLine, lineNumber: number): ImportedMessage {
    const { topic, session } = this;
    const { isExported, body, keys, tags, orderKey, liteTopic, flag, delayMs, delayLevel } = line;
    const isOver = isExported && (line.deliverAtMs ?? 0) <= session.host.clock.wallMs();
    const deliverAtMs = isOver ? undefined : line.deliverAtMs;
    const own = isExported ? withoutDeliveryState(line.properties) : line.properties;
    const place = isExported ? {} : { brokerName: line.brokerName, queueId: line.queueId };
    const message = {
      topic,
      body,
      keys,
      tags,
      orderKey,
      liteTopic,
      delayMs,
      deliverAtMs,
      delayLevel,
      properties: own,
      ...place,
    };
    validateMessage(message);
    checkBodySize(body);
    const properties = propertiesOf(message, { UNIQ_KEY: line.messageId ?? this.ids.next(), WAIT: 'true' });

    const sysFlag = line.sysFlag & 1 ? line.sysFlag & COMPRESSION_BITS : 0;
    const isRouted =
      isDelayed(message) || (liteTopic ?? own[PROPERTY.liteTopic] ?? own[PROPERTY.lmqNames]) !== undefined;
    const isAlone = isRouted || PROPERTY.priority in own || (flag | sysFlag) !== 0 || body.length > MAX_BATCHED_BYTES;
    return { lineNumber, queue: this.queueOf(line, lineNumber), body, properties, flag, sysFlag, isAlone };
  }

  /** Resolves when no request is in flight any more. A queue gets nothing after a message that has failed. */
  async send(messages: readonly ImportedMessage[]): Promise<ImportFailure | undefined> {
    const byQueue = Map.groupBy(messages, ({ queue }) => `${queue.queueId}@${queue.brokerName}`);
    const failures = await mapLimited(byQueue.values(), (all) => this.sendInOrder(batchesOf(all)), CONCURRENT_QUEUES);
    return failures.filter((one) => one !== undefined).sort((a, b) => a.lineNumber - b.lineNumber)[0];
  }

  /**
   * The queue that a producer would select for the key. Other messages of one source queue stay together, because a
   * Java producer's selector leaves no key.
   */
  private queueOf(line: MessageLine, lineNumber: number): WritableQueue {
    const { isExported, orderKey, properties, brokerName, queueId } = line;
    const { route } = this;
    if (!isExported && (brokerName ?? queueId) !== undefined) return this.namedQueueOf(line, lineNumber);

    const liteTopic = line.liteTopic ?? properties[PROPERTY.liteTopic];
    if ((liteTopic ?? orderKey) !== undefined && this.keyRefusal !== undefined) throw this.keyRefusal;
    const queues = writableQueues(route);
    const first = this.firstQueues.get(brokerName ?? '') ?? Math.abs(javaHash(brokerName ?? ''));
    let queue = queues[(first + (queueId ?? lineNumber)) % queues.length];
    if (liteTopic !== undefined) queue = queueOfHash(route, liteTopic);
    else if (orderKey !== undefined) queue = queueOfOrderKey(route, orderKey, GRPC_PRODUCER_MARK in properties);
    if (queue !== undefined) return queue;
    throw new ClientError('BAD_OPTION', `the topic ${this.topic} has no writable queue`);
  }

  /** In a line that no export has written, `brokerName` and `queueId` name the destination, as in a send. */
  private namedQueueOf({ orderKey, brokerName, queueId }: MessageLine, lineNumber: number): WritableQueue {
    const named = writableQueues(this.route).filter(
      (one) => one.brokerName === (brokerName ?? one.brokerName) && one.queueId === (queueId ?? one.queueId),
    );
    const isKeyed = orderKey !== undefined && queueId === undefined;
    const queue = isKeyed ? writableQueueOfKey(this.route, orderKey, brokerName) : named[lineNumber % named.length];
    if (queue !== undefined) return queue;
    const found = JSON.stringify({ brokerName, queueId });
    throw new ClientError('BAD_OPTION', `expected a writable queue of ${this.topic}, found ${found}`);
  }

  private async sendInOrder(batches: Iterable<readonly ImportedMessage[]>): Promise<ImportFailure | undefined> {
    for (const batch of batches) {
      try {
        await this.sendBatch(batch);
      } catch (error) {
        const isDivisible = batch.length > 1 && BATCH_REJECTIONS.includes(responseCodeOf(error));
        if (!isDivisible) return { lineNumber: (batch[0] as ImportedMessage).lineNumber, error };
        const failure = await this.sendInOrder(batch.map((message) => [message]));
        if (failure !== undefined) return failure;
      }
    }
    return undefined;
  }

  private async sendBatch(batch: readonly ImportedMessage[]): Promise<void> {
    const { topic } = this;
    const { clock, compression } = this.session.host;
    const { queue, body, properties, flag, sysFlag } = batch[0] as ImportedMessage;
    const content =
      batch.length > 1
        ? { body: encodeBatch(batch), sysFlag: 0, properties: 'WAIT\u0001true\u0002', type: Requests.SendBatchMessage }
        : {
            ...(sysFlag === 0 ? encodeBody(body, COMPRESS_FROM_BYTES, compression) : { body, sysFlag }),
            properties,
            flag,
          };
    const message = { topic, bornTimestamp: clock.wallMs(), ...content };
    await this.sender.untilAcknowledged(topic, onBroker(queue.brokerName, queue.queueId), (target) =>
      sendRequest(TOOLS_GROUP, message, target),
    );
  }
}

function* batchesOf(messages: readonly ImportedMessage[]): Generator<ImportedMessage[]> {
  let batch: ImportedMessage[] = [];
  let bytes = 0;
  for (const message of messages) {
    if (batch.length > 0 && (message.isAlone || batch[0]?.isAlone === true || bytes >= BATCH_BYTES)) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(message);
    bytes += message.body.length + message.properties.length;
  }
  if (batch.length > 0) yield batch;
}
