import type { Checksums } from '@batonmq/host';
import type { Steps } from '@batonmq/host/internals';
import type { SegmentQueue, Extent } from './segment';
import { encodeFrame } from './frame';
import {
  KEY_ENTRY_BYTES,
  Paging,
  encodeRunPage,
  endOf,
  queueName,
  type BlockLocation,
  type IndexHeader,
  type Run,
  type RunPage,
} from './segment-index';
import type { EncodedChunk } from './chunk-builder';

/** A segment ends early once its index has this many entries, which bounds the memory of an upload. */
const MAX_RUNS = 50_000;
const MAX_KEYS = 500_000;
/** Pages are about 64 KiB. */
const RUNS_PER_PAGE = 1000;
const KEYS_PER_PAGE = 4096;
const KEYS_PER_STEP = 50_000;

/** Collects the runs and keys of one segment. */
export class IndexBuilder {
  private readonly chunkStarts: number[] = [];
  private readonly chunkBytes: number[] = [];
  /** By topic and queue id. */
  private readonly runs = new Map<string, Map<number, Run[]>>();
  private readonly keys: { readonly hashes: Int32Array; readonly block: BlockLocation }[] = [];
  private runCount = 0;
  private keyCount = 0;

  constructor(
    private readonly topics: { deletedAt(topic: string): number | undefined; isClosed(topic: string): boolean },
    private readonly catalog: { queue(topic: string, queueId: number): SegmentQueue | undefined },
  ) {}

  get chunks(): number {
    return this.chunkStarts.length;
  }

  /** The share of the allowed entries that the index has. */
  get load(): number {
    return Math.max(this.runCount / MAX_RUNS, this.keyCount / MAX_KEYS);
  }

  get isFull(): boolean {
    return this.load >= 1;
  }

  /** Call in log order. @param start the commit log offset of the chunk's first record */
  addChunk(start: number, { bytes: object, runs, blocks }: EncodedChunk): void {
    const chunk = this.chunkStarts.push(start) - 1;
    this.chunkBytes.push(object.length);
    for (const { topic, queueId, run } of runs) this.addRun(topic, queueId, { ...run, chunk });
    for (const { topic, position, bytes, keyHashes: hashes } of blocks) {
      if (hashes.length === 0 || this.topics.isClosed(topic)) continue;
      this.keys.push({ hashes, block: { chunk, position, bytes } });
      this.keyCount += hashes.length;
    }
  }

  private addRun(topic: string, queueId: number, run: Run): void {
    if (run.logOffset < (this.topics.deletedAt(topic) ?? 0)) return;
    const queues = this.runs.get(topic) ?? new Map<number, Run[]>();
    this.runs.set(topic, queues);
    const runs = queues.get(queueId);
    // Offset 0 means that the queue was deleted and created again.
    if (runs === undefined || run.queueOffset === 0) {
      queues.set(queueId, [{ ...run, trail: this.catalog.queue(topic, queueId)?.trail }]);
    }
    // A Java master can assign an offset twice (`shared-queue-offset`). As in the local queue, the first record counts.
    else if (endOf(run) > endOf(runs.at(-1) as Run)) {
      runs.push(run);
    }
    this.runCount++;
  }

  /** What the segment has of each queue, by topic. */
  *queues(): Generator<[topic: string, queues: [queueId: number, SegmentQueue][]]> {
    for (const [topic, queues] of this.runs) {
      yield [topic, [...queues].map(([queueId, runs]) => [queueId, summaryOf(runs[0] as Run, runs.at(-1) as Run)])];
    }
  }

  /** Encodes the index object. */
  *encode(checksums: Checksums, path: string): Steps<{ object: Buffer; header: Extent }> {
    const frames: Buffer[] = [];
    let position = 0;
    const add = (payload: Buffer): Extent => {
      const frame = encodeFrame(checksums, path, position, payload);
      frames.push(frame);
      position += frame.length;
      return [position - frame.length, frame.length];
    };
    const runPages: Extent[] = [];
    const keyPages: Extent[] = [];
    const { pages, largeQueues } = yield* this.runPages(path);
    for (const page of pages) {
      runPages.push(add(Buffer.from(encodeRunPage(page))));
      yield;
    }
    for (const page of yield* this.keyPages(path)) keyPages.push(add(page));
    yield;
    const { chunkStarts, chunkBytes } = this;
    const header = add(jsonOf({ chunkStarts, chunkBytes, runPages, largeQueues, keyPages } satisfies IndexHeader));
    return { object: Buffer.concat(frames), header };
  }

  private *runPages(path: string): Steps<{ pages: RunPage[]; largeQueues: string[] }> {
    const largeQueues: string[] = [];
    const length = 1 + Math.floor(this.runCount / RUNS_PER_PAGE);
    const pages = Array.from({ length }, () => new Map<string, Run[]>());
    const paging = new Paging(path, length);
    let done = 0;
    for (const [topic, queues] of this.runs) {
      for (const [queueId, runs] of queues) {
        const name = queueName(topic, queueId);
        if (runs.length > RUNS_PER_PAGE) {
          largeQueues.push(name);
          pages.push(new Map([[name, runs]]));
        } else {
          pages[paging.ofQueue(name)]?.set(name, runs);
        }
        if (++done % RUNS_PER_PAGE === 0) yield;
      }
    }
    return { pages, largeQueues };
  }

  private *keyPages(path: string): Steps<Buffer[]> {
    const length = 1 + Math.floor(this.keyCount / KEYS_PER_PAGE);
    const paging = new Paging(path, length);
    const left = new Array<number>(length).fill(0);
    for (const { hashes } of this.keys) for (const hash of hashes) (left[paging.ofKey(hash)] as number)++;
    const pages = left.map((entries) => Buffer.allocUnsafeSlow(entries * KEY_ENTRY_BYTES));
    let done = 0;
    for (const { hashes, block } of this.keys) {
      for (const hash of hashes) {
        const number = paging.ofKey(hash);
        const page = pages[number] as Buffer;
        const at = page.length - (left[number] as number)-- * KEY_ENTRY_BYTES;
        page.writeInt32BE(hash, at);
        page.writeInt32BE(block.chunk, at + 4);
        page.writeInt32BE(block.position, at + 8);
        page.writeInt32BE(block.bytes, at + 12);
        if (++done % KEYS_PER_STEP === 0) yield;
      }
    }
    return pages;
  }
}

const jsonOf = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));

const summaryOf = (first: Run, last: Run): SegmentQueue => ({
  minOffset: first.queueOffset,
  endOffset: endOf(last),
  earliestMs: first.firstMs,
  firstRun: first.logOffset,
  lastRun: last.logOffset,
});
