import type { MessageInput, MessageStore } from '@batonmq/broker-store';
import { NotLoaded } from '@batonmq/broker-store/internals';
import type { Timers } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import { OP_TOPIC, propertyOf, type StoredMessage } from '@batonmq/message';
import { keySearch, type KeyMatches } from '../../core/records/messages-with-key';
import { originOf } from '../../core/records/record-marks';
import { readQueue } from '../../state/log-reader';
import { opKeyOf, outcomeIn, type Half } from './half-message';
import { isFinal, type Outcome } from './outcome';
import type { TransactionLeader } from './transaction-leader';

/**
 * Looks up in the log what has become of one transaction. A method that throws NotLoaded continues where it was when it
 * is called again.
 */
export class OutcomeSearch {
  private ops: (() => KeyMatches) | undefined;
  private copies: (() => KeyMatches) | undefined;
  /** Undefined until the op queue has been read. */
  private scanned: Outcome[] | undefined;

  constructor(
    private readonly store: MessageStore,
    private readonly timers: Timers,
    readonly leader: TransactionLeader,
    private readonly half: Half,
  ) {}

  /**
   * The key index finds the op messages. Without it, the op queue is read.
   * @returns undefined if no op message records an outcome
   * @throws NotLoaded
   */
  recorded(): Outcome | undefined {
    const { store, half } = this;
    const known = this.leader.knownOutcomeOf(half);
    if (known !== undefined) return known;

    this.ops ??= keySearch(store, OP_TOPIC, opKeyOf(half), half.storeTimestamp);
    const { messages, isTruncated, isIndexIncomplete } = store.reads.attempt(this.ops);
    const outcomes = [...(this.scanned ?? []), ...outcomesIn(messages, half)];
    const final = outcomes.find(isFinal);
    if (final !== undefined) return final;

    const mayHaveMissed = isTruncated || isIndexIncomplete || !store.options.messageIndexEnable;
    if (mayHaveMissed && this.scanned === undefined) throw new NotLoaded(() => this.scan());
    return outcomes.at(-1);
  }

  /** Whether an earlier master stored the real message, even if no op message says so. @throws NotCached */
  isCommitted(real: MessageInput): boolean {
    const { store, half } = this;
    const { log } = this.leader;
    if (half.physicalOffset >= log.inheritedEnd) return false;
    if (store.reads.attempt(() => log.isInherited(real))) return true;

    // A check can come so much later that another failover has happened since.
    const key = propertyOf(real.properties, 'UNIQ_KEY');
    if (key === undefined) return false;
    this.copies ??= keySearch(store, real.topic, key, half.storeTimestamp);
    return store.reads.attempt(this.copies).messages.some((copy) => originOf(copy) === half.physicalOffset);
  }

  private async scan(): Promise<void> {
    const { store, half } = this;
    const outcomes: Outcome[] = [];
    let offset = await store.reads.complete(() => store.queueOffsetAt(OP_TOPIC, 0, half.physicalOffset));
    while (offset < store.maxOffsetInQueue(OP_TOPIC, 0) && !outcomes.some(isFinal)) {
      const from = offset;
      const { records, next } = await store.reads.complete(() => readQueue(store, OP_TOPIC, 0, from));
      for (const outcome of outcomesIn(records, half)) outcomes.push(outcome);
      offset = Math.max(from + 1, next);
      await yieldToEventLoop(this.timers);
    }
    this.scanned = outcomes;
  }
}

const outcomesIn = (ops: readonly StoredMessage[], half: Half): Outcome[] =>
  ops.flatMap((op) => outcomeIn(op, half) ?? []);
