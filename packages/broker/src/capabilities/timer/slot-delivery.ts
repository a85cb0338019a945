import { numberOf, pair, propertyOf, renamedPropertyOf, type StoredMessage } from '@batonmq/message';
import { DELETE_BODY_CRC, deleteKey, deleteKeyOf } from '../../core/records/timed-properties';
import type { SlotReader } from './files/slot-reader';
import { isMarker } from './files/timer-node';
import { SlotEntries, type TimerEntry } from './slot-entries';

const NODES_PER_PART = 2000;
/** Enough for the markers and messages of a small slot. */
const REREADS_PER_STEP = 2;
/** Delete markers and recalled messages are read, but not copied, so `hasBudget` does not count them. */
const READ_BYTES_PER_STEP = 4 << 20;

/** The messages of a slot with a commit log offset from `from` up to, but not including, `below`. */
export interface SlotRange {
  readonly slotMs: number;
  readonly from: number;
  readonly below: number;
  /** The slot is not due. Its delete markers are passed on like messages, because their targets may come later. */
  readonly rollsAll?: boolean;
}

/** The operations that slot delivery depends on. */
export interface SlotPorts {
  readonly hasBudget: boolean;
  /** Reads an entry's message; undefined if it has expired or its topic was deleted. */
  message(entry: TimerEntry, slotMs: number): StoredMessage | 'damaged' | undefined;
  /** Moves a damaged message to a later slot. @returns false if it should wait here */
  postpone(entry: TimerEntry): boolean;
  /** @returns false if the store is rejecting writes */
  deliver(message: StoredMessage, roll: boolean): boolean;
  deleted(): void;
  /** A short substitute for a delete key, whose length the client chooses. */
  digest(key: string): string;
}

/** Delivers one slot in resumable steps: reads its list, then its delete markers, then delivers the messages. */
export class SlotDelivery {
  /** The messages below this commit log offset are done. */
  doneBelow: number;
  hasRolled = false;
  private isListed = false;
  private nodesInPart = 0;
  private readonly markers: SlotEntries;
  private readonly messages: SlotEntries;
  /** Digests. Scoped by the marker's topic, so that permission on one topic cannot recall messages in another. */
  private readonly deleteKeys = new Set<string>();

  constructor(
    private readonly reader: SlotReader,
    readonly range: SlotRange,
    private readonly ports: SlotPorts,
  ) {
    this.doneBelow = range.from;
    const { from, below, rollsAll = false } = range;
    this.markers = new SlotEntries(reader, (node) => isMarker(node) && !rollsAll);
    this.messages = new SlotEntries(
      reader,
      (node) => node.phy < below && (isMarker(node) ? rollsAll : node.phy >= from),
    );
  }

  /**
   * @returns `blocked` if the store is rejecting writes, or the next message is damaged, or must be rolled and may not
   * @throws StoreError STORE_CORRUPT; HostError; NotCached
   */
  step(maxMessages: number, mayRoll: boolean): 'done' | 'more' | 'blocked' {
    const { markers, messages, ports, range } = this;
    this.isListed ||= this.listPart();
    if (!this.isListed) return 'more';
    for (
      let count = 0, rereads = 0, bytes = 0;
      count < maxMessages && bytes < READ_BYTES_PER_STEP && ports.hasBudget;
      count++
    ) {
      const list = markers.isEmpty ? messages : markers;
      if (list.mustRead && ++rereads > REREADS_PER_STEP) break;
      const entry = list.oldest();
      if (entry === undefined) break;
      if (entry.roll && !mayRoll) return 'blocked';
      bytes += entry.size;
      const message = ports.message(entry, range.slotMs);
      // A damaged delete marker could refer to any message, and a postponed message would leave its marker behind.
      if (message === 'damaged') {
        if (list === markers || this.deleteKeys.size > 0 || !ports.postpone(entry)) return 'blocked';
      } else if (list === markers) {
        this.addMarker(message);
      } else if (message !== undefined && !this.deliver(message, entry)) {
        return 'blocked';
      }
      if (list === messages) this.doneBelow = entry.phy + 1;
      list.removeOldest();
    }
    return messages.isEmpty ? 'done' : 'more';
  }

  /** Up to `count` entries whose messages the next steps will read. */
  upcoming(count: number): TimerEntry[] {
    return (this.markers.isEmpty ? this.messages : this.markers).next(count);
  }

  /** @returns whether the list is finished and verified */
  private listPart(): boolean {
    const { markers, messages, reader } = this;
    const isFinished = reader.read((node) => {
      markers.note(node);
      messages.note(node);
      this.nodesInPart++;
    }, NODES_PER_PART - this.nodesInPart);
    this.nodesInPart = 0;
    const part = reader.takePart();
    markers.endPart(part);
    messages.endPart(part);
    return isFinished;
  }

  private addMarker(marker: StoredMessage | undefined): void {
    if (marker === undefined) return;
    const topic = propertyOf(marker.properties, 'REAL_TOPIC') ?? '';
    const bodyCrc = renamedPropertyOf(marker.properties, DELETE_BODY_CRC) ?? '';
    this.deleteKeys.add(this.ports.digest(pair(topic, deleteKeyOf(marker)) + bodyCrc));
  }

  private deliver(message: StoredMessage, entry: TimerEntry): boolean {
    // A postponed message that is not due yet was to be rolled.
    const isPostponed = message.physicalOffset !== entry.phy;
    const isEarly = isPostponed && (numberOf(message.properties, 'TIMER_OUT_MS') ?? 0) > this.range.slotMs;
    const roll =
      entry.roll || isEarly || (isPostponed && propertyOf(message.properties, 'TIMER_DEL_UNIQKEY') !== undefined);
    this.hasRolled ||= roll;
    if (!this.isDeleted(message)) return this.ports.deliver(message, roll);
    this.ports.deleted();
    return true;
  }

  private isDeleted({ properties, bodyCrc }: StoredMessage): boolean {
    if (this.deleteKeys.size === 0) return false;
    const topic = propertyOf(properties, 'REAL_TOPIC');
    const key = propertyOf(properties, 'UNIQ_KEY');
    if (topic === undefined || key === undefined) return false;
    const anyBody = pair(topic, deleteKey(topic, key));
    return [anyBody, anyBody + bodyCrc].some((one) => this.deleteKeys.has(this.ports.digest(one)));
  }
}
