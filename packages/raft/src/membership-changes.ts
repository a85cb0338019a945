import type { Host } from '@batonmq/host';
import { isJoint } from './core/configuration';
import type { ChangeRejection } from './core/effect';
import type { Entry } from './core/types';
import { RaftError } from './errors';
import { decodeConfiguration } from './proto/configuration';
import { Waiters, type Waiter } from './waiters';

const TEXTS: Readonly<Record<Exclude<ChangeRejection, 'not-leader'>, string>> = {
  transferring: 'leadership transfer in progress',
  'not-ready': 'the leader has not yet committed an entry in its term',
  'in-progress': 'another membership change is in progress',
  'not-caught-up': 'a new voter must first be a live learner that has caught up',
  'no-voters': 'no voters would remain',
  'no-quorum': 'no majority of the resulting voters is reachable',
};

/** Tracks pending membership changes. Each completes when the resulting non-joint configuration is applied. */
export class MembershipChanges {
  private readonly waiters: Waiters<void>;
  private readonly offered: Waiter<void>[] = [];
  private placed: { readonly index: number; readonly term: number; readonly waiter: Waiter<void> }[] = [];

  constructor(host: Pick<Host, 'clock' | 'timers'>) {
    const hint = 'it may still be committed: see status().configuration';
    this.waiters = new Waiters(host, () => new RaftError('TIMEOUT', 'the membership change timed out', { hint }));
  }

  /** Call before passing the change to the core. */
  add(timeoutMs: number, resolve: () => void, reject: (error: Error) => void): void {
    this.offered.push(this.waiters.add(timeoutMs, resolve, reject));
  }

  accepted(index: number, term: number, appliedIndex: number): void {
    const waiter = this.offered.shift();
    if (waiter === undefined) return;
    if (index <= appliedIndex) waiter.resolve();
    else this.placed.push({ index, term, waiter });
  }

  rejected(because: ChangeRejection, notLeader: () => RaftError): void {
    const error =
      because === 'not-leader'
        ? notLeader()
        : new RaftError('DROPPED', `membership change rejected: ${TEXTS[because]}`, { because });
    this.offered.shift()?.reject(error);
  }

  applied(entry: Entry): void {
    if (this.placed.length === 0) return;
    this.placed = this.placed.filter(({ index, term, waiter }) => {
      if (entry.index < index) return true;
      if (entry.index === index && entry.term !== term) {
        waiter.reject(new RaftError('DROPPED', `replaced by an entry of the leader of term ${entry.term}`));
        return false;
      }
      if (entry.kind !== 'config' || isJoint(decodeConfiguration(entry.data, entry.index))) return true;
      waiter.resolve();
      return false;
    });
  }

  /** A snapshot replaced the log up to `index`, so the outcome of changes in that range is unknown. */
  skipped(index: number): void {
    const unknown = this.placed.filter((change) => change.index <= index);
    this.placed = this.placed.filter((change) => change.index > index);
    for (const { waiter } of unknown) waiter.reject(new RaftError('TIMEOUT', 'a snapshot replaced the log'));
  }

  rejectAll(error: RaftError): void {
    this.offered.length = 0;
    this.placed = [];
    this.waiters.rejectAll(error);
  }
}
