import { HALF_TOPIC, OP_TOPIC, type StoredMessage } from '@batonmq/message';
import type { BrokerCore } from '../../core/core';
import type { JavaAdapter, Leader, LeaderLog, StateMachine } from '../../state/state-machine';
import { TRANSACTION_GROUP, halfOf, offsetsOf, type Half } from './half-message';

export const TRANSACTION_STATE = 'open-transactions';

/** The commit log offset below which all half messages are resolved. It only shortens a rebuild: op messages decide. */
export type ResolvedBelow = number;

/**
 * Derives the open transactions from the half and op queues.
 * @source TransactionalMessageServiceImpl
 */
export class OpenTransactions<L extends Leader<ResolvedBelow> = Leader<ResolvedBelow>> implements StateMachine<
  ResolvedBelow,
  readonly Half[],
  L
> {
  readonly name = TRANSACTION_STATE;
  readonly inputs = [{ topic: HALF_TOPIC }, { topic: OP_TOPIC }];
  /** By half queue offset, oldest first. */
  readonly halves = new Map<number, Half>();

  constructor(
    private readonly deps: Pick<BrokerCore, 'store' | 'offsets' | 'role'>,
    readonly lead: (log: LeaderLog, progress: ResolvedBelow | undefined) => L,
  ) {}

  apply(record: StoredMessage, resolvedBelow: ResolvedBelow = 0): void {
    if (record.topic === OP_TOPIC) {
      for (const offset of offsetsOf(record)) this.halves.delete(offset);
      return;
    }
    const half = halfOf(record);
    if (half !== undefined && half.physicalOffset >= resolvedBelow) this.halves.set(half.offset, half);
  }

  advance(resolvedBelow: ResolvedBelow): void {
    for (const { offset, physicalOffset } of this.halves.values()) {
      if (physicalOffset >= resolvedBelow) return;
      this.halves.delete(offset);
    }
  }

  snapshot(): readonly Half[] {
    return [...this.halves.values()];
  }

  restore(halves: readonly Half[] = []): void {
    this.halves.clear();
    for (const half of halves) this.halves.set(half.offset, half);
  }

  replayFrom(resolvedBelow: ResolvedBelow): number {
    return resolvedBelow;
  }

  neededFrom(): number {
    return this.halves.values().next().value?.physicalOffset ?? Infinity;
  }

  /**
   * Java keeps its progress as consumer offsets of the two queues. It also puts a half message again when it checks it,
   * and then only that offset says that the original is obsolete.
   */
  readonly java: JavaAdapter<ResolvedBelow> = {
    importFiles: () => this.imported(),
    importPolled: (_body, current = 0) => {
      const imported = this.imported();
      return imported !== undefined && imported > current ? imported : undefined;
    },
    prepareExport: (_progress, appliedOffset) => {
      const { store, offsets, role } = this.deps;
      const from = Math.min(this.neededFrom(), appliedOffset);
      const ends = [HALF_TOPIC, OP_TOPIC].map((topic) => [topic, store.queueOffsetAt(topic, 0, from)] as const);
      return () => {
        // A slave copies the offsets of its master.
        if (role.isMaster) for (const [topic, offset] of ends) offsets.commit(topic, TRANSACTION_GROUP, 0, offset);
      };
    },
  };

  private imported(): ResolvedBelow | undefined {
    const { store, offsets } = this.deps;
    const next = Math.min(offsets.query(HALF_TOPIC, TRANSACTION_GROUP, 0) ?? 0, store.maxOffsetInQueue(HALF_TOPIC, 0));
    return next > store.minOffsetInQueue(HALF_TOPIC, 0) ? store.logOffsetOf(HALF_TOPIC, 0, next - 1) + 1 : undefined;
  }
}
