import type { Host } from '@batonmq/host';
import { type DataVersion, nextVersion, NO_VERSION, toVersion } from '@batonmq/message';
import type { JsonFile } from '../../core/metadata/json-file';
import { CheckpointTracker, type Checkpoint } from '../../core/checkpoint-tracker';

/** All messages below `offset` are delivered, and their copies end at `logEnd`. */
interface Reached extends Checkpoint {
  readonly offset: number;
}

export interface DelayOffsetsJson {
  readonly dataVersion: DataVersion;
  readonly offsetTable: Readonly<Record<string, number>>;
}

/**
 * The next queue offset per delay level (config/delayOffset.json). Delivery appends a copy to the log. If a power loss
 * or failover dropped the copy but kept the offset, the message would be lost, so an offset is saved or synced only
 * with the log offset that it depends on.
 */
export class DelayOffsets {
  private readonly levels = new Map<number, CheckpointTracker<Reached>>();
  private version: DataVersion = NO_VERSION;
  private saved = '{}';
  /** While there are any, `saved` is about to be replaced. */
  private pendingSaves = 0;

  constructor(
    private readonly host: Pick<Host, 'clock'>,
    private readonly file: JsonFile,
  ) {}

  load(): void {
    const saved = this.file.read();
    this.version = toVersion(saved?.['dataVersion']);
    for (const [level, offset] of entriesOf(saved?.['offsetTable']))
      this.levels.set(level, new CheckpointTracker({ offset, logEnd: 0 }));
    this.saved = JSON.stringify(this.tableFor(0));
  }

  /** The next queue offset to deliver. */
  get(level: number): number {
    return this.levels.get(level)?.current.offset ?? 0;
  }

  /** Records that all messages below `offset` are delivered, valid once the log is durable up to `logEnd`. */
  reached(level: number, offset: number, logEnd = 0): void {
    const tracker = this.levels.get(level);
    if (tracker === undefined) {
      const first = new CheckpointTracker<Reached>({ offset: 0, logEnd: 0 });
      first.add({ offset, logEnd });
      this.levels.set(level, first);
    } else if (offset !== tracker.current.offset) {
      tracker.add({ offset, logEnd: Math.max(logEnd, tracker.current.logEnd) });
    }
  }

  /**
   * Applies the master's offsets on a slave.
   * @param logEnd the log offset that they depend on
   */
  take(offsetTable: unknown, logEnd: number): void {
    for (const [level, offset] of entriesOf(offsetTable)) this.reached(level, offset, logEnd);
  }

  /** Rewinds after truncation to `logEnd`, so that lost copies are delivered again. */
  truncateTo(logEnd: number): void {
    for (const tracker of this.levels.values()) tracker.truncateTo(logEnd);
  }

  /**
   * Lowers each level to the end of its queue, and saves the result if it differs. New messages reuse the queue offsets
   * of lost ones, and must not count as delivered.
   * @param logEnd the log is durable up to here
   * @throws HostError
   */
  async limitTo(logEnd: number, endOf: (level: number) => number): Promise<void> {
    for (const [level, tracker] of this.levels) {
      const end = endOf(level);
      tracker.revise((reached) => ({ ...reached, offset: Math.min(reached.offset, end) }));
    }
    await this.saveIfChanged(logEnd);
  }

  /**
   * Saves the offsets that are valid at `logEnd`.
   * @throws HostError
   */
  async saveIfChanged(logEnd: number): Promise<void> {
    const table = JSON.stringify(this.tableFor(logEnd));
    if (this.saved === table && this.pendingSaves === 0) return;
    this.version = nextVersion(this.version, 0, this.host.clock);
    this.pendingSaves++;
    await this.file.save(this.toJson(logEnd)).finally(() => this.pendingSaves--);
    this.saved = table;
  }

  /** Serializes the offsets that are valid at `logEnd`. */
  toJson(logEnd: number): DelayOffsetsJson {
    return { dataVersion: this.version, offsetTable: this.tableFor(logEnd) };
  }

  private tableFor(logEnd: number): Record<string, number> {
    const reached = [...this.levels].map(([level, tracker]) => [level, tracker.newest(logEnd)?.offset] as const);
    return Object.fromEntries(reached.filter((entry): entry is [number, number] => entry[1] !== undefined));
  }
}

function entriesOf(value: unknown): [level: number, offset: number][] {
  return Object.entries((value ?? {}) as Record<string, unknown>).flatMap(([level, offset]) =>
    typeof offset === 'number' ? [[Number(level), offset] as [number, number]] : [],
  );
}
