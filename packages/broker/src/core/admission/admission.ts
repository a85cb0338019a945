import type { MessageStore } from '@batonmq/broker-store';
import { errorFields, type Host, type Scope } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import { CatchUp } from './catch-up';
import { TransferSource, type TransferSourceDeps } from './transfer-source';

const RETRY_MS = { min: 100, max: 5000 };

/** Copies state from the master and resolves when it is durable. Must be idempotent: it is repeated after a failure. */
export type Transfer = (master: TransferSource) => Promise<void>;

export interface AdmissionDeps extends TransferSourceDeps {
  readonly host: Pick<Host, 'log'>;
  readonly store: Pick<MessageStore, 'dispatchedOffset' | 'log'>;
}

/**
 * What a replica must have, besides the log, before it joins the SyncStateSet. Until then it replicates as a learner.
 * Nothing about this is persisted: every process checks once, which also completes stores taken over from RocketMQ.
 */
export class Admission {
  private readonly requirements: { readonly name: string; readonly isMet: () => boolean }[] = [];
  /** The transfers that have not finished, in order. */
  private transfers: { readonly name: string; readonly run: Transfer }[] = [];
  /** The log does not start at offset 0, so the transfers are needed. */
  private lacksLogStart = false;
  private readonly catchUp = new CatchUp();

  constructor(private readonly deps: AdmissionDeps) {}

  /**
   * Keeps this replica out of the SyncStateSet while a condition is false; a member leaves the set when it turns false.
   * @param isMet called before every acknowledgement, so it must be cheap
   */
  require(name: string, isMet: () => boolean): void {
    this.requirements.push({ name, isMet });
  }

  /**
   * Adds a reader of the log that must have nearly caught up after a start, a truncation or a bulk copy. Its later lag
   * does not remove a member from the SyncStateSet.
   * @param isBehind whether a takeover would now wait noticeably for it; must be cheap
   */
  addReader(name: string, isBehind: () => boolean): void {
    this.catchUp.add(name, isBehind);
  }

  /** Makes the readers catch up again before this replica joins. Call it when they may have lost their state. */
  recheckReaders(): void {
    this.catchUp.restart();
  }

  /**
   * Adds a copy of state that is derived from records older than this replica's log. Transfers run in order, once all
   * requirements are met, and only if the log does not start at offset 0.
   */
  addTransfer(name: string, run: Transfer): void {
    this.transfers.push({ name, run });
  }

  /** See `RoleListener.isComplete`. */
  isComplete(uncopiedBytes: number): boolean {
    if (!this.needsTransfer && this.meetsRequirements()) return this.catchUp.update(uncopiedBytes);
    // The readers are checked last. Those of a new replica have caught up with its empty log, which says nothing about
    // the log that it copies while it waits for the other requirements.
    this.catchUp.restart();
    return false;
  }

  /** Whether state from before the start of the log is still to be copied. */
  get needsTransfer(): boolean {
    if (this.transfers.length === 0) return false;
    this.lacksLogStart ||= this.deps.store.log.minOffset() > 0;
    return this.lacksLogStart;
  }

  /** Names of the requirements, transfers and readers that are outstanding. */
  missing(): string[] {
    const unmet = this.requirements.filter(({ isMet }) => !isMet());
    return [...unmet, ...(this.needsTransfer ? this.transfers : [])]
      .map(({ name }) => name)
      .concat(this.catchUp.missing());
  }

  /** This broker is a slave of `masterAddress` until `scope` ends: copies what is missing from there. */
  follow(masterAddress: string, scope: Scope): void {
    const { log } = this.deps.store;
    if (log.minOffset() < 0) {
      const waiting = scope.child('waiting for the log');
      const onAppended = (): void => {
        if (log.minOffset() < 0) return;
        waiting.end();
        this.follow(masterAddress, scope);
      };
      waiting.onEnd(log.onAppended(onAppended));
    } else if (!this.needsTransfer) {
      this.transfers = [];
    } else {
      void this.transfer(new TransferSource(this.deps, masterAddress, scope), new Backoff(RETRY_MS));
    }
  }

  /** This broker is master: its state is the group's from now on. */
  lead(): void {
    // An empty log may yet be filled by another master, from any offset.
    if (this.deps.store.log.minOffset() >= 0) this.transfers = [];
  }

  private meetsRequirements(): boolean {
    return this.requirements.every(({ isMet }) => isMet());
  }

  private async transfer(source: TransferSource, backoff: Backoff): Promise<void> {
    const { log } = this.deps.host;
    const { scope } = source;
    try {
      await source.until(() => this.meetsRequirements());
      for (const { run } of [...this.transfers]) {
        await run(source);
        scope.throwIfEnded();
        this.transfers.shift();
      }
      log.info({ master: source.address }, 'state transfer complete');
    } catch (error) {
      if (scope.hasEnded) return;
      const fields = { master: source.address, missing: this.missing(), ...errorFields(error) };
      log.warn(fields, 'state transfer failed; staying out of the SyncStateSet and retrying');
      scope.timers.after(backoff.next(), () => void this.transfer(source, backoff));
    }
  }
}
