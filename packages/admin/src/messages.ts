import {
  Sender,
  copyOf,
  nextQueue,
  onBroker,
  tagMatcher,
  readDeliveriesInSteps,
  sendRequest,
  type Delivery,
  type MessageQueue,
} from '@batonmq/client/internals';
import {
  succeeded,
  masterOf,
  ClientError,
  responseCodeOf,
  canRead,
  queueOfHash,
  readableQueues,
  type TopicRoute,
  type WritableQueue,
} from '@batonmq/cluster-client';
import {
  PROPERTY,
  decodeMessages,
  encodeProperties,
  DecompressionQueue,
  TRACE_TOPIC,
  lmqOffsetOf,
} from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { textOf } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { limitOf } from '@batonmq/remoting/internals';
import type { AdminRpc } from './admin-rpc';
import { clusterInfo, locationsOf } from './cluster';
import { mapLimited } from './concurrency';
import { isDenied } from './errors';
import { keyRefusal } from './key-refusal';
import { notReadable } from './not-readable';
import { HOLDING_TOPICS, isHeldFor, isRecall, newestFirst } from './held-messages';
import { tracesOf, type Trace } from './traces';
import { GRPC_PRODUCER_MARK, queueOfOrderKey } from './queue-of-key';
import { readIndex, type IndexPage } from './reading/read-index';
import { PAUSE_MS, QUOTA_PATIENCE_MS, pullsOf } from './reading/read-queue';

/** Limits of a message query. `beginMs` and `endMs` bound the store time, in epoch ms; default: unbounded. */
export interface KeySearch {
  /** Default 64. */
  readonly max?: number;
  readonly beginMs?: number;
  readonly endMs?: number;
  /** Broker names that are not asked. */
  readonly except?: readonly string[];
  /**
   * Also find the delayed and uncommitted messages that have not entered the topic. Their `topic` is the system topic
   * that holds them, on which the user needs `Get`.
   */
  readonly withHeld?: boolean;
  /** Called if matches may be missing: there are more than `max`, or more in one second than this user can read. */
  readonly onTruncated?: () => void;
}

interface IndexKind {
  readonly indexType?: string;
  readonly byUniqueKey?: boolean;
}

/** A queue holds the offsets in `[minOffset, maxOffset)`. */
export interface QueueRange {
  readonly minOffset: number;
  readonly maxOffset: number;
}

/** A queue to read. An LMQ has no route, so its brokers are found through `routeTopic`, usually its parent topic. */
export interface RoutedQueue extends MessageQueue {
  readonly routeTopic?: string | undefined;
}

/** A built-in group on every broker. Reading with it does not affect application offsets. */
const TOOLS_GROUP = 'TOOLS_CONSUMER';
const SUBSCRIPTION = 4;
const MAX_PER_PULL = 32;
const PULL_ANSWERS: readonly number[] = [
  ResponseCode.SUCCESS,
  ResponseCode.PULL_NOT_FOUND,
  ResponseCode.PULL_RETRY_IMMEDIATELY,
  ResponseCode.PULL_OFFSET_MOVED,
];
/** Decompression budget of a response with many messages: the console lists bodies that any producer has written. */
const LIST_BUDGET_BYTES = 64 * 1024 * 1024;
const OFFSET_ID = /^(?:[0-9a-f]{32}|[0-9a-f]{56})$/i;

/** Queries messages by id, key and offset, and sends them again. */
export class MessageAdmin {
  private readonly decompression: DecompressionQueue;

  /** @param previewBytes if set, only so much of each body is decompressed */
  constructor(
    private readonly rpc: AdminRpc,
    private readonly previewBytes?: number,
  ) {
    this.decompression = new DecompressionQueue(rpc.session.host);
  }

