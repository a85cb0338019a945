import type { Random } from '@batonmq/host';
import { ChurnSet } from '@batonmq/host/internals';
import { LRUCache } from '@batonmq/host/lru-cache';
import { ChangeLog, type Pages } from '../metadata/change-log';

/** The changes to a table since a token. */
export interface TableDelta {
  /** The changed keys. A key that is not in the table was deleted. */
  readonly keys: readonly string[];
  /** The token for the next request. */
  readonly token: string;
  readonly more: boolean;
}

/** Maps another replica's position (`theirs`) to the local position with the same content (`own`). */
interface SyncPoint {
  readonly term: string;
  readonly theirs: number;
  readonly own: number;
}

const MAX_SYNC_POINTS = 1000;
const MAX_TERMS = 100;
/** A reader whose round was evicted begins a new one. */
const MAX_ROUNDS = 8;

/**
 * Incremental sync state of the consumer offsets. A slave maps its master's positions to its own. After a failover it
 * can therefore serve deltas for the old master's tokens, and no replica needs a full sync.
 */
export class OffsetSyncState {
  readonly order = new ChangeLog();
  /** The copied offsets are true only of a commit log that reaches this offset. */
  reliesOnLogTo = 0;
  /** A random id per period as master. A deposed master may lose changes, so its old positions must not be reused. */
  private term: string;
  /** Previous terms and their end positions. */
  private readonly terms = new LRUCache<string, number>({ max: MAX_TERMS });
  private syncPoints: SyncPoint[] = [];
  /** On a slave: the master's token for the synced state. */
  private copied: string | undefined;
  /** Keys that a slave changed locally, unknown to its master. */
  private readonly own = new ChurnSet<string>();
  /** The remaining pages of the copies in progress, by the token for the next page. */
  private readonly rounds = new LRUCache<string, Pages>({ max: MAX_ROUNDS });
  private pageNumber = 0;

  constructor(private readonly random: Pick<Random, 'bytes'>) {
    this.term = random.bytes(6).toString('hex');
  }

  /**
   * @param isCopied whether the change came from the master
   * @param weight see `ChangeLog.touch`
   */
  changed(key: string, isThere: boolean, isCopied: boolean, weight = 1): void {
    if (isThere) this.order.touch(key, weight);
    else this.order.remove(key);
    if (isCopied) this.own.delete(key);
    else if (this.copied !== undefined) this.own.add(key);
  }

  /** The token to send to a master. */
  get token(): string {
    return this.copied ?? this.present;
  }

  /** This replica's own token for the current state. */
  get present(): string {
    return this.tokenOf(this.order.position);
  }

  /** Makes the next sync copy all offsets. */
  restart(): void {
    this.copied = 'none';
    this.reliesOnLogTo = 0;
  }

  /** Records that the table is synced up to the master's `token`. */
  isAt(token: string): void {
    this.copied = token;
    const [term, theirs] = parseToken(token);
    this.syncPoints.push({ term, theirs, own: this.order.position });
    if (this.syncPoints.length > MAX_SYNC_POINTS) this.syncPoints = this.syncPoints.slice(-MAX_SYNC_POINTS / 2);
  }

  /** Starts a new term as master and publishes the changes made locally as a slave. */
  lead(): void {
    this.terms.set(this.term, this.order.position);
    this.term = this.random.bytes(6).toString('hex');
    this.copied = undefined;
    this.rounds.clear();
    for (const key of this.own) this.order.repeat(key);
    this.own.clear();
  }

  /** The keys of a round of pages are fixed at its first page, so it ends however fast they change. */
  deltaSince(token: string, limit: number): TableDelta {
    const [since = ''] = token.split('/', 1);
    const known = this.positionOf(since);
    const round = this.rounds.get(token) ?? this.order.pagesAfter(known ?? 0, limit);
    this.rounds.delete(token);
    const keys = round.pages.shift() ?? [];
    if (round.pages.length === 0) return { keys, token: this.tokenOf(round.position), more: false };
    this.pageNumber += 1;
    const next = `${known === undefined ? 'none' : since}/${this.term}.${this.pageNumber}`;
    this.rounds.set(next, round);
    return { keys, token: next, more: true };
  }

  private positionOf(token: string): number | undefined {
    const [term, theirs] = parseToken(token);
    const end = term === this.term ? this.order.position : this.terms.get(term);
    const position = end === undefined ? this.syncedPosition(term, theirs) : theirs <= end ? theirs : undefined;
    return position !== undefined && this.order.knows(position) ? position : undefined;
  }

  private syncedPosition(term: string, theirs: number): number | undefined {
    // A replica that is ahead keeps its newer offsets from the previous master.
    return this.syncPoints.findLast((one) => one.term === term && one.theirs <= theirs)?.own;
  }

  private tokenOf(position: number): string {
    return `${this.term}-${position}`;
  }
}

function parseToken(token: string): [term: string, position: number] {
  const dash = token.lastIndexOf('-');
  return [token.slice(0, dash), Number(token.slice(dash + 1))];
}
