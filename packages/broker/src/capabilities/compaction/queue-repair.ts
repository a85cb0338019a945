import type { MessageStore } from '@batonmq/broker-store';
import { Scope, errorFields, type Host } from '@batonmq/host';
import { Backoff, sleep } from '@batonmq/host/internals';
import { TransferSource, type TransferSourceDeps } from '../../core/admission/transfer-source';
import type { DamagedQueue } from '../../core/storage/damaged-queue';
import { BrokerError } from '../../errors';
import { pullPage } from './compacted-transfer';
import type { CompactionCheckpoint } from './compaction-checkpoint';
import type { CompactedQueue } from './files/compacted-queue';
import type { QueueCopier, QueueCopy } from './queue-copier';

/** No peers are known right after a start. */
const PAUSE_MS = { min: 250, max: 10_000 };

export interface QueueRepairDeps extends TransferSourceDeps {
  readonly host: Pick<Host, 'log' | 'timers'>;
  readonly store: Pick<MessageStore, 'dispatchedOffset' | 'minOffsetInQueue'>;
  readonly copier: QueueCopier;
  readonly marks: CompactionCheckpoint;
  /** Addresses of the replicas whose history equals this one up to the start of the log. */
  readonly peers: () => Promise<readonly string[]>;
}

/** Appends messages to `target` from queue offset `from` on, but none from `below` on. @returns where to continue */
type Source = (target: CompactedQueue, from: number, below: number) => Promise<number>;

/**
 * Replaces damaged compacted queues. The messages that are older than the log come from another replica; the copier
 * then adds the rest. Failures are retried with exponential backoff.
 */
export class QueueRepair {
  private readonly scope: Scope;
  private isScheduled = false;
  /** Refills share a staging directory, so they run one after the other. */
  private refills: Promise<unknown> = Promise.resolve();
  /** The last exchange of files. Unlike a refill, it never waits for another replica. */
  private exchange: Promise<void> | undefined;

  constructor(private readonly deps: QueueRepairDeps) {
    this.scope = new Scope(deps.host, 'the repair of compacted queues');
  }

  /** Begins to repair, unless that is under way. */
  wake(): void {
    if (this.isScheduled || this.scope.hasEnded) return;
    this.isScheduled = true;
    this.scope.timers.after(0, () => void this.repairAll(new Backoff(PAUSE_MS)));
  }

  async stop(): Promise<void> {
    this.scope.end();
    await this.exchange?.catch(() => {});
  }

  list(): DamagedQueue[] {
    return this.deps.copier.damaged().map((copy) => {
      const { topic, queueId } = copy;
      return { topic, queueId, to: this.logStartOf(copy), giveUp: () => this.giveUp(copy) };
    });
  }

  private async giveUp(copy: QueueCopy): Promise<void> {
    await this.refill(copy, (target, _from, below) => copy.queue.salvage(target, below).then(() => below));
    this.deps.host.log.warn({ queue: copy.name }, 'gave up the damaged messages of a compacted queue');
  }

  private async repairAll(backoff: Backoff): Promise<void> {
    const { copier } = this.deps;
    for (const copy of copier.damaged()) {
      await this.repair(copy);
      // A repair from the log awaits no I/O, and writes the whole checkpoint.
      await sleep(this.scope.timers, 0);
    }
    this.isScheduled = copier.damaged().length > 0 && !this.scope.hasEnded;
    if (this.isScheduled) this.scope.timers.after(backoff.next(), () => void this.repairAll(backoff));
  }

  private async repair(copy: QueueCopy): Promise<void> {
    const { host, peers } = this.deps;
    for (const peer of this.logStartOf(copy) === 0 ? [undefined] : await peers()) {
      try {
        await this.refill(copy, this.sourceAt(peer, copy));
        return host.log.warn({ queue: copy.name, from: peer ?? 'the log' }, 'repaired damaged compacted queue');
      } catch (error) {
        if (this.scope.hasEnded) return;
        host.log.warn({ queue: copy.name, peer, ...errorFields(error) }, 'failed to repair compacted queue; retrying');
      }
    }
  }

  private sourceAt(peer: string | undefined, { topic, queueId }: QueueCopy): Source {
    return async (target, position, below) => {
      if (peer === undefined) throw new BrokerError('TRANSFER_FAILED', 'the start of the queue has left the log');
      const source = new TransferSource(this.deps, peer, this.scope);
      const { records, next } = await pullPage(source, { topic, queueId, position });
      target.append(records, below);
      return next > position ? Math.min(next, below) : below;
    };
  }

  private refill(copy: QueueCopy, source: Source): Promise<void> {
    const refill = this.refills.then(() => this.replace(copy, source));
    this.refills = refill.catch(() => {});
    return refill;
  }

  /** The damaged files stay in place until their replacement is complete and durable. */
  private async replace(copy: QueueCopy, source: Source): Promise<void> {
    const { copier } = this.deps;
    await copy.queue.whenSettled();
    this.scope.throwIfEnded();
    if (!copier.isOpen(copy)) return;
    const staged = copy.queue.stage();
    let position = 0;
    // The log may expire further meanwhile.
    while (position < this.logStartOf(copy)) {
      position = await source(staged, position, this.logStartOf(copy));
      if (position >= this.logStartOf(copy)) await staged.sync();
      this.scope.throwIfEnded();
      if (!copier.isOpen(copy)) return;
    }
    this.exchange = this.exchangeFiles(copy, staged, position);
    await this.exchange;
  }

  /** @param position `staged` has the messages below this queue offset, and the log has the others */
  private async exchangeFiles(copy: QueueCopy, staged: CompactedQueue, position: number): Promise<void> {
    const { copier, marks } = this.deps;
    // This also holds the log from `position` on. The mark must be durable first, or a start would load mixed files.
    marks.lower(copy.name, position);
    await marks.write();
    if (copier.isOpen(copy)) await copy.queue.replaceWith(staged);
    if (!copier.isOpen(copy)) return;
    marks.setRepaired(copy.name, position, staged.count);
    copier.reopen(copy);
    await marks.write();
  }

  private logStartOf({ topic, queueId }: QueueCopy): number {
    return this.deps.store.minOffsetInQueue(topic, queueId);
  }
}
