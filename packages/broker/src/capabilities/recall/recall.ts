import type { MessageInput } from '@batonmq/broker-store';
import type { Checksums } from '@batonmq/host';
import type { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type Incoming, type Response } from '@batonmq/remoting';
import { numberOf, pair, propertyOf, RETRY_PREFIX, isPropertyValue } from '@batonmq/message';
import { bornHostOf } from '../../core/write/born-host';
import type { BrokerCore } from '../../core/core';
import { DELETE_BODY_CRC, deleteKey } from '../../core/records/timed-properties';
import { PERM_WRITE } from '../../core/topics/topic-config';

const VERSION = 'v1';
const RECALL_TAG = '_RECALL_TAG_';

/**
 * The contents of a recall handle.
 * @source RecallMessageHandle
 */
export interface RecallHandle {
  readonly topic: string;
  readonly brokerName: string;
  readonly dueMs: number;
  readonly uniqueKey: string;
  /** Tells apart messages that share a key and a due time. Java neither writes nor reads it. */
  readonly bodyCrc?: number | undefined;
}

/** base64url of `v1 topic broker time key [crc]`, padded as Java does. */
export function encodeRecallHandle(handle: RecallHandle): string {
  const { topic, brokerName, dueMs, uniqueKey, bodyCrc } = handle;
  const text = [VERSION, topic, brokerName, dueMs, uniqueKey, ...(bodyCrc === undefined ? [] : [bodyCrc])].join(' ');
  return Buffer.from(text, 'utf8').toString('base64').replaceAll('+', '-').replaceAll('/', '_');
}

/** @returns undefined if the handle is malformed */
export function decodeRecallHandle(text: string): RecallHandle | undefined {
  const [version, topic, brokerName, time, uniqueKey, crc = ''] = Buffer.from(text, 'base64url')
    .toString('utf8')
    .split(' ');
  if (version !== VERSION || !topic || !brokerName || !uniqueKey || !/^\d{1,15}$/.test(time ?? '')) return undefined;
  return {
    topic,
    brokerName,
    dueMs: Number(time),
    uniqueKey,
    bodyCrc: /^\d{1,10}$/.test(crc) ? Number(crc) : undefined,
  };
}

/** The handle for the send response; undefined if the message cannot be recalled. */
export function recallHandleOf(
  stored: MessageInput,
  brokerName: string,
  checksums: Pick<Checksums, 'crc32'>,
): string | undefined {
  const outMs = numberOf(stored.properties, 'TIMER_OUT_MS');
  const topic = propertyOf(stored.properties, 'REAL_TOPIC');
  const uniqueKey = propertyOf(stored.properties, 'UNIQ_KEY');
  if (outMs === undefined || topic === undefined || uniqueKey === undefined || topic.startsWith(RETRY_PREFIX)) {
    return undefined;
  }
  // As in the stored record.
  const bodyCrc = checksums.crc32(stored.body) & 0x7fffffff;
  // Add 1 ms: a time exactly on a slot boundary would map to the previous slot.
  return encodeRecallHandle({ topic, brokerName, dueMs: outMs + 1, uniqueKey, bodyCrc });
}

export interface RecallOptions {
  readonly brokerName: string;
  readonly regionId: string;
  readonly brokerPermission: number;
  readonly recallMessageEnable: boolean;
  readonly appendTopicForTimerDeleteKey: boolean;
  readonly allowRecallWhenBrokerNotWriteable: boolean;
  readonly timerMaxDelaySec: number;
}

/**
 * RECALL_MESSAGE (370): cancels a timer message by writing a delete marker to the same slot.
 * @source RecallMessageProcessor
 */
export class Recall {
  constructor(
    private readonly deps: Pick<BrokerCore, 'host' | 'role' | 'topics' | 'budgets' | 'internalProducer' | 'loadWaits'>,
    private readonly options: RecallOptions,
  ) {}

