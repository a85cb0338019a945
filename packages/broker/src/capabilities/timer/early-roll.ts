import type { StoredMessage } from '@batonmq/message';
import type { EarlyReader } from '../../core/storage/timer-sources';
import type { Now } from '../../state/state-machine';
import type { SlotReader } from './files/slot-reader';
import { isMarker } from './files/timer-node';
import type { TimerStore } from './files/timer-store';
import type { Slot } from './files/timer-wheel';
import type { TimerOutput } from './timer-output';
import { ALL_SLOTS, doneBelow, withRange, type TimerProgress } from './timer-progress';

const NODES_PER_STEP = 2000;
const MESSAGES_PER_STEP = 64;
/** They are listed in memory, so a roll covers only so many of the oldest. */
const MAX_MESSAGES = 100_000;
/** How many messages are read to estimate the share that must be written again. */
const SAMPLE_SIZE = 64;
/** For `maxTotalBytes`. Rolling all messages once then frees at least as much as it writes. */
export const MOVABLE_SHARE_OF_LOG = 0.5;

/** A roll is worth its writes if either limit holds. */
interface RollLimits {
  /** For the messages that it rolls. */
  readonly maxBytes: number;
  /** For all pending messages. Earlier rolls gather them, so that a file may have little else. */
  readonly maxTotalBytes: number;
}

interface PendingNode {
  readonly phy: number;
  readonly size: number;
  readonly slotMs: number;
  readonly isMarker: boolean;
}

/**
 * Rolls the pending messages and delete markers below a commit log offset, so that a filling disk can delete that part
 * of the log. Their copies wait for the same due time.
 *
 * They are rolled in the order of the log, so the progress is a single range for all slots. It must not run while a
 * slot is being delivered: a copy would miss that round, and its delete marker would not.
 */
export class EarlyRoll {
  state: 'listing' | 'rolling' | 'done' | 'failed' = 'listing';
  /** The slots that are not listed yet. The last one is being read. */
  private readonly slots: Slot[];
  private reader: SlotReader | undefined;
  /** Newest first, once they are listed. */
  private readonly nodes: PendingNode[] = [];
  private readonly totalCount: number;
  private readonly listed = { count: 0, bytes: 0 };

  /** The wheel must have all records below `below`, and must not need trimming. */
  constructor(
    private readonly timers: TimerStore,
    private readonly output: TimerOutput,
    private readonly readers: readonly EarlyReader[],
    /** It is lowered if there are too many messages for one roll. */
    public below: number,
    private readonly limits: RollLimits,
  ) {
    this.totalCount = timers.wheel.slots.reduce((sum, { count }) => sum + Math.max(0, count), 0);
    this.slots = timers.wheel.slots.filter(({ firstPhy }) => firstPhy < below);
  }

  get isOver(): boolean {
    return this.state === 'done' || this.state === 'failed';
  }

  /** @param leader its progress is advanced, also if a load interrupts the step @throws NotCached; StoreError */
  step(leader: { progress: TimerProgress | undefined }, now: Now): void {
    if (this.state === 'listing') this.listSome(leader.progress, now);
    else this.rollSome(leader, now);
  }

  private listSome(progress: TimerProgress | undefined, now: Now): void {
    const { slots, nodes, timers, below } = this;
    let budget = NODES_PER_STEP;
    for (let slot = slots.at(-1); slot !== undefined && budget > 0; slot = slots.at(-1)) {
      // The list of a slot that has been delivered meanwhile may be deleted.
      const isLive = timers.isLive(slot);
      this.reader ??= timers.readSlot(slot);
      const isListed =
        !isLive ||
        this.reader.read((view) => {
          budget--;
          const node = { phy: view.phy, size: view.size, slotMs: view.slotMs, isMarker: isMarker(view) };
          if (node.phy >= below || this.output.isDeleted(node.phy) || !isPending(progress, node)) return;
          nodes.push(node);
          this.listed.count++;
          this.listed.bytes += node.size;
        }, budget);
      if (!isListed) break;
      slots.pop();
      this.reader = undefined;
    }

    if (slots.length === 0 || nodes.length >= 2 * MAX_MESSAGES) this.keepOldest();
    if (slots.length === 0) this.state = this.isWorth(now) ? 'rolling' : 'failed';
  }

  private keepOldest(): void {
    const { nodes } = this;
    nodes.sort((a, b) => b.phy - a.phy);
    this.below = nodes.at(-MAX_MESSAGES - 1)?.phy ?? this.below;
    nodes.splice(0, nodes.findLastIndex(({ phy }) => phy >= this.below) + 1);
  }

  private isWorth(now: Now): boolean {
    const { listed, limits } = this;
    const totalBytes = (this.totalCount * listed.bytes) / Math.max(1, listed.count);
    const maxShare = Math.max(limits.maxBytes / listed.bytes, limits.maxTotalBytes / totalBytes);
    return listed.count === 0 || maxShare >= 1 || this.estimateMovedShare(now) <= maxShare;
  }

  private estimateMovedShare(now: Now): number {
    const { nodes } = this;
    const count = Math.min(SAMPLE_SIZE, nodes.length);
    const sample = Array.from(
      { length: count },
      (_, at) => nodes[Math.floor((at * nodes.length) / count)] as PendingNode,
    );
    const moved = sample.filter((node) => this.partToMove(node, now) !== undefined);
    return bytesOf(moved) / bytesOf(sample);
  }

  private rollSome(leader: { progress: TimerProgress | undefined }, now: Now): void {
    const { nodes, output, below } = this;
    const tests = this.readers.map((reader) => reader.finishedBelow(below, now.wallMs));
    const isFinished = (message: StoredMessage): boolean => tests.some((test) => test?.(message));
    if (tests.includes(undefined)) this.state = 'failed';

    for (let count = 0; !this.isOver && count < MESSAGES_PER_STEP && output.hasBudget; count++) {
      const node = nodes.at(-1);
      if (node === undefined) {
        leader.progress = withRange(leader.progress, [ALL_SLOTS, below]);
        this.state = 'done';
      } else if (!isPending(leader.progress, node)) {
        // Its slot has been delivered meanwhile, or it is the second node of a message that is linked twice.
        nodes.pop();
      } else if (this.roll(node, isFinished, now)) {
        leader.progress = withRange(leader.progress, [ALL_SLOTS, node.phy + 1]);
        nodes.pop();
      } else {
        this.state = 'failed';
      }
    }
  }

  /** @returns false if the message must stay where it is */
  private roll(node: PendingNode, isFinished: (message: StoredMessage) => boolean, now: Now): boolean {
    const message = this.partToMove(node, now);
    if (message === 'damaged') return false;
    return message === undefined || isFinished(message) || this.output.rollEarly(message) === 'stored';
  }

  private partToMove({ phy, size, slotMs }: PendingNode, { wallMs }: Now): StoredMessage | 'damaged' | undefined {
    let message = this.output.message({ phy, size, roll: true }, slotMs);
    if (message === 'damaged') return message;
    for (const reader of this.readers) if (message && reader.partToMove) message = reader.partToMove(message, wallMs);
    return message;
  }
}

const bytesOf = (nodes: readonly PendingNode[]): number => nodes.reduce((sum, { size }) => sum + size, 0);

const isPending = (progress: TimerProgress | undefined, node: PendingNode): boolean =>
  node.phy >= doneBelow(progress, node.slotMs, node.isMarker);