  /**
   * Finds a message by `SendReceipt.offsetMessageId`. If the broker named in the id fails and `topic` is given, the
   * current masters are tried: the offset is the same on every replica. Anyone can make up an id, so its address is
   * used only if it is in the topic's route or, without `topic`, registered with the name server.
   * @throws ClientError NOT_FOUND, BAD_OPTION
   */
  async byOffsetId(id: string, topic?: string): Promise<Delivery> {
    const location = locationOfId(id);
    if (location === undefined) throw new ClientError('BAD_OPTION', `${id} is not an offset id of 32 or 56 hex digits`);
    const others = topic === undefined ? [] : (await this.brokersOf(topic)).map(({ address }) => address);
    const replicas = await this.replicasOf(topic);
    const named = replicas.map(({ address }) => address).filter((address) => isSameAddress(address, location.address));
    let problem: unknown = `${location.address} is not a registered broker; with a topic, its masters are searched`;
    for (const address of new Set([...named, ...others])) {
      try {
        const brokerName = replicas.find((one) => one.address === address)?.brokerName ?? '';
        const [message] = await this.decode(
          await this.recordAt(address, location.offset, topic),
          topic ?? '',
          brokerName,
        );
        if (message !== undefined) return message;
      } catch (error) {
        problem = error;
      }
    }
    throw new ClientError('NOT_FOUND', `there is no message ${id}: ${textOf(problem)}`, { cause: problem });
  }

  /**
   * Reads the message at a commit log offset of one broker.
   * @returns undefined if it belongs to another topic, which brokers do not check
   * @throws ClientError REQUEST_FAILED if there is none
   */
  async atLogOffset(
    { address, brokerName }: { readonly address: string; readonly brokerName: string },
    offset: number,
    topic: string,
  ): Promise<Delivery | undefined> {
    const record = await this.recordAt(address, offset, topic);
    const [message] = await this.decode(record, topic, brokerName);
    if (record === undefined || message === undefined) return undefined;
    // Not `Delivery.topic`, which for a retry is the original topic.
    return decodeMessages(record)[0]?.topic === topic || isHeldFor(message, topic) ? message : undefined;
  }

  /**
   * Finds messages by either kind of id. The unique id is tried first: both look alike, and consumers log that one.
   * @throws ClientError NOT_FOUND, BAD_OPTION
   */
  async byId(topic: string, id: string, search: KeySearch = {}): Promise<Delivery[]> {
    const found = await this.byMessageId(topic, id, search);
    return found.length > 0 ? found : [await this.byOffsetId(id, topic)];
  }

  /** Lists the sends and consumptions of a message, by `messageId`. Empty unless its clients enable tracing. */
  async traces(
    id: string,
    { traceTopic = TRACE_TOPIC, ...search }: KeySearch & { traceTopic?: string | undefined } = {},
  ): Promise<Trace[]> {
    const found = await this.byKey(traceTopic, id, search);
    return found.flatMap(({ body, bornHost }) => tracesOf(body.toString('utf8'), id, bornHost));
  }

  /** Finds messages by key, newest first. */
  byKey(topic: string, key: string, search: KeySearch = {}): Promise<Delivery[]> {
    return this.query(topic, key, search, {}, ({ keys }) => keys.includes(key));
  }

  /** Finds messages by their exact `tags` value. Needs brokers of version 5.4 or later. */
  byTags(topic: string, tags: string, search: KeySearch = {}): Promise<Delivery[]> {
    return this.query(topic, tags, search, { indexType: 'T' }, (message) => message.tags === tags);
  }

  /** Finds messages by `messageId`, including duplicates stored by retries. Hex digits may be in lower case. */
  async byMessageId(topic: string, id: string, search: KeySearch = {}): Promise<Delivery[]> {
    const found = await this.query(topic, id, search, { byUniqueKey: true }, ({ messageId }) => messageId === id);
    const isLowerHex = /^[0-9a-f]+$/.test(id) && id !== id.toUpperCase();
    return found.length === 0 && isLowerHex ? this.byMessageId(topic, id.toUpperCase(), search) : found;
  }

  /**
   * Lists the readable queues in rebalance order.
   * @throws ClientError NO_ROUTE
   */
  async queues(topic: string): Promise<MessageQueue[]> {
    return readableQueues(topic, await this.rpc.session.routes.refresh(topic));
  }

