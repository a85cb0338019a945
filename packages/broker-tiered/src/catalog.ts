import type { MetadataChange } from '@batonmq/broker';
import type { BrokerCore, MetadataTable, SegmentCatalog } from '@batonmq/broker/internals';
import { firstIndex } from '@batonmq/host/internals';
import type { Segment, SegmentQueue } from '@batonmq/broker-store/internals';

const FILE = 'tieredStore.json';

export const TABLES = { state: 'batonTieredState', segments: 'batonTieredSegments', queues: 'batonTieredQueues' };

export interface CatalogState {
  /** The folder that uploads go to; empty if the next master has to choose one. */
  readonly history: string;
  /**
   * Fences uploads. Every master raises it, also without a controller, and above that of every earlier master epoch.
   */
  readonly epoch: number;
  /**
   * The histories that this one was restored from. Their segments below `end` are read, and deleted once they expire.
   */
  readonly inherited: readonly { readonly history: string; readonly end: number }[];
  /** The commit log offset below which the uploads have expired. A missing row alone does not prove that. */
  readonly expiredBelow?: number;
}

/** By queue id. */
export type RemoteQueues = Readonly<Record<string, SegmentQueue>>;

/** The valid segments among `rows`, in log order. Each is a verified upload of a part of one log file. */
export const sortedSegments = (rows: Iterable<Segment>): Segment[] =>
  [...rows].filter(({ start, end }) => end > start).sort((a, b) => a.start - b.start);

const mapQueues = (queues: RemoteQueues, map: (queue: SegmentQueue) => SegmentQueue): RemoteQueues =>
  Object.fromEntries(Object.entries(queues).map(([queueId, queue]) => [queueId, map(queue)]));

/**
 * What the object store has, as metadata tables that are replicated through the commit log. An upload counts only once
 * its row is confirmed, which a deposed master cannot achieve. Every replica has the same catalog, so each can decide
 * alone what to delete locally.
 */
export class Catalog implements SegmentCatalog {
  readonly stateTable: MetadataTable<CatalogState>;
  readonly segmentTable: MetadataTable<Segment>;
  readonly queueTable: MetadataTable<RemoteQueues>;
  private sorted = { digest: '', segments: [] as readonly Segment[] };

  constructor(private readonly core: Pick<BrokerCore, 'metadata' | 'topics'>) {
    const { metadata, topics } = core;
    // After a power loss or an unclean election the log can end before the tables, and continue with other records.
    this.stateTable = metadata.journaledTable(FILE, {
      name: TABLES.state,
      parse: (value) => value as CatalogState,
      rewind: (state, logEnd) => {
        const kept = (state.expiredBelow ?? 0) > logEnd ? { ...state, expiredBelow: logEnd } : state;
        return logEnd > 0 ? kept : { ...kept, history: '', inherited: [] };
      },
    });
    this.segmentTable = metadata.journaledTable(FILE, {
      name: TABLES.segments,
      parse: (value) => value as Segment,
      rewind: (segment, logEnd) => (segment.end > logEnd ? { ...segment, end: segment.start } : segment),
    });
    this.queueTable = metadata.journaledTable(FILE, {
      name: TABLES.queues,
      parse: (value) => value as RemoteQueues,
      rewind: (queues, logEnd) => mapQueues(queues, (one) => ({ ...one, firstRun: Math.min(one.firstRun, logEnd) })),
    });
    topics.onDeleted((topic, logEnd) => this.queueTable.apply(topic, null, logEnd));
  }

  get state(): CatalogState {
    return this.stateTable.confirmed.get('') ?? { history: '', epoch: 0, inherited: [] };
  }

  /** In log order. */
  get segments(): readonly Segment[] {
    const { digest, confirmed } = this.segmentTable;
    if (this.sorted.digest !== digest) this.sorted = { digest, segments: sortedSegments(confirmed.values()) };
    return this.sorted.segments;
  }

  /** The commit log offset at which the remote data begins; 0 if there is none. */
  get start(): number {
    return this.segments[0]?.start ?? 0;
  }

  /** The commit log offset up to which the log is uploaded. */
  get end(): number {
    return this.segments.at(-1)?.end ?? 0;
  }

  /** Whether a queue has messages in a segment that is not listed yet. */
  hasQueuesBeyondEnd(): boolean {
    const { end } = this;
    for (const queues of this.queueTable.confirmed.values()) {
      if (Object.values(queues).some(({ lastRun }) => lastRun >= end)) return true;
    }
    return false;
  }

  /** The segments that contain any of the commit log offsets from `first` to `last`. */
  between(first: number, last: number): Segment[] {
    return this.segments.slice(this.indexAfter(first), this.indexAfter(last) + 1).filter(({ start }) => start <= last);
  }

  /** The last segment that ends at or before a commit log offset. */
  lastBelow(logOffset: number): Segment | undefined {
    return this.segments[this.indexAfter(logOffset) - 1];
  }

  has(segment: Segment): boolean {
    return this.segmentTable.confirmed.get(String(segment.start)) === segment;
  }

  queue(topic: string, queueId: number): SegmentQueue | undefined {
    return this.queueTable.confirmed.get(topic)?.[queueId];
  }

  latestMsOf({ earliestMs }: SegmentQueue, _offset: number, logStart: number): number {
    return this.lastBelow(logStart)?.lastMs ?? earliestMs;
  }

  /** The change that updates a topic's queues. It leaves out those that are deleted, even if that is not confirmed. */
  changeQueues(topic: string, update: (current: RemoteQueues) => RemoteQueues): MetadataChange {
    const deletedAt = this.core.topics.deletedAt(topic) ?? 0;
    const live = (queues: RemoteQueues): RemoteQueues =>
      Object.fromEntries(Object.entries(queues).filter(([, { firstRun }]) => firstRun >= deletedAt));
    const queues = live(update(live(this.queueTable.get(topic) ?? {})));
    return this.queueTable.change(topic, Object.keys(queues).length === 0 ? undefined : queues);
  }

  /** The index of the first segment that ends after a commit log offset. */
  private indexAfter(logOffset: number): number {
    const { segments } = this;
    return firstIndex(segments.length, (at) => (segments[at] as Segment).end > logOffset);
  }
}
