import { readInt64, writeInt64 } from '@batonmq/message';

/**
 * A timer log node: one message, linked to the previous node of its slot (-1 for the first). The slot time is
 * `write time + delta`. Big-endian.
 *
 *     0        4              12         16               24          28        36         40               44
 *     | 52 i32 | previous i64 | bits i32 | write time i64 | delta i32 | phy i64 | size i32 | topic hash i32 | 0 i64
 *
 * @source TimerLog
 */
export const NODE_BYTES = 52;
/** End-of-file padding: i32 bytes left, i64 0, i32 blank magic. */
export const BLANK_NODE_BYTES = 16;
const BLANK_MAGIC = 0xcbd43194 | 0;

/** Bits of a node. */
export const NODE_BIT = { always: 1, roll: 2, remove: 4 } as const;
const KNOWN_BITS = 0xf;

/** A message in a slot. `phy` and `size` locate it in the commit log. */
export interface TimerNode {
  readonly bits: number;
  readonly slotMs: number;
  readonly phy: number;
  readonly size: number;
  /** `javaHash` of its `countedTopic`. */
  readonly topicHash: number;
}

/** Whether it is a delete marker for its slot. One that is rolled is treated like a message. */
export const isMarker = ({ bits }: TimerNode): boolean =>
  (bits & (NODE_BIT.remove | NODE_BIT.roll)) === NODE_BIT.remove;

/** What a node adds to the count of its slot. */
export const changeOf = ({ bits }: TimerNode): number => ((bits & NODE_BIT.remove) === 0 ? 1 : -1);

/** The largest prime below 2^32, so that every flipped bit changes a hash. */
const MODULUS = 4_294_967_291;

export const sumOf = (a: number, b: number): number => (a + b) % MODULUS;
export const differenceOf = (a: number, b: number): number => sumOf(a, MODULUS - b);

/** Nodes are hashed as a set, by `sumOf`. */
export const hashOf = ({ bits, slotMs, phy, size, topicHash }: TimerNode): number =>
  ((phy % MODULUS) * 8191 + (slotMs % MODULUS) * 127 + size * 31 + (topicHash >>> 0) * 7 + bits) % MODULUS;

export type NodeKind = 'node' | 'blank' | 'bad';

/** Decodes nodes without allocating. An instance is reused across nodes. */
export class NodeView implements TimerNode {
  previous = -1;
  bits = 0;
  /** Time of the slot, in milliseconds. */
  slotMs = 0;
  phy = 0;
  size = 0;
  topicHash = 0;

  /** The fields are valid only if the result is `node`. */
  read(bytes: Buffer, at: number, end: number): NodeKind {
    if (at + BLANK_NODE_BYTES > end) return 'bad';
    if (bytes.readInt32BE(at + 12) === BLANK_MAGIC) return 'blank';
    if (at + NODE_BYTES > end || bytes.readInt32BE(at) !== NODE_BYTES) return 'bad';
    this.bits = bytes.readInt32BE(at + 12);
    if ((this.bits | KNOWN_BITS) !== KNOWN_BITS) return 'bad';
    this.previous = readInt64(bytes, at + 4);
    this.slotMs = readInt64(bytes, at + 16) + bytes.readInt32BE(at + 24);
    this.phy = readInt64(bytes, at + 28);
    this.size = bytes.readInt32BE(at + 36);
    this.topicHash = bytes.readInt32BE(at + 40);
    // A write that failed halfway leaves zeros in the later fields.
    return this.size > 0 ? 'node' : 'bad';
  }
}

/** @param slotMs at most 2^31 - 1 ms after `writeMs` */
export function writeNode(
  target: Buffer,
  at: number,
  previous: number,
  bits: number,
  writeMs: number,
  slotMs: number,
  phy: number,
  size: number,
  topicHash: number,
): void {
  target.writeInt32BE(NODE_BYTES, at);
  writeInt64(target, previous, at + 4);
  target.writeInt32BE(bits, at + 12);
  writeInt64(target, writeMs, at + 16);
  target.writeInt32BE(slotMs - writeMs, at + 24);
  writeInt64(target, phy, at + 28);
  target.writeInt32BE(size, at + 36);
  target.writeInt32BE(topicHash, at + 40);
  writeInt64(target, 0, at + 44);
}

export function blankNode(bytesLeft: number): Buffer {
  const blank = Buffer.alloc(BLANK_NODE_BYTES);
  blank.writeInt32BE(bytesLeft, 0);
  blank.writeInt32BE(BLANK_MAGIC, 12);
  return blank;
}

/** Position of the last node in a full file of this size. @source TimerLog.getOffsetForLastUnit */
export function lastNodePosition(fileSize: number): number {
  return fileSize - ((fileSize - BLANK_NODE_BYTES) % NODE_BYTES) - BLANK_NODE_BYTES - NODE_BYTES;
}