  /**
   * The replica groups that hold messages of a topic, but have no read permission. `queues` omits them.
   * @param isAsked selects the groups by name
   * @internal
   */
  async unreadableGroups(topic: string, isAsked: (brokerName: string) => boolean): Promise<string[]> {
    const { queues } = await this.rpc.session.routes.of(topic);
    const hidden = queues
      .filter((group) => !canRead(group) && isAsked(group.brokerName))
      .flatMap(({ brokerName, readQueueNums: length }) =>
        Array.from({ length }, (_, queueId) => ({ topic, brokerName, queueId })),
      );
    const names = await mapLimited(hidden, async (queue) => {
      const { minOffset, maxOffset } = await this.range(queue);
      return minOffset < maxOffset ? [queue.brokerName] : [];
    });
    return [...new Set(names.flat())];
  }

  /**
   * Fails if a permission hides messages of a topic, or all of its queues. A listing would look whole then.
   * @param only the one replica group that is read
   * @throws ClientError BAD_OPTION, NO_ROUTE
   * @internal
   */
  async requireReadable(topic: string, only?: string): Promise<void> {
    const isAsked = (brokerName: string): boolean => brokerName === (only ?? brokerName);
    const route = await this.rpc.session.routes.refresh(topic);
    const groups = route.queues.filter(({ brokerName }) => isAsked(brokerName));
    const hidden = groups.some(canRead) ? (await this.unreadableGroups(topic, isAsked))[0] : groups[0]?.brokerName;
    if (hidden !== undefined) throw await notReadable(this.rpc.session, topic, hidden);
  }

  /** The error for a message with a key, if its queue in a topic cannot be selected now. @internal */
  keyRefusal(topic: string): Promise<ClientError | undefined> {
    return keyRefusal(this.rpc, topic);
  }

  /** Lists the readable queues with their offset ranges. @param except broker names that are not asked */
  async ranges(topic: string, except: readonly string[] = []): Promise<(MessageQueue & QueueRange)[]> {
    const queues = (await this.queues(topic)).filter(({ brokerName }) => !except.includes(brokerName));
    return Promise.all(queues.map(async (queue) => ({ ...queue, ...(await this.range(queue)) })));
  }

  /** Returns one queue's offset range. */
  async range(queue: RoutedQueue): Promise<QueueRange> {
    const [min, max] = await Promise.all([
      this.offset(queue, Requests.GetMinOffset.request(queue)),
      this.offset(queue, Requests.GetMaxOffset.request(queue)),
    ]);
    return { minOffset: Math.max(0, min), maxOffset: max };
  }

  /** Changes when a queue is compacted. Undefined for other queues, and at RocketMQ's brokers. @internal */
  async removedCount(queue: RoutedQueue): Promise<number | undefined> {
    const request = Requests.GetMinOffset.request(queue);
    const response = await this.rpc.invoke(await this.addressOf(queue), `the offset in ${queue.topic}`, request);
    return Requests.GetMinOffset.response.header.of(response).removedCount;
  }

  /** Offset of the first message stored at or after a time; the end of the queue when there is none. */
  offsetAt(queue: RoutedQueue, timestamp: number): Promise<number> {
    return this.offset(queue, Requests.SearchOffsetByTimestamp.request({ ...queue, timestamp }));
  }

  /**
   * Reads a queue lazily, in offset order. It waits out a quota, and fails rather than leave out a stored message.
   * @param to exclusive; default: the current end
   * @param maxPerPull two responses of so many messages are in memory
   * @param onExpired gets an error for offsets that are skipped because the broker has deleted them
   */
  async *read(
    queue: RoutedQueue,
    from: number,
    to?: number,
    subscription = '*',
    expressionType = 'TAG',
    maxPerPull = MAX_PER_PULL,
    onExpired?: (error: ClientError) => void,
  ): AsyncGenerator<Delivery, void, undefined> {
    const end = to ?? (await this.range(queue)).maxOffset;
    const { topic, brokerName, queueId, routeTopic = topic } = queue;
    const { host, routes } = this.rpc.session;
    const source = {
      host,
      onExpired,
      name: `queue ${queueId} of ${topic} on ${brokerName}`,
      pull: (offset: number) =>
        this.pull(queue, offset, Math.min(maxPerPull, end - offset), subscription, expressionType),
      hasMaster: async () => masterOf(await routes.refresh(routeTopic), brokerName) !== undefined,
    };
    // Brokers compare only the hash codes of tags.
    const hasTag = tagMatcher({ expressionType, subString: subscription });
    for await (const body of pullsOf(source, from, end)) {
      for (const message of await this.decode(body, topic, brokerName)) {
        const located = message.properties.has(PROPERTY.lmqNames) ? withOffsetIn(topic, message) : message;
        if (located.queueOffset < end && hasTag?.(located) !== false) yield located;
      }
    }
  }

