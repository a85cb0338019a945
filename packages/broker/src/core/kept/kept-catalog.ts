import { queueName, type Segment } from '@batonmq/broker-store/internals';
import { firstIndex } from '@batonmq/host/internals';
import type { ListedQueue, SegmentCatalog } from '../archive/segment-source';
import type { KeptFile, StoredPart } from './kept-file';

/** A file's messages of one queue. Those below `from` are dead: nobody needs them, and no reader sees them. */
export interface Part extends StoredPart {
  readonly file: KeptFile;
  from: number;
}

/** The `from` of each part of a file that has dead messages, by `queueName`. */
export type Cuts = Readonly<Record<string, number>>;

export interface KeptQueue extends ListedQueue {
  /**
   * Those with live messages, in log order. Never empty. Messages that had to go for space leave holes between them.
   */
  readonly parts: readonly Part[];
}

export const isLive = ({ from, endOffset }: Part): boolean => from < endOffset;

/** The estimated size of a part's messages from a queue offset on. */
export const bytesFrom = ({ bytes, minOffset, endOffset }: Part, offset: number): number =>
  (bytes * Math.max(0, endOffset - offset)) / (endOffset - minOffset);

/** Which messages the kept files have. It has one entry for each queue in each file, and does no I/O. */
export class KeptCatalog implements SegmentCatalog<KeptQueue> {
  /** In log order. Their ranges do not overlap. */
  segments: readonly KeptFile[] = [];
  private readonly partsByFile = new Map<Segment, readonly Part[]>();
  /** By topic and queue id. The list is replaced, not changed, because reads in progress refer to it. */
  private readonly queues = new Map<string, Map<number, KeptQueue>>();

  get bytes(): number {
    return this.segments.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  add(file: KeptFile, cuts: Cuts = {}): void {
    const parts = file.parts.map((part) => {
      return { ...part, file, from: cuts[queueName(part.topic, part.queueId)] ?? part.minOffset };
    });
    this.partsByFile.set(file, parts);
    this.segments = this.segments.toSpliced(this.indexAfter(file.start), 0, file);
    for (const part of parts) {
      const others = this.queue(part.topic, part.queueId)?.parts ?? [];
      const at = firstIndex(others.length, (index) => (others[index] as Part).file.start > file.start);
      this.list(part, others.toSpliced(at, 0, part));
    }
  }

  remove(file: KeptFile): void {
    for (const part of this.partsOf(file)) this.cut(part, Infinity);
    this.partsByFile.delete(file);
    this.segments = this.segments.filter((other) => other !== file);
  }

  /** Ends the life of a part's messages below a queue offset. @returns whether there were any */
  cut(part: Part, offset: number): boolean {
    if (offset <= part.from || !isLive(part)) return false;
    part.from = Math.min(offset, part.endOffset);
    this.list(part, this.queue(part.topic, part.queueId)?.parts ?? []);
    return true;
  }

  /** Also the dead ones. */
  partsOf(file: KeptFile): readonly Part[] {
    return this.partsByFile.get(file) ?? [];
  }

  cutsOf(file: KeptFile): Cuts {
    const parts = this.partsOf(file).filter(({ from, minOffset }) => from > minOffset);
    return Object.fromEntries(parts.map(({ topic, queueId, from }) => [queueName(topic, queueId), from]));
  }

  /** The topics and LMQs with live messages. */
  names(): IterableIterator<string> {
    return this.queues.keys();
  }

  /** The live parts of all queues of a topic or LMQ. */
  partsIn(topic: string): Part[] {
    return [...(this.queues.get(topic)?.values() ?? [])].flatMap(({ parts }) => parts);
  }

  queue(topic: string, queueId: number): KeptQueue | undefined {
    return this.queues.get(topic)?.get(queueId);
  }

  /** The first queue offset from `offset` on that no file has. */
  savedTo(topic: string, queueId: number, offset: number): number {
    let end = offset;
    for (const { from, endOffset } of this.queue(topic, queueId)?.parts ?? []) {
      if (from <= end) end = Math.max(end, endOffset);
    }
    return end;
  }

  between(first: number, last: number): KeptFile[] {
    return this.segments.slice(this.indexAfter(first), this.indexAfter(last) + 1).filter(({ start }) => start <= last);
  }

  has(segment: Segment): boolean {
    return this.partsByFile.has(segment);
  }

  latestMsOf({ parts }: KeptQueue, offset: number): number {
    return (parts.find(({ endOffset }) => endOffset > offset) ?? (parts.at(-1) as Part)).lastMs;
  }

  offsetAt({ parts, minOffset }: KeptQueue, logOffset: number): number {
    return parts.findLast(({ file }) => file.end <= logOffset)?.endOffset ?? minOffset;
  }

  /** The index of the first file that ends after a commit log offset. */
  private indexAfter(logOffset: number): number {
    const { segments } = this;
    return firstIndex(segments.length, (at) => (segments[at] as KeptFile).end > logOffset);
  }

  private list({ topic, queueId }: Part, all: readonly Part[]): void {
    const parts = all.filter(isLive);
    const [first] = parts;
    const last = parts.at(-1);
    const queues = this.queues.getOrInsertComputed(topic, () => new Map());
    if (first === undefined || last === undefined) {
      queues.delete(queueId);
      if (queues.size === 0) this.queues.delete(topic);
      return;
    }
    const { from: minOffset, earliestMs, firstRun } = first;
    const { endOffset, lastRun } = last;
    const segments = parts.map(({ file }) => file);
    queues.set(queueId, { minOffset, endOffset, earliestMs, firstRun, lastRun, parts, segments });
  }
}
