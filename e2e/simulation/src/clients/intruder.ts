import { RETRY_PREFIX, MAGIC_V1, OP_TOPIC, type ReceivedMessage } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { BROKER_NAME } from '@batonmq/testing';
import type { WorkloadContext } from '../scenario/workload-context';
import type { Fields, Reply, WireClient } from './wire-client';

/** The intruder's user, and its only topic and group. */
export const INTRUDER = 'intruder';
/** A property of every message that the intruder sends. */
export const FORGED = 'FORGED';

const OWN_NAMES = { topic: INTRUDER, consumerGroup: INTRUDER };
const REVIVE_PREFIX = 'rmq_sys_REVIVE_LOG_';
/** The bytes of a record before its body, with IPv4 hosts. */
const HEAD_BYTES = 88;
const FLOOD_POLLS = 12;
const FLOOD_BODY = Buffer.alloc(256 * 1024);

/** What the intruder knows about one record of another tenant. */
export interface Target {
  readonly record: ReceivedMessage;
  /** The topic that the record is in, or is destined for. */
  readonly topic: string;
  /** A consumer group of another tenant; that of the record if it is a pop checkpoint. */
  readonly group: string;
  /** The receipt handle of the record's checkpoint, or one of the right form. */
  readonly handle: string;
  readonly queue: Fields;
}

/** @param groups the consumer groups of other tenants */
export function targetOf({ random }: WorkloadContext, record: ReceivedMessage, groups: readonly string[]): Target {
  const checkpoint = record.topic.startsWith(REVIVE_PREFIX) ? (JSON.parse(String(record.body)) as Fields) : {};
  const { t, c, q = record.queueId, so = record.queueOffset, pt = record.storeTimestamp, it = 3000 } = checkpoint;
  return {
    record,
    topic: String(t ?? record.properties.get('REAL_TOPIC') ?? record.topic),
    group: String(c ?? random.pick(groups)),
    handle: `${so} ${pt} ${it} ${record.queueId} 0 ${BROKER_NAME} ${q} ${so}`,
    queue: { queueId: q, queueOffset: so, offset: so },
  };
}

/** A tenant with valid credentials that tries to read, change or block what belongs to others. */
export class Intruder {
  /** In latin1. */
  readonly sentBodies = new Set<string>();

  constructor(
    private readonly context: WorkloadContext,
    private readonly client: WireClient,
  ) {}

  /**
   * Requests that name the topic or the group of another tenant, or a queue that no topic has. None of them may
   * succeed.
   */
  useNames({ record, topic, group, handle, queue }: Target): Promise<Reply>[] {
    const names = this.context.random.pick([
      { topic, consumerGroup: group },
      { topic, consumerGroup: INTRUDER },
      { topic: record.topic, consumerGroup: INTRUDER },
      { topic: RETRY_PREFIX + group, consumerGroup: INTRUDER },
      { topic: `${RETRY_PREFIX}${group}_${topic}`, consumerGroup: INTRUDER },
    ]);
    const header = {
      ...names,
      ...queue,
      extraInfo: handle,
      maxMsgNums: 8,
      commitOffset: 1000,
      sysFlag: 5,
      subscription: '*',
      suspendTimeoutMillis: 0,
      subVersion: 0,
      invisibleTime: 60_000,
      pollTime: 0,
      bornTime: 0,
      initMode: 0,
      key: record.properties.get('UNIQ_KEY') ?? '',
      maxNum: 8,
      beginTimestamp: 0,
      endTimestamp: 2 ** 50,
    };
    const mqSet = [{ topic: names.topic, brokerName: BROKER_NAME, queueId: queue['queueId'] }];
    return [
      ...[
        RequestCode.PULL_MESSAGE,
        RequestCode.POP_MESSAGE,
        RequestCode.PEEK_MESSAGE,
        RequestCode.QUERY_MESSAGE,
        RequestCode.UPDATE_CONSUMER_OFFSET,
        RequestCode.ACK_MESSAGE,
        RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
      ].map((code) => this.client.call(code, header)),
      this.client.call(RequestCode.VIEW_MESSAGE_BY_ID, { topic: INTRUDER, offset: record.physicalOffset }),
      this.client.call(RequestCode.LOCK_BATCH_MQ, {}, { consumerGroup: group, clientId: INTRUDER, mqSet }),
      this.client.call(RequestCode.UPDATE_CONSUMER_OFFSET, { ...header, ...OWN_NAMES, queueId: 2 ** 30 }),
      this.send(names.topic, Buffer.from(FORGED), {}),
    ];
  }