  /** Loads all messages of a topic into memory, queue by queue. Use `read` for large topics. */
  async all(topic: string): Promise<Delivery[]> {
    await this.requireReadable(topic);
    const messages: Delivery[] = [];
    for (const range of await this.ranges(topic)) {
      for await (const message of this.read(range, range.minOffset, range.maxOffset)) messages.push(message);
    }
    return messages;
  }

  /**
   * Sends a copy of a message with the same id, keys, tags and user properties, without its delay. Every group of the
   * topic receives it.
   * @returns the queue that stores the copy
   * @throws ClientError NO_ROUTE, SEND_FAILED
   */
  async resend(message: Delivery, topic: string): Promise<MessageQueue> {
    const { session } = this.rpc;
    // Fails for an unknown topic, which a send would create.
    await session.routes.of(topic);
    const copy = copyOf(message, topic, {}, session.host.compression);
    const { target } = await new Sender(session, {}).untilAcknowledged(
      topic,
      (route) => queueFor(message, route),
      (queue) => sendRequest(TOOLS_GROUP, copy, queue),
    );
    return { topic, brokerName: target.brokerName, queueId: target.queueId };
  }

  /** Raw entries of a queue. */
  async consumeQueue(queue: MessageQueue, index: number, count: number, consumerGroup?: string): Promise<unknown> {
    const header = {
      topic: queue.topic,
      queueId: queue.queueId,
      index,
      count,
      consumerGroup,
    };
    const address = await this.addressOf(queue);
    return this.rpc.json(address, 'the consume queue', Requests.QueryConsumeQueue, header);
  }

  private async pull(
    queue: RoutedQueue,
    queueOffset: number,
    maxMsgNums: number,
    subscription: string,
    expressionType: string,
  ): Promise<RemotingCommand> {
    const request = Requests.PullMessage.request({
      consumerGroup: TOOLS_GROUP,
      topic: queue.topic,
      queueId: queue.queueId,
      queueOffset,
      maxMsgNums,
      sysFlag: SUBSCRIPTION,
      commitOffset: 0,
      suspendTimeoutMillis: 0,
      subscription,
      subVersion: 0,
      expressionType,
    });
    const response = await this.rpc.session.invoke(await this.addressOf(queue), request, 10_000);
    if (PULL_ANSWERS.includes(response.code)) return response;
    const text = `the pull failed with code ${response.code}: ${response.remark ?? ''}`;
    throw new ClientError('REQUEST_FAILED', text, { responseCode: response.code });
  }

  private decode(body: Buffer | undefined, topic: string, brokerName: string): Promise<Delivery[]> {
    const steps = readDeliveriesInSteps(
      body,
      brokerName,
      this.rpc.session.host.compression,
      LIST_BUDGET_BYTES,
      this.previewBytes,
    );
    return this.decompression.run(topic, body?.length ?? 0, steps);
  }

  private async recordAt(address: string, offset: number, topic: string | undefined): Promise<Buffer | undefined> {
    const request = { ...Requests.ViewMessageById.request({ offset, topic }), timeoutMs: 5000 };
    return (await this.invokeRead(address, `the message at log offset ${offset}`, request)).body;
  }

  /** Waits out the user's read quota. */
  private async invokeRead(
    address: string,
    what: string,
    request: OutgoingRequest & { timeoutMs: number },
  ): Promise<RemotingCommand> {
    const { clock, timers } = this.rpc.session.host;
    const deadlineMs = clock.monotonicMs() + QUOTA_PATIENCE_MS;
    for (;;) {
      const response = await this.rpc.session.invoke(address, request, request.timeoutMs);
      if (limitOf(response) !== 'quota.readBytes' || clock.monotonicMs() > deadlineMs) {
        return succeeded(response, `${what} at ${address}`);
      }
      await sleep(timers, PAUSE_MS);
    }
  }

