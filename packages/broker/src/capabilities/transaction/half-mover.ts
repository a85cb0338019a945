import { reservedHoursOf } from '@batonmq/broker-store/internals';
import { decodeMessage, type StoredMessage } from '@batonmq/message';
import { ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { isForDeletedTopic, withoutDeletedLmqs } from '../../core/records/destination';
import { FREQUENT_CHECKS } from './check-schedule';
import { discard } from './discard';
import { toMoved, type Half } from './half-message';
import type { TransactionCheckOptions } from './transaction-check';
import type { TransactionService } from './transaction-service';

/** They are held in memory, and appended without waiting for the replicas. */
const MAX_MOVED_BYTES = 16 << 20;
const HOUR_MS = 3_600_000;

/**
 * Appends the half messages of long undecided transactions again, so that a filling disk can delete their log file.
 * Otherwise one such transaction would stop a broker whose disk holds less than `fileReservedTime`.
 */
export class HalfMover {
  constructor(
    private readonly deps: Pick<BrokerCore, 'host' | 'store' | 'topics' | 'acks' | 'kept'>,
    private readonly transactions: TransactionService,
    private readonly options: TransactionCheckOptions,
  ) {}

  /** See `Mover`. */
  async moveBelow(logOffset: number, maxBytes: number): Promise<boolean> {
    const { store, acks, host, kept } = this.deps;
    const { leader } = this.transactions;
    if (leader === undefined) return false;
    const halves = [...leader.open()].filter(({ physicalOffset }) => physicalOffset < logOffset);
    // The sender knows only the original. Only a master of this release finds the copy, and only through the key index.
    const findsCopies = kept.switch.isOn && store.options.messageIndexEnable;
    const youngFromMs = host.clock.wallMs() - FREQUENT_CHECKS * this.options.transactionCheckInterval;
    const isYoung = ({ storeTimestamp }: Half): boolean => storeTimestamp > youngFromMs;
    if (!findsCopies && halves.some(isYoung)) return false;

    const messages = await this.read(halves, Math.min(maxBytes, MAX_MOVED_BYTES));
    if (messages === undefined) return false;
    // A transaction gets its frequent checks, however short the retention or wrong its sender's clock is.
    if (messages.entries().some(([half, message]) => isYoung(half) && this.isExpired(message))) return false;
    const mayWrite = (): boolean => this.transactions.leader === leader && acks.rejection() === undefined;
    await store.reads.forEach(messages, ([half, message]) => {
      if (mayWrite() && !leader.hasEnded(half)) this.move(half, message);
    });
    return mayWrite() && halves.every((half) => leader.hasEnded(half)) && this.confirm();
  }

  /** @returns undefined if one is missing, or if they are larger than `maxBytes` together */
  private async read(halves: readonly Half[], maxBytes: number): Promise<Map<Half, StoredMessage> | undefined> {
    const { store } = this.deps;
    const messages = new Map<Half, StoredMessage>();
    let bytes = 0;
    await store.reads.forEach(halves, (half) => {
      const record = bytes > maxBytes ? undefined : store.recordAtTrustedOffset(half.physicalOffset);
      if (record === undefined) return;
      bytes += record.length;
      messages.set(half, decodeMessage(Buffer.from(record)));
    });
    return bytes <= maxBytes && messages.size === halves.length ? messages : undefined;
  }

  /** A copy has a new store time, so only the born time keeps it from being moved forever. RocketMQ goes by it too. */
  private isExpired({ bornTimestamp }: StoredMessage): boolean {
    return bornTimestamp < this.deps.store.expiryClock.nowMs() - reservedHoursOf(this.options) * HOUR_MS;
  }

  private move(half: Half, message: StoredMessage): void {
    const { deps, transactions } = this;
    const { store, topics } = deps;
    if (isForDeletedTopic(topics, half.realTopic, half.physicalOffset)) {
      transactions.ended(half, 'discard');
    } else if (this.isExpired(message)) {
      discard(deps, transactions, half, message);
    } else if (store.putDerived(toMoved(withoutDeletedLmqs(topics, message))).status === 'PUT_OK') {
      transactions.ended(half, 'move');
    }
  }

  /** The originals hold their file until their op messages are applied. */
  private async confirm(): Promise<boolean> {
    const { store, acks } = this.deps;
    const end = store.log.maxOffset();
    const code = await new Promise<number>((resolve) => acks.whenSafe(end, true, (answer) => resolve(answer.code)));
    if (code !== ResponseCode.SUCCESS) return false;
    this.transactions.catchUp();
    return true;
  }
}
