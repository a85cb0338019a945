import type { SlotReader, TimerEntry } from './files/slot-reader';
import { pair, propertyOf, type StoredMessage } from '@batonmq/message';
import { DELETE_BODY_CRC, deleteKey } from '../../core/timed-properties';

/** Nodes read in one step. */
const NODES_PER_STEP = 2000;
/** Bytes delivered in one step. */
const BYTES_PER_STEP = 4 << 20;

/** The operations that slot delivery depends on. */
export interface SlotPorts {
  /** Reads an entry's message; undefined if it was deleted or overwritten. */
  message(entry: TimerEntry, slotMs: number): StoredMessage | undefined;
  /** @returns false if the store is rejecting writes */
  deliver(message: StoredMessage, entry: TimerEntry, slotMs: number): boolean;
  deleted(message: StoredMessage): void;
}

/** Delivers one slot in resumable steps: reads its entries, then its delete markers, then delivers the messages. */
export class SlotDelivery {
  private phase: 'list' | 'markers' | 'messages' = 'list';
  /** Scoped by the marker's topic, so that permission on one topic cannot recall messages in another. */
  private readonly deleteKeys = new Set<string>();
  private entries: readonly TimerEntry[] = [];
  private next = 0;

  constructor(
    private readonly reader: SlotReader,
    private readonly ports: SlotPorts,
  ) {}

  get slotMs(): number {
    return this.reader.slotMs;
  }

  /**
   * @param maxMessages limit for this step
   * @returns `rejected` if the store is rejecting writes (retry later); `broken` if part of the slot's list is missing
   */
  step(maxMessages: number): 'done' | 'more' | 'rejected' | 'broken' {
    switch (this.phase) {
      case 'list':
        if (!this.reader.read(NODES_PER_STEP)) return 'more';
        if (this.reader.broken) return 'broken';
        this.entries = this.reader.entries();
        this.phase = 'markers';
        return this.step(maxMessages);
      case 'markers':
        for (const marker of this.reader.markers) {
          const properties = this.ports.message(marker, this.slotMs)?.properties ?? '';
          const key = propertyOf(properties, 'TIMER_DEL_UNIQKEY');
          const bodyCrc = propertyOf(properties, DELETE_BODY_CRC) ?? '';
          if (key !== undefined) this.deleteKeys.add(pair(propertyOf(properties, 'REAL_TOPIC') ?? '', key) + bodyCrc);
        }
        this.phase = 'messages';
        return this.step(maxMessages);
      case 'messages':
        return this.deliver(maxMessages);
      default:
        return this.phase satisfies never;
    }
  }

  private deliver(maxMessages: number): 'done' | 'more' | 'rejected' {
    for (let i = 0, bytes = 0; i < maxMessages && bytes < BYTES_PER_STEP; i++) {
      const entry = this.entries[this.next];
      if (entry === undefined) return 'done';
      const message = this.ports.message(entry, this.slotMs);
      if (message !== undefined) {
        bytes += message.totalSize;
        if (this.isDeleted(message)) this.ports.deleted(message);
        else if (!this.ports.deliver(message, entry, this.slotMs)) return 'rejected';
      }
      this.next++;
    }
    return this.next < this.entries.length ? 'more' : 'done';
  }

  private isDeleted({ properties, bodyCrc }: StoredMessage): boolean {
    if (this.deleteKeys.size === 0) return false;
    const topic = propertyOf(properties, 'REAL_TOPIC');
    const key = propertyOf(properties, 'UNIQ_KEY');
    if (topic === undefined || key === undefined) return false;
    const anyBody = pair(topic, deleteKey(topic, key));
    return this.deleteKeys.has(anyBody) || this.deleteKeys.has(anyBody + bodyCrc);
  }
}
