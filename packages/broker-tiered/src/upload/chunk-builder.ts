import type { BrokerCore } from '@batonmq/broker/internals';
import { isLmqTopic, keyPrefixHash, messagesIn } from '@batonmq/broker-store/internals';
import type { Checksums } from '@batonmq/host';
import type { RecordHeader } from '@batonmq/message';
import { PropertyOffsets, javaHashOfBytes, takesQueueOffset } from '@batonmq/message/internals';
import { FRAME_HEADER_BYTES, sealFrame } from '../format/frame';
import type { IndexBuilder } from './index-builder';

/** The unit of downloads and of the read cache. A larger record gets a block of its own. */
const BLOCK_BYTES = 1 << 20;
const SPACE = 0x20;

interface OpenBlock {
  readonly topic: string;
  readonly queueId: number;
  /** Negative if the records are in no queue. */
  readonly queueOffset: number;
  readonly logOffset: number;
  readonly firstMs: number;
  readonly records: Buffer[];
  readonly keyHashes: number[];
  lastMs: number;
  count: number;
  bytes: number;
  position: number;
  /** Most messages of a queue repeat a few tags. */
  lastTagHash: number | undefined;
}

interface TopicBlocks {
  readonly name: string;
  readonly bytes: Buffer;
  readonly keyHash: number;
  readonly tagHash: number;
  /** Commit log offset of its last deletion. Offsets can continue across it, but a block must not. */
  readonly deletedAt: number;
  /** By queue id. */
  readonly open: Map<number, OpenBlock>;
}

/** A message's place in a queue, in log order. For a topic's own queues, only the first of each block. */
type Entry = { readonly block: OpenBlock } & (
  | { readonly lmq?: undefined }
  | { readonly lmq: string; readonly queueOffset: number; readonly logOffset: number; readonly storeMs: number }
);

/** Groups the records of one chunk by queue. The same records always give the same bytes. */
export class ChunkBuilder {
  /** The size of the records so far. */
  bytes = 0;
  private readonly topics = new Map<number, TopicBlocks[]>();
  private readonly blocks: OpenBlock[] = [];
  private readonly entries: Entry[] = [];
  private readonly properties = new PropertyOffsets();

  /** @param start the commit log offset of its first record */
  constructor(
    private readonly topicTable: Pick<BrokerCore['topics'], 'deletedAt'>,
    private readonly start: number,
  ) {}

  /** @param window contains the record that `header` describes, at `at`; must not change until `finish` */
  add(window: Buffer, at: number, header: RecordHeader): void {
    const topic = this.topicOf(window, header);
    const block = this.blockFor(topic, header);
    block.records.push(window.subarray(at, at + header.size));
    block.bytes += header.size;
    block.count += messagesIn(window, header);
    block.lastMs = header.storeTimestamp;
    this.bytes += header.size;
    this.properties.scan(window, header.propertiesStart, header.propertiesEnd);
    this.addKeys(window, topic, block);
    if (block.queueOffset >= 0) this.addLmqEntries(window, header, block);
  }

  /**
   * Encodes the chunk and adds its runs and keys to the index.
   * @returns the object, and a number that identifies its content
   */
  finish(checksums: Checksums, path: string, index: IndexBuilder): { object: Buffer; fingerprint: number } {
    const object = Buffer.allocUnsafeSlow(this.bytes + FRAME_HEADER_BYTES * this.blocks.length);
    const chunk = index.addChunk(this.start, object.length);
    let [at, fingerprint] = [0, 0];
    for (const block of this.blocks) {
      block.position = at;
      at += FRAME_HEADER_BYTES;
      for (const record of block.records) {
        object.set(record, at);
        at += record.length;
      }
      fingerprint += sealFrame(checksums, path, object, block.position, block.bytes);
      index.addKeys(block.topic, block.keyHashes, { chunk, position: block.position, bytes: block.bytes });
    }
    for (const entry of this.entries) {
      const { topic, queueId, queueOffset, count, logOffset, firstMs, lastMs, position, bytes } = entry.block;
      const run = { queueOffset, count, logOffset, firstMs, lastMs, chunk, position, bytes };
      if (entry.lmq === undefined) index.addRun(topic, queueId, run);
      else {
        const { lmq, queueOffset, logOffset, storeMs } = entry;
        index.addRun(lmq, 0, { ...run, queueOffset, count: 1, logOffset, firstMs: storeMs, lastMs: storeMs });
      }
    }
    return { object, fingerprint };
  }

