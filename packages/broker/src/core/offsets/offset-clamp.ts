import type { BrokerCore } from '../core';

type OffsetClampDeps = Pick<BrokerCore, 'store' | 'state' | 'tables' | 'offsets'>;

/**
 * Lowers the consumer offsets that are past the end of their queue, on disk, before the log continues in a new epoch.
 * Afterwards such an offset would look valid, and its group would skip the new messages (`offset-above-log`). It is
 * left by a truncation, by a power loss, or by a master whose offsets reached this replica while its messages did not.
 */
export class OffsetClamp {
  private isUnsaved = false;
  private saving: Promise<void> = Promise.resolve();
  /** The master and epoch that the offsets are known to refer to. */
  private source: string | undefined;
  /** A truncation may have removed the pop checkpoints or retries of messages that an offset has passed. */
  private isInDoubt = false;

  constructor(private readonly deps: OffsetClampDeps) {
    deps.state.addLongLived({
      name: 'consumer-offsets',
      rewind: (offset) => {
        deps.offsets.invalidateChecks();
        if (offset < deps.store.dispatchedOffset()) this.source = undefined;
        this.isInDoubt ||= offset < Math.max(deps.store.dispatchedOffset(), deps.offsets.share.reliesOnLogTo);
      },
    });
  }

  /** Call once the confirmed log is dispatched, and before accepting messages. @throws HostError */
  async beforeLeading(): Promise<void> {
    const { store, offsets } = this.deps;
    if (offsets.clampTo((topic, queueId) => store.maxOffsetInQueue(topic, queueId))) this.isUnsaved = true;
    await this.save();
  }

  /**
   * Call when the log is a prefix of this master's, before copying its log or its offsets.
   * @param copyAll called if all offsets must be copied again: a lowered one may have been right, and one that relies
   *   on truncated records is too high
   * @throws HostError
   */
  async beforeFollowing(master: string, epoch: number, copyAll: () => void): Promise<void> {
    const { store, offsets } = this.deps;
    const source = `${master} ${epoch}`;
    if (source !== this.source) {
      // Messages that are not dispatched yet count too.
      store.log.rebuildQueueOffsets();
      this.source = source;
      if (offsets.clampTo((topic, queueId) => store.recoveredEndOfQueue(topic, queueId))) {
        this.isUnsaved = true;
        this.isInDoubt = true;
      }
    }
    if (this.isInDoubt) copyAll();
    this.isInDoubt = false;
    await this.save();
  }

  /** Also waits for a save that an earlier role began, and repeats it if it failed. */
  private save(): Promise<void> {
    const { offsets, tables } = this.deps;
    const saved = this.saving.then(async () => {
      if (!this.isUnsaved) return;
      this.isUnsaved = false;
      await offsets.saveAll();
      await tables.synced();
    });
    this.saving = saved.catch(() => {
      this.isUnsaved = true;
    });
    return saved;
  }
}