  private async query(
    topic: string,
    key: string,
    search: KeySearch,
    kind: IndexKind,
    matches: (message: Delivery) => boolean,
  ): Promise<Delivery[]> {
    const { max = 64, except = [], withHeld = false, onTruncated } = search;
    // One more tells whether there are more.
    const wanted = onTruncated === undefined ? max : max + 1;
    const brokers = (await this.brokersOf(topic)).filter(({ brokerName }) => !except.includes(brokerName));
    const lookUp = async (name: string): Promise<Delivery[]> => {
      const found = await Promise.all(
        brokers.map(async (broker) => {
          const page = (limits: KeySearch): Promise<IndexPage> =>
            this.indexedAt(broker, name, key, { ...search, ...limits }, kind);
          // The index matches key hashes, so filter out collisions.
          if (kind.byUniqueKey === true) return (await page({})).entries.filter(matches);
          const scan = async (beginMs: number, endMs: number): Promise<Delivery[] | undefined> => {
            const period = { beginMs: Math.max(beginMs, search.beginMs ?? 0), endMs };
            return name === topic ? this.scanAt(broker.brokerName, topic, period, matches, wanted) : undefined;
          };
          const { messages, isStuck } = await readIndex({ page, scan, matches }, wanted);
          if (isStuck) onTruncated?.();
          return messages;
        }),
      );
      return found.flat();
    };
    const found = await lookUp(topic);
    if (withHeld && found.length < wanted) {
      // A user who may read the topic need not have a permission on the system topics.
      const held = await Promise.all(
        HOLDING_TOPICS.map((name) =>
          lookUp(name).catch((error: unknown) => (isDenied(error) ? [] : Promise.reject(error))),
        ),
      );
      for (const message of held.flat().sort(newestFirst)) {
        const isKnown = found.some(({ messageId }) => messageId === message.messageId);
        if (!isKnown && isHeldFor(message, topic) && !isRecall(message)) found.push(message);
      }
    }
    if (found.length > max) onTruncated?.();
    return found.sort((a, b) => b.storeTimestamp - a.storeTimestamp).slice(0, max);
  }

  /** The newest matches in the queues of one replica group. @returns undefined if a permission forbids reading them */
  private async scanAt(
    brokerName: string,
    topic: string,
    { beginMs, endMs }: { readonly beginMs: number; readonly endMs: number },
    matches: (message: Delivery) => boolean,
    max: number,
  ): Promise<Delivery[] | undefined> {
    const queues = (await this.queues(topic)).filter((queue) => queue.brokerName === brokerName);
    let found: Delivery[] = [];
    try {
      for (const queue of queues) {
        const [from, to] = await Promise.all([this.offsetAt(queue, beginMs), this.offsetAt(queue, endMs + 1)]);
        for await (const message of this.read(queue, from, to)) {
          if (matches(message) && found.push(message) > 2 * max) found = found.sort(newestFirst).slice(0, max);
        }
      }
    } catch (error) {
      if (isDenied(error)) return undefined;
      throw error;
    }
    return queues.length === 0 ? undefined : found;
  }

  /** What one broker's index has for a key, including hash collisions. The topic needs no route. @internal */
  async indexedAt(
    { address, brokerName }: { readonly address: string; readonly brokerName: string },
    topic: string,
    key: string,
    { max = 64, beginMs = 0, endMs = Number.MAX_SAFE_INTEGER }: KeySearch = {},
    kind: IndexKind = {},
  ): Promise<IndexPage> {
    const header = { topic, key, maxNum: max, beginTimestamp: beginMs, endTimestamp: endMs, ...kind };
    const request = { ...Requests.QueryMessage.request(header), timeoutMs: 10_000 };
    try {
      const response = await this.invokeRead(address, `messages with key ${key}`, request);
      const { isCut = false } = Requests.QueryMessage.response.header.of(response);
      return { entries: await this.decode(response.body, topic, brokerName), isCut };
    } catch (error) {
      if (responseCodeOf(error) === ResponseCode.QUERY_NOT_FOUND) return { entries: [], isCut: false };
      throw error;
    }
  }