  /** Allocates no string for a topic that the chunk already has. */
  private topicOf(window: Buffer, { topicStart, topicEnd }: RecordHeader): TopicBlocks {
    const hash = javaHashOfBytes(window, topicStart, topicEnd);
    const candidates = this.topics.get(hash) ?? [];
    for (const topic of candidates) if (hasBytes(window, topicStart, topicEnd, topic.bytes)) return topic;
    const bytes = window.subarray(topicStart, topicEnd);
    const name = bytes.toString('utf8');
    const [keyHash, tagHash] = [keyPrefixHash(name, 'key'), keyPrefixHash(name, 'tag')];
    const topic = { name, bytes, keyHash, tagHash, deletedAt: this.topicTable.deletedAt(name) ?? 0, open: new Map() };
    this.topics.set(hash, [...candidates, topic]);
    return topic;
  }

  private blockFor(topic: TopicBlocks, header: RecordHeader): OpenBlock {
    const isQueued = takesQueueOffset(header.sysFlag) && header.queueId >= 0 && header.queueOffset >= 0;
    const [queueId, queueOffset] = isQueued ? [header.queueId, header.queueOffset] : [-1, -1];
    const last = topic.open.get(queueId);
    const continues = last !== undefined && (!isQueued || last.queueOffset + last.count === queueOffset);
    const isRecreated = continues && last.logOffset < topic.deletedAt && topic.deletedAt <= header.physicalOffset;
    // Readers of an LMQ expect one run per record.
    if (continues && !isRecreated && last.bytes + header.size <= BLOCK_BYTES && !isLmqTopic(topic.name)) return last;
    const { physicalOffset: logOffset, storeTimestamp: firstMs } = header;
    const block: OpenBlock = {
      topic: topic.name,
      queueId,
      queueOffset,
      logOffset,
      firstMs,
      records: [],
      keyHashes: [],
      lastMs: firstMs,
      count: 0,
      bytes: FRAME_HEADER_BYTES,
      position: 0,
      lastTagHash: undefined,
    };
    topic.open.set(queueId, block);
    this.blocks.push(block);
    if (isQueued) this.entries.push({ block });
    return block;
  }

  /** The keys that the store's index has: UNIQ_KEY, each of KEYS, and TAGS. */
  private addKeys(window: Buffer, topic: TopicBlocks, block: OpenBlock): void {
    const { uniqueKeyStart, uniqueKeyEnd, keysStart, keysEnd, tagsStart, tagsEnd } = this.properties;
    const { keyHashes } = block;
    if (uniqueKeyStart > 0) keyHashes.push(javaHashOfBytes(window, uniqueKeyStart, uniqueKeyEnd, topic.keyHash));
    for (let start = keysStart; start > 0 && start < keysEnd;) {
      let end = start;
      while (end < keysEnd && window[end] !== SPACE) end++;
      if (end > start) keyHashes.push(javaHashOfBytes(window, start, end, topic.keyHash));
      start = end + 1;
    }
    if (tagsStart === 0) return;
    const tagHash = javaHashOfBytes(window, tagsStart, tagsEnd, topic.tagHash);
    if (tagHash !== block.lastTagHash) keyHashes.push((block.lastTagHash = tagHash));
  }

  /** Ignores malformed lists, as dispatch does. */
  private addLmqEntries(window: Buffer, header: RecordHeader, block: OpenBlock): void {
    const { lmqNamesStart, lmqNamesEnd, lmqOffsetsStart, lmqOffsetsEnd } = this.properties;
    if (lmqNamesStart === 0 || lmqOffsetsStart === 0) return;
    const names = window.toString('utf8', lmqNamesStart, lmqNamesEnd).split(',');
    const offsets = window.toString('latin1', lmqOffsetsStart, lmqOffsetsEnd).split(',');
    if (names.length !== offsets.length) return;
    const { physicalOffset: logOffset, storeTimestamp: storeMs } = header;
    for (const [at, lmq] of names.entries()) {
      const offset = offsets[at] as string;
      if (isLmqTopic(lmq) && /^\d{1,15}$/.test(offset))
        this.entries.push({ block, lmq, queueOffset: Number(offset), logOffset, storeMs });
    }
  }
}

function hasBytes(window: Buffer, start: number, end: number, expected: Buffer): boolean {
  if (expected.length !== end - start) return false;
  for (let at = 0; at < expected.length; at++) if (expected[at] !== window[start + at]) return false;
  return true;
}
