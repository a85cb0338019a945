import type { Effect } from './core/effect';
import type { Entry } from './core/types';
import { RaftError } from './errors';
import { MembershipChanges } from './membership-changes';
import type { RaftNodeOptions } from './node-options';
import { Proposals } from './proposals';
import { Waiters, type Waiter } from './waiters';

type TransferEnd = Extract<Effect, { kind: 'transfer-ended' }>['because'];

/** The calls of a node that wait for their outcome. Add a call before passing it to the core. */
export class PendingCalls {
  readonly proposals: Proposals;
  readonly changes: MembershipChanges;
  /** Resolved with the leader's id. */
  readonly leaderWaits: Waiters<string>;
  private readonly reads: Waiters<void>;
  private readonly readsById = new Map<number, Waiter<void>>();
  private nextReadId = 1;
  private readonly transfers: Waiters<void>;
  private readonly transferring: Waiter<void>[] = [];

  /** @param propose passes a batch of proposals to the core */
  constructor({ host, maxPending }: RaftNodeOptions, propose: (data: readonly Buffer[]) => void) {
    this.proposals = new Proposals(host, maxPending ?? 20_000, propose);
    this.changes = new MembershipChanges(host);
    const hint = 'a majority of the voters must be running';
    this.leaderWaits = new Waiters(host, () => new RaftError('TIMEOUT', 'no leader was elected in time', { hint }));
    this.reads = new Waiters(host, () => new RaftError('TIMEOUT', 'no majority confirmed the leader in time'));
    this.transfers = new Waiters(host, () => new RaftError('TIMEOUT', 'leadership transfer timed out'));
  }

  /** @returns the id by which the core reports the outcome */
  addRead(timeoutMs: number, resolve: () => void, reject: (error: Error) => void): number {
    const id = this.nextReadId++;
    const forget = (): boolean => this.readsById.delete(id);
    const waiter = this.reads.add(
      timeoutMs,
      () => {
        forget();
        resolve();
      },
      (error) => {
        forget();
        reject(error);
      },
    );
    this.readsById.set(id, waiter);
    return id;
  }

  /** Undefined if the read has timed out. */
  read(id: number): Waiter<void> | undefined {
    return this.readsById.get(id);
  }

  addTransfer(timeoutMs: number, resolve: () => void, reject: (error: Error) => void): void {
    this.transferring.push(this.transfers.add(timeoutMs, resolve, reject));
  }

  transferEnded(because: TransferEnd, notLeader: () => RaftError): void {
    const waiter = this.transferring.shift();
    if (because === 'handed-over') waiter?.resolve();
    else if (because === 'not-leader') waiter?.reject(notLeader());
    else if (because === 'timeout') waiter?.reject(new RaftError('TIMEOUT', 'the successor did not take over in time'));
    else waiter?.reject(new RaftError('DROPPED', 'no eligible follower for the leadership transfer'));
  }

  /** @param result of the state machine, for a data entry */
  applied(entry: Entry, result: Buffer | undefined): void {
    this.proposals.applied(entry, result);
    this.changes.applied(entry);
  }

  /** A snapshot replaced the log up to `index`. */
  skipped(index: number): void {
    this.changes.skipped(index);
    this.proposals.skipped(index);
  }

  rejectAll(reason: RaftError): void {
    for (const calls of [this.proposals, this.changes, this.leaderWaits, this.reads, this.transfers]) {
      calls.rejectAll(reason);
    }
  }
}
