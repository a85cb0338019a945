import type { Checksums } from '@batonmq/host';
import { PropertyOffsets, javaHashOfBytes, takesQueueOffset, type RecordHeader } from '@batonmq/message';
import { messagesIn } from '../format/message-count';
import { isLmqTopic } from '../lmq/lmq-name';
import { keyPrefixHash } from '../read/query-by-key';
import { FRAME_HEADER_BYTES, sealFrame } from './frame';
import { lmqPlacesOf } from './lmq-places';
import type { Run } from './segment-index';

/** The unit of downloads and of the read cache. A larger record gets a block of its own. */
const BLOCK_BYTES = 1 << 20;
/** The event loop indexes the runs of a chunk in one step, and a record can be in thousands of LMQs. */
const MAX_LMQ_ENTRIES = 10_000;
const SPACE = 0x20;

interface OpenBlock {
  readonly topic: string;
  readonly queueId: number;
  /** Negative if the records are in no queue. */
  readonly queueOffset: number;
  readonly logOffset: number;
  readonly firstMs: number;
  readonly records: Buffer[];
  readonly keyHashes: Set<number>;
  lastMs: number;
  count: number;
  bytes: number;
  position: number;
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

/** The object of a chunk, and what the segment's index needs to know of it. */
export interface EncodedChunk {
  readonly bytes: Buffer;
  /** Identifies the content. */
  readonly fingerprint: number;
  /** In log order. */
  readonly runs: readonly { readonly topic: string; readonly queueId: number; readonly run: Omit<Run, 'chunk'> }[];
  readonly blocks: readonly {
    readonly topic: string;
    readonly position: number;
    readonly bytes: number;
    readonly keyHashes: Int32Array;
  }[];
}

/** Groups the records of one chunk by queue. The same records always give the same bytes. */
export class ChunkBuilder {
  /** The size of the records so far. */
  bytes = 0;
  private lmqEntries = 0;
  private readonly topics = new Map<string, TopicBlocks>();
  private readonly byHash = new Map<number, TopicBlocks>();
  private readonly blocks: OpenBlock[] = [];
  private readonly entries: Entry[] = [];
  private readonly properties = new PropertyOffsets();

  /**
   * @param deletions the commit log offset of each topic's last deletion
   * @param isIndexed whether a topic or LMQ gets runs
   */
  constructor(
    private readonly deletions: ReadonlyMap<string, number>,
    private readonly isIndexed: (name: string) => boolean,
  ) {}

  /** Depends only on the records, not on the deletions, so that a repeated upload ends the chunk at the same one. */
  get isFull(): boolean {
    return this.lmqEntries >= MAX_LMQ_ENTRIES;
  }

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

  finish(checksums: Checksums, path: string): EncodedChunk {
    const object = Buffer.allocUnsafeSlow(this.bytes + FRAME_HEADER_BYTES * this.blocks.length);
    let at = 0;
    let fingerprint = 0;
    const blocks = this.blocks.map((block) => {
      const { topic, bytes, records, keyHashes } = block;
      const position = at;
      block.position = position;
      at += FRAME_HEADER_BYTES;
      for (const record of records) {
        object.set(record, at);
        at += record.length;
      }
      fingerprint += sealFrame(checksums, path, object, position, bytes);
      return { topic, position, bytes, keyHashes: Int32Array.from(keyHashes) };
    });
    return { bytes: object, fingerprint, runs: this.entries.map(runOf), blocks };
  }

  /**
   * Usually allocates no string for a known topic. Clients can choose names with equal hashes, so `byHash` has no
   * chains.
   */
  private topicOf(window: Buffer, { topicStart, topicEnd }: RecordHeader): TopicBlocks {
    const hash = javaHashOfBytes(window, topicStart, topicEnd);
    const cached = this.byHash.get(hash & 0xffff);
    if (cached !== undefined && hasBytes(window, topicStart, topicEnd, cached.bytes)) return cached;
    const bytes = window.subarray(topicStart, topicEnd);
    const name = bytes.toString('utf8');
    const known = this.topics.get(name);
    if (known !== undefined) return known;
    const keyHash = keyPrefixHash(name, 'key');
    const tagHash = keyPrefixHash(name, 'tag');
    const topic = { name, bytes, keyHash, tagHash, deletedAt: this.deletions.get(name) ?? 0, open: new Map() };
    this.topics.set(name, topic);
    this.byHash.set(hash & 0xffff, topic);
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
      keyHashes: new Set(),
      lastMs: firstMs,
      count: 0,
      bytes: FRAME_HEADER_BYTES,
      position: 0,
    };

    topic.open.set(queueId, block);
    this.blocks.push(block);
    if (isLmqTopic(topic.name)) this.lmqEntries++;
    if (isQueued && this.isIndexed(topic.name)) this.entries.push({ block });
    return block;
  }

  /** The keys that the store's index has: UNIQ_KEY, each of KEYS, and TAGS. */
  private addKeys(window: Buffer, topic: TopicBlocks, block: OpenBlock): void {
    const { uniqueKeyStart, uniqueKeyEnd, keysStart, keysEnd, tagsStart, tagsEnd } = this.properties;
    const { keyHashes } = block;
    if (uniqueKeyStart > 0) keyHashes.add(javaHashOfBytes(window, uniqueKeyStart, uniqueKeyEnd, topic.keyHash));
    for (let start = keysStart; start > 0 && start < keysEnd;) {
      let end = start;
      while (end < keysEnd && window[end] !== SPACE) end++;
      if (end > start) keyHashes.add(javaHashOfBytes(window, start, end, topic.keyHash));
      start = end + 1;
    }
    if (tagsStart > 0) keyHashes.add(javaHashOfBytes(window, tagsStart, tagsEnd, topic.tagHash));
  }

  private addLmqEntries(window: Buffer, header: RecordHeader, block: OpenBlock): void {
    const { physicalOffset: logOffset, storeTimestamp: storeMs } = header;
    for (const [lmq, queueOffset] of lmqPlacesOf(window, this.properties)) {
      if (!this.isIndexed(lmq)) continue;
      this.lmqEntries++;
      this.entries.push({ block, lmq, queueOffset, logOffset, storeMs });
    }
  }
}

function runOf(entry: Entry): EncodedChunk['runs'][number] {
  const { topic, queueId, queueOffset, count, logOffset, firstMs, lastMs, position, bytes } = entry.block;
  const run = { queueOffset, count, logOffset, firstMs, lastMs, position, bytes };
  if (entry.lmq === undefined) return { topic, queueId, run };
  const { storeMs } = entry;
  const message = { queueOffset: entry.queueOffset, logOffset: entry.logOffset, firstMs: storeMs, lastMs: storeMs };
  return { topic: entry.lmq, queueId: 0, run: { ...run, ...message, count: 1 } };
}

function hasBytes(window: Buffer, start: number, end: number, expected: Buffer): boolean {
  if (expected.length !== end - start) return false;
  for (let at = 0; at < expected.length; at++) if (expected[at] !== window[start + at]) return false;
  return true;
}