  private async offset(queue: RoutedQueue, request: OutgoingRequest): Promise<number> {
    const { topic } = queue;
    const response = await this.rpc.invoke(await this.addressOf(queue), `the offset in ${topic}`, request);
    return Requests.SearchOffsetByTimestamp.response.header.of(response).offset;
  }

  /** All replicas of a topic, or of all clusters. */
  private async replicasOf(topic: string | undefined): Promise<{ address: string; brokerName: string }[]> {
    if (topic === undefined) return locationsOf(await clusterInfo(this.rpc));
    const route = await this.rpc.session.routes.of(topic);
    return [...route.brokers.values()].flatMap(({ brokerName, addresses }) =>
      Array.from(addresses.values(), (address) => ({ address, brokerName })),
    );
  }

  /** One address per broker name: the master, or a slave if there is no master. */
  private async brokersOf(topic: string): Promise<{ address: string; brokerName: string }[]> {
    const route = await this.rpc.session.routes.refresh(topic);
    return [...route.brokers.values()].flatMap(({ brokerName, addresses }) => {
      const address = addresses.get(0) ?? [...addresses.values()][0];
      return address === undefined ? [] : [{ address, brokerName }];
    });
  }

  private async addressOf({ brokerName, ...queue }: RoutedQueue): Promise<string> {
    const topic = queue.routeTopic ?? queue.topic;
    const addresses = (await this.rpc.session.routes.of(topic)).brokers.get(brokerName)?.addresses;
    const address = addresses?.get(0) ?? [...(addresses?.values() ?? [])][0];
    if (address !== undefined) return address;
    throw new ClientError('NOT_FOUND', `the topic ${topic} has no broker ${brokerName}`);
  }
}

/** In an LMQ, the record's own offset is that of the parent topic. */
const withOffsetIn = (topic: string, message: Delivery): Delivery => ({
  ...message,
  queueOffset: lmqOffsetOf(encodeProperties(message.properties), topic) ?? message.queueOffset,
});

/** The queue that a producer would select. */
function queueFor({ properties, queueOffset }: Delivery, route: TopicRoute) {
  const liteTopic = properties.get(PROPERTY.liteTopic);
  const key = properties.get('__SHARDINGKEY');
  let queue: WritableQueue | undefined;
  if (liteTopic !== undefined) queue = queueOfHash(route, liteTopic);
  else if (key !== undefined) queue = queueOfOrderKey(route, key, properties.has(GRPC_PRODUCER_MARK));
  else return nextQueue(route, queueOffset, {});
  return queue && onBroker(queue.brokerName, queue.queueId)(route);
}

/** The broker and commit log offset that an offset id names; undefined if `id` has another form. */
export function locationOfId(id: string): { address: string; offset: number } | undefined {
  if (!OFFSET_ID.test(id)) return undefined;
  const bytes = Buffer.from(id, 'hex');
  const port = bytes.readInt32BE(bytes.length - 12);
  const host = bytes.length === 16 ? bytes.subarray(0, 4).join('.') : ipv6Of(bytes);
  const offset = bytes.readInt32BE(bytes.length - 8) * 2 ** 32 + bytes.readUInt32BE(bytes.length - 4);
  return { address: `${host}:${port}`, offset };
}

const ipv6Of = (bytes: Buffer): string =>
  Array.from({ length: 8 }, (_, index) => bytes.readUInt16BE(index * 2).toString(16)).join(':');

/** Compares `host:port` addresses. An IPv6 host has several spellings, which URL parsing reduces to one. */
function isSameAddress(one: string, other: string): boolean {
  const canonical = (address: string): string => {
    const url = `tcp://${address.replace(/^([^[][^:]*:.*):(\d+)$/, '[$1]:$2')}`;
    return URL.canParse(url) ? new URL(url).host : address;
  };
  return canonical(one) === canonical(other);
}