  readonly handle = (incoming: Incoming<typeof Requests.RecallMessage>) =>
    this.deps.loadWaits.writeThrough(incoming, () => this.recall(incoming));

  /** @throws NotCached before it has stored the marker */
  private recall({ header, request, peer, reply }: Incoming<typeof Requests.RecallMessage>): Promise<Response> {
    const { producerGroup, topic, recallHandle } = header;
    const handle = this.checked(topic, recallHandle);
    if (!isPropertyValue(handle.uniqueKey) || !isPropertyValue(producerGroup ?? '')) {
      throw new RequestRejected(
        ResponseCode.ILLEGAL_OPERATION,
        'recall failed, handle or group has the character 0x02 in it',
      );
    }

    const key = this.options.appendTopicForTimerDeleteKey ? deleteKey(topic, handle.uniqueKey) : handle.uniqueKey;
    const nowMs = this.deps.host.clock.wallMs();
    const marker = {
      topic,
      queueId: 0,
      flag: 0,
      sysFlag: 0,
      bornTimestamp: nowMs,
      bornHost: bornHostOf(request, peer),
      reconsumeTimes: 0,
      preparedTransactionOffset: 0,
      body: Buffer.from('0'),
      properties:
        pair('TAGS', RECALL_TAG) +
        pair('TIMER_DEL_UNIQKEY', key) +
        (handle.bodyCrc === undefined ? '' : pair(DELETE_BODY_CRC, String(handle.bodyCrc))) +
        pair('UNIQ_KEY', handle.uniqueKey) +
        pair('TIMER_DELIVER_MS', String(handle.dueMs)) +
        pair('BORN_TIMESTAMP', String(nowMs)) +
        (producerGroup === undefined || producerGroup === '' ? '' : pair('PGROUP', producerGroup)),
    };

    const payer = this.deps.budgets.payerOf(request);
    return this.deps.internalProducer.settle(marker, { by: 'TIMER_DELIVER_MS', payer }).then((response) => {
      // Unlike in RocketMQ, a flush or replication timeout is an error: a failover could still lose the marker.
      if (response.code !== ResponseCode.SUCCESS) {
        throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `recall failed, ${response.remark ?? 'execute error'}`);
      }
      return reply({ msgId: handle.uniqueKey, regionId: this.options.regionId });
    });
  }

  private checked(topic: string, text: string): RecallHandle {
    const { role, topics, host } = this.deps;
    const o = this.options;
    const reject = (code: number, what: string): never => {
      throw new RequestRejected(code, `recall failed, ${what}`);
    };
    if (!o.recallMessageEnable) {
      return reject(ResponseCode.NO_PERMISSION, 'operation is forbidden: set recallMessageEnable=true on the brokers');
    }
    if (role.current === 'slave') return reject(ResponseCode.SLAVE_NOT_AVAILABLE, 'broker service not available');
    if (!role.isMaster || ((o.brokerPermission & PERM_WRITE) === 0 && !o.allowRecallWhenBrokerNotWriteable)) {
      return reject(ResponseCode.SERVICE_NOT_AVAILABLE, 'broker service not available');
    }
    if (topics.get(topic) === undefined) return reject(ResponseCode.TOPIC_NOT_EXIST, `the topic[${topic}] not exist`);
    const handle = decodeRecallHandle(text);
    if (handle === undefined) return reject(ResponseCode.ILLEGAL_OPERATION, 'recall handle is invalid');
    if (handle.topic !== topic) return reject(ResponseCode.ILLEGAL_OPERATION, 'topic not match');
    if (handle.brokerName !== o.brokerName) {
      return reject(ResponseCode.ILLEGAL_OPERATION, 'broker service not available');
    }
    const leftMs = handle.dueMs - host.clock.wallMs();
    if (leftMs <= 0 || leftMs >= o.timerMaxDelaySec * 1000) {
      return reject(ResponseCode.ILLEGAL_OPERATION, 'timestamp invalid');
    }
    return handle;
  }
}
