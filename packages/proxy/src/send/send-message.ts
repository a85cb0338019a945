import {
  FailingMasters,
  canWrite,
  orderedRoute,
  queueOfHash,
  type KeyRoutes,
  type TopicRoute,
  type WritableQueue,
} from '@batonmq/cluster-client';
import type { Host } from '@batonmq/host';
import { shellWord } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import { encodeProperties, DEFAULT_TOPIC } from '@batonmq/message';
import { withDeadline, type CallContext } from '../access/call-context';
import { checkBatchSize, mapInWindows } from '../batches';
import { clientKeyOf, userOf, type Call } from '../call';
import type { Sessions } from '../clients/sessions';
import type { Brokers } from '../cluster/brokers';
import type { MetadataCache } from '../cluster/metadata-cache';
import type { Routes } from '../cluster/routes';
import { OK, StatusError, commonStatus, brokerError, isServerFault, statusOf, type WrittenStatus } from '../errors';
import { topicName } from '../names';
import { MessageType, type SendMessageRequest } from '../proto/messaging.gen';
import type { ProxySettings } from '../settings';
import { offsetInMessageId, writeTransactionId } from '../transaction/transaction-id';
import type { TransactionProducers } from '../transaction/transaction-producers';
import { outgoingMessage, type OutgoingMessage } from './outgoing-message';
import { RoundRobinSelector } from './queue-selector';

/** Margin for the response to reach the client before its deadline. */
const RESERVE_MS = 200;
/** Limits the wait of one send, and that of all sends together while a group has no master. */
const LONGEST_MS = 10_000;

/** The message is stored, but not with the required durability. Clients treat this as a failure and retry. */
const STORED = new Set<number>([
  ResponseCode.FLUSH_DISK_TIMEOUT,
  ResponseCode.FLUSH_SLAVE_TIMEOUT,
  ResponseCode.SLAVE_NOT_AVAILABLE,
]);

interface Entry {
  readonly status: WrittenStatus;
  readonly messageId?: string;
  readonly transactionId?: string | undefined;
  readonly offset?: number;
  readonly recallHandle?: string | undefined;
}

interface SendDeps {
  readonly host: Pick<Host, 'clock'>;
  readonly config: ProxySettings;
  readonly brokers: Pick<Brokers, 'invoke' | 'isReady' | 'masterlessMs'>;
  readonly routes: Pick<Routes, 'cached' | 'of' | 'refresh'>;
  readonly keyRoutes: Pick<KeyRoutes, 'complete' | 'problemOf'>;
  readonly metadataCache: Pick<MetadataCache, 'cachedTypesOf' | 'knownTypesOf'>;
  readonly sessions: Pick<Sessions, 'addProducerTopic'>;
  readonly transactions: Pick<TransactionProducers, 'add'>;
}

/** Has the topic, so that a client with too short a deadline cannot divert the sends to other topics. */
const keyOf = (topic: string, brokerName: string): string => `${topic}@${brokerName}`;

/** Handles SendMessage, selecting a queue for each message. */
export class SendMessage {
  private readonly selector: RoundRobinSelector;
  /** A client's retry is a new call, and would otherwise go back to a failing group by chance. */
  private readonly failing: FailingMasters;

  constructor(private readonly deps: SendDeps) {
    this.selector = new RoundRobinSelector(deps.host.clock);
    this.failing = new FailingMasters(deps.host.clock);
  }

  readonly respond = async ({ messages }: SendMessageRequest, call: Call): Promise<object> => {
    const [first] = messages;
    if (first === undefined) throw new StatusError('MESSAGE_CORRUPTED', 'there is no message to send');
    checkBatchSize(messages, 'messages');

    const topic = topicName(first.topic);
    if (messages.some((message) => message.topic?.name !== topic)) {
      throw new StatusError('MESSAGE_CORRUPTED', 'topic in message is not same', {
        hint: 'send one request per topic',
      });
    }

    const { config, host, routes, metadataCache } = this.deps;
    const outgoing = messages.map((one) => outgoingMessage(one, topic, call, config, host.clock.wallMs()));
    const route = routes.cached(topic) ?? (await routes.of(topic));
    if (config.enableTopicMessageTypeCheck) {
      checkTypes(topic, outgoing, metadataCache.cachedTypesOf(topic) ?? (await metadataCache.knownTypesOf(topic)));
    }

    if (outgoing.some(({ type }) => type === MessageType.TRANSACTION)) {
      this.deps.sessions.addProducerTopic(clientKeyOf(call), topic);
      this.deps.transactions.add(topic);
    }
    if (!route.queues.some(canWrite)) {
      throw new StatusError('FORBIDDEN', `the topic ${topic} has no queue that can be written`);
    }

    const deadlineMs = Math.min(call.deadlineMs - RESERVE_MS, host.clock.monotonicMs() + LONGEST_MS);
    const entries = await this.sendAll(outgoing, route, call, deadlineMs);
    const status = commonStatus(entries.map((entry) => entry.status));
    const isRejected = entries.length === 1 && entries[0]?.messageId === undefined;
    return { status, entries: isRejected ? [] : entries };
  };

