import type { MessageInput } from '@batonmq/broker-store';
import { yieldToEventLoop } from '@batonmq/host/internals';
import type { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type Incoming, type RemotingCommand, type Response } from '@batonmq/remoting';
import type { Payer } from '@batonmq/remoting/internals';
import { decodeMessage, DLQ_PREFIX, propertyOf, RETRY_PREFIX, type StoredMessage } from '@batonmq/message';
import type { BrokerCore } from '../../core/core';
import type { Charges } from '../../core/limits/table-limits';
import { ensureTopic } from '../../core/topics/create-topic';
import { findFailedMessages } from './failed-messages';
import { popRedriveOf } from '../../core/write/pop-redrive';
import { failedCopyOf, writableRetryTopic } from './retries';

type Header = ReturnType<typeof Requests.ConsumerSendMsgBack.header.decode>;

/** The first retry uses delay level 3 (10 s); each further retry adds one level. */
const FIRST_DELAY_LEVEL = 3;
/** The memory of a waiting copy besides its content. */
const COPY_BYTES = 512;
/** An inner batch can have 32,767 messages. */
const COPIES_PER_TICK = 512;

/**
 * CONSUMER_SEND_MSG_BACK (36): copies a failed message to the retry topic or the dead-letter queue. Unlike in RocketMQ,
 * the response waits for the disk and replicas like a send, because the consumer skips the original on success.
 * @source AbstractSendMessageProcessor.consumerSendMsgBack
 */
export class SendBack {
  constructor(
    private readonly deps: Pick<
      BrokerCore,
      | 'host'
      | 'queues'
      | 'loadWaits'
      | 'config'
      | 'store'
      | 'role'
      | 'topics'
      | 'groups'
      | 'internalProducer'
      | 'traffic'
      | 'budgets'
      | 'limits'
      | 'popRedrive'
      | 'symptoms'
    >,
  ) {}

  readonly handle = (incoming: Incoming<typeof Requests.ConsumerSendMsgBack>) =>
    this.deps.loadWaits.writeThrough(incoming, () => this.sendBack(incoming));

  private sendBack({ header, request }: Incoming<typeof Requests.ConsumerSendMsgBack>): Promise<Response> {
    this.requireMaster();
    if (header.popTopic !== undefined) return this.redrive(header, header.popTopic, request);
    const { budgets, limits } = this.deps;
    const payer = budgets.payerOf(request);
    const charges = limits.of(request);
    const { failed, max } = this.find(header, request, charges);
    const copiedBytes = failed.reduce((sum, { length }) => sum + length, 0);
    const bytes = copiedBytes + COPY_BYTES * failed.length;
    budgets.copied(request, copiedBytes);
    const put = async (original: StoredMessage) =>
      this.put(this.copy(original, header, max, charges), header.group, payer);
    return budgets.holding(request, () => this.inParts(failed, put), bytes);
  }

  private redrive(header: Header, topic: string, request: RemotingCommand): Promise<Response> {
    const { budgets, limits } = this.deps;
    const popRedrive = popRedriveOf(this.deps);
    const { group } = header;
    const [record] = findFailedMessages(this.deps, header, request) as [Buffer];
    const copy = popRedrive(decodeMessage(record), { topic, group }, limits.of(request));
    budgets.copied(request, record.length);
    return budgets.holding(request, () => this.deps.internalProducer.put(copy), record.length + COPY_BYTES);
  }

  private requireMaster(): void {
    if (!this.deps.role.isMaster) {
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'no master available along with this broker');
    }
  }

  /** Ends with the first part that fails. */
  private async inParts(
    records: readonly Buffer[],
    put: (original: StoredMessage) => Promise<Response>,
  ): Promise<Response> {
    for (let at = 0; at < records.length; at += COPIES_PER_TICK) {
      if (at > 0) await yieldToEventLoop(this.deps.host.timers);
      this.requireMaster();
      const responses = await Promise.all(
        records.slice(at, at + COPIES_PER_TICK).map((record) => put(decodeMessage(record))),
      );
      const failure = responses.find(({ code }) => code !== ResponseCode.SUCCESS);
      if (failure !== undefined) return failure;
    }
    return { code: ResponseCode.SUCCESS };
  }

  private async put(message: MessageInput, group: string, payer: Payer): Promise<Response> {
    const { code, remark } = await this.deps.internalProducer.put(message, { by: 'DELAY', payer });
    if (code !== ResponseCode.SUCCESS) return { code: ResponseCode.SYSTEM_ERROR, remark: remark ?? '' };
    this.count(message, group);
    return { code };
  }

  private count({ topic, properties, body, reconsumeTimes }: MessageInput, group: string): void {
    const { sentBack, deadLettered } = this.deps.traffic;
    const original = propertyOf(properties, 'RETRY_TOPIC') ?? '';
    const isDead = topic.startsWith(DLQ_PREFIX);
    (isDead ? deadLettered : sentBack).add(original, group, 1, body.length);
    if (!isDead) this.deps.symptoms.redeliveries.add(original, group, reconsumeTimes);
  }

  /** @returns the records to copy, none if the group has retries disabled, and their retry limit */
  private find(header: Header, request: RemotingCommand, charges: Charges): { failed: Buffer[]; max: number } {
    const { topics, groups } = this.deps;
    const group = groups.find(header.group, charges);
    if (group === undefined) {
      throw new RequestRejected(
        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
        `subscription group not exist, ${header.group}`,
      );
    }
    if (header.delayLevel >= 0) {
      if (group.retryQueueNums <= 0) return { failed: [], max: 0 };
      writableRetryTopic(topics, header.group, group.retryQueueNums, charges);
    }
    const max = header.maxReconsumeTimes ?? group.retryMaxTimes;
    return { failed: findFailedMessages(this.deps, header, request), max };
  }

  private copy(original: StoredMessage, header: Header, max: number, charges: Charges): MessageInput {
    const dead = original.reconsumeTimes >= max || header.delayLevel < 0;
    const topic = ensureTopic(this.deps.topics, (dead ? DLQ_PREFIX : RETRY_PREFIX) + header.group, 1, charges);
    const level = header.delayLevel === 0 ? FIRST_DELAY_LEVEL + original.reconsumeTimes : header.delayLevel;
    return failedCopyOf(original, topic.topicName, dead ? undefined : level);
  }
}
