import type { MessageFilter, MessageStore } from '@batonmq/broker-store';
import type { Scope } from '@batonmq/host';
import { decodeMessage, propertyOf, TIMER_TOPIC } from '@batonmq/message';
import { originOf } from '../../../core/records/record-marks';
import { decodeCheckPoint, type CheckPoint } from '../records/check-point';
import { recordsOf } from '../read/pop-accumulator';
import { generationOf, type History } from '../history';

/**
 * A pop can take this many copies of the consumer offsets to show on a slave, because the master commits the offset
 * only after the checkpoint is flushed and replicated.
 */
const COPIES = 3;
/** Maximum number of records scanned on becoming master. */
const MAX_RECORDS = 50_000;
/**
 * Limits the bytes scanned on becoming master. `MAX_RECORDS` real checkpoints are smaller than this, but any producer
 * can schedule large timer messages with the same tag, which would delay the takeover.
 */
const MAX_BYTES = 64 << 20;
const AT_ONCE = 512;
const AT_ONCE_BYTES = 4 << 20;

type ScanResult = ReturnType<MessageStore['scan']>;

/** A read of the timer topic in progress. */
interface Search {
  readonly sinceLogOffset: number;
  /** The next queue offset. */
  at: number;
  leftBytes: number;
  readonly points: CheckPoint[];
}

/**
 * Remembers on a slave where the timer topic ended at each recent copy of the consumer offsets. After a promotion, the
 * checkpoints from there on are the pops that those offsets may not reflect yet; see `InheritedInFlight`.
 */
export class RecentCheckpoints {
  /** The timer topic's max offset at each recent sync. */
  private marks: { readonly queueOffset: number; readonly logOffset: number }[] = [];
  private loaded: Search | undefined;

  constructor(
    private readonly store: Pick<MessageStore, 'scan' | 'maxOffsetInQueue' | 'dispatchedOffset' | 'reads'>,
    private readonly reviveTopic: string,
    private readonly history: History,
  ) {}

  /** Called after each consumer offset sync. */
  copied(): void {
    this.marks.push({ queueOffset: this.end(), logOffset: this.store.dispatchedOffset() });
    if (this.marks.length > COPIES) this.marks.shift();
  }

  forget(): void {
    this.marks = [];
    this.loaded = undefined;
  }

  /**
   * Reads ahead of `read`, without blocking on the disk.
   * @param onlyPoints a tag filter that selects checkpoints
   */
  async load(onlyPoints: MessageFilter | undefined, scope: Scope): Promise<void> {
    const search = this.beginSearch();
    while (search !== undefined && this.hasMore(search)) {
      const read = await scope.wait(this.store.reads.complete(() => this.scan(search, onlyPoints)));
      this.add(search, read);
    }
    this.loaded = search;
  }

  /** The recent checkpoints from the timer topic, in log order. */
  read(onlyPoints: MessageFilter | undefined): CheckPoint[] {
    const search = this.loaded ?? this.beginSearch();
    this.loaded = undefined;
    if (search === undefined) return [];
    while (this.hasMore(search)) this.add(search, this.scan(search, onlyPoints));
    // Ignore the checkpoints of a queue that was reset or deleted recently. Its messages at these offsets must be
    // delivered, not skipped.
    return search.points.filter((point) => generationOf(this.history, point) < search.sinceLogOffset);
  }

  /** Before the first sync nothing is read, so everything after the committed offsets is redelivered. */
  private beginSearch(): Search | undefined {
    const [since] = this.marks;
    if (since === undefined) return undefined;
    const at = Math.max(since.queueOffset, this.end() - MAX_RECORDS);
    return { sinceLogOffset: since.logOffset, at, leftBytes: MAX_BYTES, points: [] };
  }

  private hasMore({ at, leftBytes }: Search): boolean {
    return at < this.end() && leftBytes > 0;
  }

  private scan({ at }: Search, onlyPoints: MessageFilter | undefined): ScanResult {
    return this.store.scan(TIMER_TOPIC, 0, at, AT_ONCE, AT_ONCE_BYTES, onlyPoints);
  }

  private add(search: Search, { chunks, bytes: scannedBytes, nextBeginOffset }: ScanResult): void {
    for (const bytes of chunks) {
      for (const { at, size } of recordsOf(bytes)) {
        const message = decodeMessage(bytes.subarray(at, at + size));
        // A rolled checkpoint is no recent pop, and its queue may have been reset since.
        if (originOf(message) !== undefined) continue;
        const { body, properties } = message;
        // Any producer can schedule a message that looks like a checkpoint, but not for the revive topic.
        const point = propertyOf(properties, 'REAL_TOPIC') === this.reviveTopic ? decodeCheckPoint(body) : undefined;
        if (point !== undefined) search.points.push(point);
      }
    }
    search.leftBytes = nextBeginOffset <= search.at ? 0 : search.leftBytes - scannedBytes;
    search.at = nextBeginOffset;
  }

  private end(): number {
    return this.store.maxOffsetInQueue(TIMER_TOPIC, 0);
  }
}
