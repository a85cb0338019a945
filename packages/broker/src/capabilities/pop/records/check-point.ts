import { readJson } from '@batonmq/remoting';

/** Identifies the checkpoint that an ack belongs to. */
export interface CheckpointId {
  /** The topic the messages were popped from; a retry topic for redeliveries. */
  readonly topic: string;
  readonly group: string;
  readonly queueId: number;
  readonly startOffset: number;
  /** ms since 1970 */
  readonly popTime: number;
  readonly brokerName: string;
}

/** The messages of one queue that one pop delivered. They are in flight until popTime + invisibleTime. */
export interface CheckPoint extends CheckpointId {
  /** ms */
  readonly invisibleTime: number;
  /** Queue offsets of the messages, ascending, none below startOffset; at most MAX_POINT_MESSAGES. */
  readonly offsets: readonly number[];
  /** How often the checkpoint was rewritten after a failed revive. */
  readonly rePutTimes: number;
  /** The messages were deferred, so redelivery does not count as a retry (news-5.5.md 7.1). */
  readonly suspend?: boolean | undefined;
  /** Who is charged for downloads and repeated attempts. Only with access control; Java ignores the field. */
  readonly user?: string | undefined;
}

/** The ack bitmap is a Java int. */
const MAX_POINT_MESSAGES = 32;

export const pointKey = ({ topic, group, queueId, startOffset, popTime, brokerName }: CheckpointId): string =>
  `${topic}@${group}@${queueId}@${startOffset}@${popTime}@${brokerName}`;

/** The time at which unacked messages are redelivered. */
export const reviveTime = (point: Pick<CheckPoint, 'popTime' | 'invisibleTime'>): number =>
  point.popTime + point.invisibleTime;

/**
 * Encodes in the Java broker's format, with fields sorted by name.
 * @source PopCheckPoint
 */
export function encodeCheckPoint(point: CheckPoint): Buffer {
  const { brokerName, group, topic, offsets, startOffset, rePutTimes } = point;
  const distances = offsets.map((offset) => offset - startOffset).join(',');
  const again = rePutTimes === 0 ? '' : `"rp":"${rePutTimes}",`;
  const suspend = point.suspend === true ? '"sp":true,' : '';
  const user = point.user === undefined ? '' : `,"u":${JSON.stringify(point.user)}`;
  return Buffer.from(
    `{"bm":0,"bn":${JSON.stringify(brokerName)},"c":${JSON.stringify(group)},"d":[${distances}],` +
      `"it":${point.invisibleTime},"n":${offsets.length},"pt":${point.popTime},"q":${point.queueId},` +
      `"reviveTime":${reviveTime(point)},"ro":0,` +
      `${again}"so":${startOffset},${suspend}"t":${JSON.stringify(topic)}${user}}`,
  );
}

/**
 * Decodes a checkpoint, including the older Java format, which has no offset deltas and contiguous messages.
 * @returns undefined if malformed
 */
export function decodeCheckPoint(body: Buffer): CheckPoint | undefined {
  const json = recordOf(body);
  const startOffset = nonNegativeInteger(json['so']);
  const count = nonNegativeInteger(json['n']);
  const id = pointIdOf(json, startOffset);
  if (id === undefined || count === undefined || count > MAX_POINT_MESSAGES) return undefined;
  const listed = Array.isArray(json['d']) ? json['d'].map(nonNegativeInteger) : [];
  const distances = listed.length > 0 ? listed.slice(0, count) : Array.from({ length: count }, (_, at) => at);
  const bits = nonNegativeInteger(json['bm']) ?? 0;
  const open = distances.filter((distance, at): distance is number => distance !== undefined && !hasBit(bits, at));
  return Object.assign(id, {
    invisibleTime: nonNegativeInteger(json['it']) ?? 0,
    offsets: open.map((distance) => id.startOffset + distance),
    rePutTimes: nonNegativeInteger(Number(json['rp'] ?? 0)) ?? 127,
    suspend: json['sp'] === true || undefined,
    user: typeof json['u'] === 'string' ? json['u'] : undefined,
  });
}

/** @returns undefined if a required field is missing */
export function pointIdOf(json: Record<string, unknown>, startOffset: number | undefined): CheckpointId | undefined {
  const topic = json['t'] ?? json['topic'];
  const group = json['c'] ?? json['consumerGroup'];
  const brokerName = json['bn'] ?? json['brokerName'] ?? '';
  const queueId = nonNegativeInteger(json['q'] ?? json['queueId'] ?? 0);
  const popTime = nonNegativeInteger(json['pt'] ?? json['popTime'] ?? 0);
  if (typeof topic !== 'string' || typeof group !== 'string' || typeof brokerName !== 'string') return undefined;
  if (queueId === undefined || popTime === undefined || startOffset === undefined) return undefined;
  return { topic, group, queueId, startOffset, popTime, brokerName };
}

/** Parses a JSON object; returns an empty object for any other body. */
export function recordOf(body: Buffer): Record<string, unknown> {
  try {
    const value = readJson(body);
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
  } catch {
    return {};
  }
}

export const nonNegativeInteger = (value: unknown): number | undefined =>
  Number.isSafeInteger(value) && (value as number) >= 0 ? (value as number) : undefined;

const hasBit = (bits: number, at: number): boolean => ((bits >>> at) & 1) === 1;