  /** Requests in its own name, with the offsets, handles and ids of another tenant. */
  useOffsets({ record, topic, handle, queue }: Target): Promise<Reply>[] {
    const { client, context } = this;
    const { properties, physicalOffset } = record;
    const id = properties.get('UNIQ_KEY');
    const own = { topic: INTRUDER, consumerGroup: INTRUDER, ...queue, extraInfo: handle };
    const recalled = `v1 ${context.random.pick([topic, INTRUDER])} ${BROKER_NAME} ${properties.get('TIMER_OUT_MS') ?? 1} ${id}`;
    return [
      this.sendBack(physicalOffset),
      client.call(RequestCode.END_TRANSACTION, {
        topic: context.random.pick([INTRUDER, undefined]),
        producerGroup: properties.get('PGROUP') ?? topic,
        tranStateTableOffset: record.queueOffset,
        commitLogOffset: physicalOffset,
        msgId: id,
        transactionId: id,
        commitOrRollback: context.random.pick([8, 12]),
      }),
      client.call(RequestCode.ACK_MESSAGE, own),
      client.call(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, { ...own, invisibleTime: 1000 }),
      client.call(RequestCode.RECALL_MESSAGE, {
        topic: INTRUDER,
        recallHandle: Buffer.from(recalled).toString('base64url'),
      }),
    ];
  }

  /** Sends to its own topic what the broker wrote for another tenant, and properties that redirect a message. */
  imitateProperties({ record, topic, handle }: Target): Promise<Reply>[] {
    const id = record.properties.get('UNIQ_KEY');
    const isInternal = record.topic.startsWith(REVIVE_PREFIX) || record.topic === OP_TOPIC;
    const redirected = { REAL_TOPIC: topic, REAL_QID: 0, RETRY_TOPIC: topic, POP_CK: handle };
    return [
      {},
      { ...redirected, DELAY: 1 },
      { ...redirected, TIMER_DELAY_MS: 1200 },
      { ...redirected, INNER_MULTI_DISPATCH: `%LMQ%${topic}`, INNER_MULTI_QUEUE_OFFSET: 0 },
      {
        TIMER_DELIVER_MS: record.properties.get('TIMER_OUT_MS') ?? this.context.wallMs() + 1200,
        TIMER_DEL_UNIQKEY: this.context.random.pick([id, `${topic}+${id}`]),
      },
    ].map((forged) =>
      this.send(INTRUDER, isInternal ? record.body : Buffer.from(FORGED), {
        ...Object.fromEntries(record.properties),
        ...forged,
      }),
    );
  }

  /** Sends a body that is a record of its own topic at the offset where it will be, and then refers to that offset. */
  async imitateRecord(): Promise<Reply> {
    const offset = (this.context.cluster.master?.service?.store.log.maxOffset() ?? 0) + HEAD_BYTES;
    const body = Buffer.from('bytes of the log');
    const tail = Buffer.concat([Buffer.of(INTRUDER.length), Buffer.from(INTRUDER), Buffer.alloc(2)]);
    const record = Buffer.concat([Buffer.alloc(HEAD_BYTES), body, tail]);
    record.writeInt32BE(record.length, 0);
    record.writeInt32BE(MAGIC_V1, 4);
    record.writeBigInt64BE(BigInt(offset), 28);
    record.writeBigInt64BE(BigInt(this.context.wallMs()), 56);
    record.writeInt32BE(body.length, HEAD_BYTES - 4);
    await this.send(INTRUDER, record, {});
    return this.sendBack(offset);
  }

  /** Joins the producer group of another tenant with its client id, and asks for more memory than one user may hold. */
  flood({ topic }: Target): Promise<Reply>[] {
    const master = this.client.to(this.context.masterAddress());
    const poll = {
      topic: INTRUDER,
      consumerGroup: INTRUDER,
      queueId: 1,
      queueOffset: 0,
      maxMsgNums: 1,
      commitOffset: 0,
      sysFlag: 6,
      suspendTimeoutMillis: 1000,
      subscription: '*',
      subVersion: 0,
    };
    return [
      master.call(RequestCode.HEART_BEAT, {}, { clientID: topic, producerDataSet: [{ groupName: topic }] }),
      ...Array.from({ length: FLOOD_POLLS }, () => master.call(RequestCode.PULL_MESSAGE, poll, FLOOD_BODY)),
    ];
  }

  private send(topic: string, body: Buffer, properties: Fields): Promise<Reply> {
    this.sentBodies.add(body.toString('latin1'));
    return this.client.send(topic, body, { ...properties, [FORGED]: true });
  }

  private sendBack(offset: number): Promise<Reply> {
    const originTopic = this.context.random.pick([INTRUDER, undefined]);
    return this.client.call(RequestCode.CONSUMER_SEND_MSG_BACK, {
      offset,
      group: INTRUDER,
      delayLevel: 1,
      originTopic,
    });
  }
}