  /** Sends concurrently, or sequentially if any message has a message group. */
  private sendAll(
    messages: readonly OutgoingMessage[],
    route: TopicRoute,
    call: Call,
    deadlineMs: number,
  ): Promise<Entry[]> {
    const context = withDeadline(call, deadlineMs);
    const send = (message: OutgoingMessage): Promise<Entry> => this.sendOne(message, route, context);
    return mapInWindows(call, messages, send, messages.some(({ group }) => group !== undefined) ? 1 : undefined);
  }

  private queueFor(
    { topic, type, group }: OutgoingMessage,
    route: TopicRoute,
    user: string | undefined,
  ): WritableQueue | undefined {
    if (group === undefined) {
      const { brokers } = this.deps;
      return this.selector.next(
        route,
        (name) => brokers.isReady(name, user) && !this.failing.isAvoided(keyOf(topic, name)),
      );
    }
    const completed = this.deps.keyRoutes.complete(topic, route);
    return queueOfHash(type === MessageType.LITE ? completed : orderedRoute(completed), group);
  }

  private async sendOne(message: OutgoingMessage, route: TopicRoute, context: CallContext): Promise<Entry> {
    const { brokerName, queueId } = this.queueFor(message, route, userOf(context)) as WritableQueue;
    const master = keyOf(message.topic, brokerName);
    this.failing.noteAttempt(master);
    let entry: Entry;
    try {
      entry = entryOf(message, await this.invoke(message, brokerName, queueId, context), brokerName);
    } catch (error) {
      entry = { status: this.failureOf(message, brokerName, error) };
    }
    if (isServerFault(entry.status)) this.failing.noteFailure(master);
    else this.failing.noteRecovery(master);
    return entry;
  }

  /** Keeps the code, by which clients decide whether to retry. */
  private failureOf({ topic, group }: OutgoingMessage, brokerName: string, error: unknown): WrittenStatus {
    const status = statusOf(error);
    if (group === undefined) return status;
    const problem = this.deps.keyRoutes.problemOf(topic, brokerName, 'proxy');
    // The client's retry then learns whether the group has left the route.
    if (problem === undefined) this.deps.routes.refresh(topic).catch(() => {});
    return problem === undefined ? status : { code: status.code, message: `${problem.text} (${problem.hint})` };
  }

  private invoke(
    message: OutgoingMessage,
    brokerName: string,
    queueId: number,
    context: CallContext,
  ): Promise<RemotingCommand> {
    const { brokers } = this.deps;
    const { deadlineMs, credentials, user } = context;
    const request = {
      code: RequestCode.SEND_MESSAGE_V2,
      header: headerOf(message, brokerName, queueId),
      body: message.body,
    };
    const mayRetry = (): boolean => (brokers.masterlessMs(brokerName) ?? 0) < LONGEST_MS;
    return brokers.invoke(brokerName, request, { deadlineMs, credentials, user, mayRetry });
  }
}

/** @param types those that the topic takes; undefined if the lookup has failed */
function checkTypes(topic: string, messages: readonly OutgoingMessage[], types: readonly number[] | undefined): void {
  if (types === undefined) return;
  const mismatched = messages.find(({ type }) => !types.includes(type));
  if (mismatched === undefined) return;
  const name = nameOf(mismatched.type);
  throw new StatusError(
    'MESSAGE_PROPERTY_CONFLICT_WITH_TYPE',
    `the topic ${topic} takes ${types.map(nameOf).join(', ')}, and this message is ${name}`,
    { hint: `mqadmin updateTopic -n <name servers> -c <cluster> -t ${shellWord(topic)} -a +message.type=${name}` },
  );
}

const nameOf = (type: number): string =>
  Object.entries(MessageType).find(([, value]) => value === type)?.[0] ?? String(type);

function headerOf(message: OutgoingMessage, brokerName: string, queueId: number): ExtFields {
  return Requests.SendMessageV2.header.encode({
    producerGroup: message.topic,
    topic: message.topic,
    defaultTopic: DEFAULT_TOPIC,
    defaultTopicQueueNums: 4,
    queueId,
    sysFlag: message.sysFlag,
    bornTimestamp: message.bornMs,
    flag: 0,
    properties: encodeProperties(message.properties),
    reconsumeTimes: 0,
    unitMode: false,
    batch: false,
    bname: brokerName,
  });
}

function entryOf(message: OutgoingMessage, response: RemotingCommand, brokerName: string): Entry {
  if (response.code !== ResponseCode.SUCCESS) {
    const status = statusOf(brokerError(response, `message ${message.id}`));
    return STORED.has(response.code) ? { status, messageId: message.id } : { status };
  }

  const {
    msgId,
    queueOffset,
    recallHandle,
    transactionId: id = message.id,
  } = Requests.SendMessageV2.response.header.of(response);
  const transactionId =
    message.type === MessageType.TRANSACTION
      ? writeTransactionId({ brokerName, id, queueOffset, commitLogOffset: offsetInMessageId(msgId) })
      : message.id;

  return { status: OK, messageId: message.id, offset: queueOffset, transactionId, recallHandle };
}
