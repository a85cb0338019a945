import { RemotingError, writeJson, type BodyCodec } from '@batonmq/remoting';
import { jsonOf } from '../bodies/codecs';
import { parsePopHandle } from './handle';
import type { RetryMark } from './retry-topic';

/** Acknowledges several messages of one pop checkpoint. Fields are as in `PopHandle`. */
export interface BatchAck {
  readonly group: string;
  /** The original topic; `retry` selects its retry topic. */
  readonly topic: string;
  readonly retry: RetryMark;
  readonly startOffset: number;
  readonly queueId: number;
  readonly reviveQueueId: number;
  readonly popTime: number;
  readonly invisibleTime: number;
  /** Queue offsets, ascending. */
  readonly offsets: readonly number[];
}

/** Decoded body of BATCH_ACK_MESSAGE. */
export interface BatchAckBody {
  readonly brokerName: string;
  readonly acks: readonly BatchAck[];
}

/** Maximum offset span of a checkpoint. A filter can make it much larger than the message count. */
const MAX_DISTANCE = 1 << 20;
/** Maximum messages per checkpoint; brokers deliver at most 32. */
const MAX_BITS = 1024;

/** Groups receipt handles into one ack per checkpoint. Invalid handles are skipped. */
export function batchAcksOf(topic: string, group: string, handles: readonly string[]): BatchAck[] {
  const acks = new Map<string, BatchAck & { readonly offsets: number[] }>();
  for (const text of handles) {
    const handle = parsePopHandle(text);
    if (handle?.queueOffset === undefined) continue;
    const { retry, queueId, startOffset, popTime, invisibleTime, reviveQueueId, queueOffset } = handle;
    const key = `${retry} ${queueId} ${startOffset} ${popTime}`;
    const known = acks.get(key);
    if (known !== undefined) {
      known.offsets.push(queueOffset);
    } else {
      acks.set(key, {
        group,
        topic,
        retry,
        startOffset,
        queueId,
        reviveQueueId,
        popTime,
        invisibleTime,
        offsets: [queueOffset],
      });
    }
  }
  for (const ack of acks.values()) ack.offsets.sort((a, b) => a - b);
  return [...acks.values()];
}

/**
 * Encodes the body of BATCH_ACK_MESSAGE. Offsets are a base64-encoded Java BitSet.
 * @source BatchAckMessageRequestBody, BatchAck
 */
export function encodeBatchAcks({ brokerName, acks }: BatchAckBody): Buffer {
  return writeJson({
    brokerName,
    acks: acks.map((ack) => ({
      c: ack.group,
      t: ack.topic,
      r: ack.retry,
      so: ack.startOffset,
      q: ack.queueId,
      rq: ack.reviveQueueId,
      pt: ack.popTime,
      it: ack.invisibleTime,
      b: bitSet(ack.offsets.map((offset) => offset - ack.startOffset)),
    })),
  });
}

/**
 * Decodes the body of BATCH_ACK_MESSAGE, skipping invalid entries.
 * @throws RemotingError BODY_MALFORMED if it is not JSON, or an entry lacks a number
 */
export function decodeBatchAcks(body: Buffer | undefined): BatchAckBody {
  const { brokerName, acks } = recordOf(jsonOf(body));
  return {
    brokerName: typeof brokerName === 'string' ? brokerName : '',
    acks: Array.isArray(acks) ? acks.flatMap(ackOf) : [],
  };
}

function ackOf(value: unknown): BatchAck[] {
  const json = recordOf(value);
  const text = (short: string, long: string): string | undefined => {
    const found = json[short] ?? json[long];
    return typeof found === 'string' ? found : undefined;
  };
  // Java reads a missing number as 0, and may then acknowledge other messages than the client means.
  const number = (short: string, long: string): number => {
    const found = Number(json[short] ?? json[long]);
    if (Number.isSafeInteger(found)) return found;
    throw new RemotingError('BODY_MALFORMED', `expected a whole number as ${short} (${long}) in each entry of acks`);
  };

  const group = text('c', 'consumerGroup');
  const topic = text('t', 'topic');
  const retry = text('r', 'retry');
  const bits = text('b', 'bitSet');
  if (group === undefined || topic === undefined || bits === undefined) return [];
  if (retry !== '0' && retry !== '1' && retry !== '2') return [];

  const startOffset = number('so', 'startOffset');
  const queueId = number('q', 'queueId');
  const reviveQueueId = number('rq', 'reviveQueueId');
  const popTime = number('pt', 'popTime');
  const invisibleTime = number('it', 'invisibleTime');
  if (Math.min(startOffset, queueId, reviveQueueId, popTime, invisibleTime) < 0) return [];

  return [
    {
      group,
      topic,
      retry,
      startOffset,
      queueId,
      reviveQueueId,
      popTime,
      invisibleTime,
      offsets: bitsOf(bits).map((bit) => startOffset + bit),
    },
  ];
}

const recordOf = (value: unknown): Record<string, unknown> =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};

function bitSet(bits: readonly number[]): string {
  const valid = bits.filter((bit) => bit >= 0 && bit < MAX_DISTANCE);
  const highest = valid.reduce((a, b) => Math.max(a, b), -1);
  const bytes = Buffer.alloc(((highest + 8) / 8) | 0);
  for (const bit of valid) bytes[bit >> 3] = (bytes[bit >> 3] as number) | (1 << (bit & 7));
  return bytes.toString('base64');
}

function bitsOf(text: string): number[] {
  const bits: number[] = [];
  const bytes = Buffer.from(text, 'base64').subarray(0, MAX_DISTANCE / 8);
  for (let at = 0; at < bytes.length && bits.length < MAX_BITS; at++) {
    for (let bit = 0; bit < 8; bit++) if (((bytes[at] as number) & (1 << bit)) !== 0) bits.push(at * 8 + bit);
  }
  return bits;
}

/** The body of BATCH_ACK_MESSAGE. */
export const batchAckBody: BodyCodec<BatchAckBody> = {
  maxMembers: 1000,
  of: ({ body }) => decodeBatchAcks(body),
  encode: encodeBatchAcks,
};
