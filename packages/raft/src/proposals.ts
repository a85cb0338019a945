import type { Host } from '@batonmq/host';
import type { Entry } from './core/types';
import { Deadlines } from './deadlines';
import { RaftError } from './errors';
import { MAX_PROPOSAL_BYTES } from './node-options';

/** A pending proposal. Only its first outcome counts. */
interface Pending {
  readonly data: Buffer;
  readonly deadlineMs: number;
  readonly resolve: (result: Buffer) => void;
  readonly reject: (error: Error) => void;
  /** The term in which it was appended. */
  term: number;
  settled: boolean;
}

/** Proposals per event-loop tick, bounded so that heartbeats stay on time. */
const SLICE = 512;
const NOTHING = Buffer.alloc(0);

/** Batches the proposals of a tick and settles each when the entry at its index, its own or another, is applied. */
export class Proposals {
  private queued: Pending[] = [];
  /** Batches passed to the core that have no index yet. */
  private offered: Pending[][] = [];
  private readonly placedAt = new Map<number, Pending>();
  private waiting = 0;
  private scheduled = false;
  private readonly deadlines: Deadlines<Pending>;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly maxPending: number,
    private readonly offer: (data: readonly Buffer[]) => void,
  ) {
    this.deadlines = new Deadlines(
      host,
      () => this.all().filter(({ settled }) => !settled),
      (late) => this.reject(late, unknown('the proposal was not committed in time')),
    );
  }

  add(data: Buffer, timeoutMs: number, resolve: (result: Buffer) => void, reject: (error: Error) => void): void {
    if (data.length > MAX_PROPOSAL_BYTES) {
      return reject(new RaftError('DROPPED', `a proposal of ${data.length} B, limit ${MAX_PROPOSAL_BYTES} B`));
    }
    if (this.waiting >= this.maxPending) {
      return reject(new RaftError('DROPPED', `${this.maxPending} proposals are pending`, { hint: 'propose slower' }));
    }
    const deadlineMs = this.host.clock.monotonicMs() + timeoutMs;
    this.waiting++;
    this.queued.push({ data, deadlineMs, resolve, reject, term: 0, settled: false });
    this.deadlines.add(deadlineMs);
    this.schedule();
  }

  private schedule(): void {
    if (this.scheduled) return;
    this.scheduled = true;
    // When idle, flush immediately for latency; under load, batch until the end of the tick.
    if (this.placedAt.size === 0 && this.offered.length === 0) void Promise.resolve().then(() => this.flush());
    else this.host.timers.endOfTick(() => this.flush());
  }

  private flush(): void {
    this.scheduled = false;
    const batch = this.queued.splice(0, SLICE).filter(({ settled }) => !settled);
    if (this.queued.length > 0) this.schedule();
    if (batch.length === 0) return;
    this.offered.push(batch);
    this.offer(batch.map(({ data }) => data));
  }

  /** The oldest offered batch was appended at `firstIndex`. */
  placed(firstIndex: number, term: number): void {
    this.offered.shift()?.forEach((pending, i) => {
      pending.term = term;
      const former = this.placedAt.get(firstIndex + i);
      // An entry from this node's earlier term was truncated locally, but may survive on other nodes.
      if (former !== undefined) this.reject(former, unknown('the proposal was replaced by another leader'));
      this.placedAt.set(firstIndex + i, pending);
    });
  }

  rejected(error: RaftError): void {
    for (const pending of this.offered.shift() ?? []) this.reject(pending, error);
  }

  applied(entry: Entry, result: Buffer | undefined): void {
    const pending = this.placedAt.get(entry.index);
    if (pending === undefined) return;
    this.placedAt.delete(entry.index);
    if (pending.term === entry.term) this.resolve(pending, result ?? NOTHING);
    else this.reject(pending, new RaftError('DROPPED', `replaced by an entry of the leader of term ${entry.term}`));
  }

  /** A snapshot replaced the log up to `index`, so the outcome of proposals in that range is unknown. */
  skipped(index: number): void {
    const because = unknown('a snapshot replaced the log');
    for (const [at, pending] of this.placedAt) {
      if (at > index) continue;
      this.placedAt.delete(at);
      this.reject(pending, because);
    }
  }

  rejectAll(error: RaftError): void {
    for (const pending of this.all()) this.reject(pending, error);
    this.queued = [];
    this.offered = [];
    this.placedAt.clear();
    this.deadlines.stop();
  }

  private resolve(pending: Pending, result: Buffer): void {
    if (pending.settled) return;
    pending.settled = true;
    this.waiting--;
    pending.resolve(result);
  }

  private reject(pending: Pending, error: RaftError): void {
    if (pending.settled) return;
    pending.settled = true;
    this.waiting--;
    pending.reject(error);
  }

  private all(): Pending[] {
    return [...this.queued, ...this.offered.flat(), ...this.placedAt.values()];
  }
}

function unknown(why: string): RaftError {
  return new RaftError('TIMEOUT', why, { hint: 'the outcome is unknown: the proposal may still be committed' });
}
