import type { MasterTable } from '@batonmq/cluster-client';
import type { Cancel, Host } from '@batonmq/host';

/** How long requests wait for a group to recover, from the start of its outage. An election ends well within it. */
const OUTAGE_WAIT_MS = 3000;
/**
 * How long routes still show a master. It covers an election that first needs a new controller, because a client that
 * is shown no master avoids the group until its next refresh, which Java does every 30 s.
 */
const ROUTED_OUTAGE_MS = 15_000;
/** Failures that are further apart belong to different outages. */
const OUTAGE_GAP_MS = 30_000;
const POLL_MS = 1000;

/** Undefined without access control. */
type User = string | undefined;

interface Outage {
  readonly sinceMs: number;
  lastMs: number;
}

type Table = Pick<
  MasterTable,
  | 'groups'
  | 'cachedMaster'
  | 'cachedReplicas'
  | 'unlistedMaster'
  | 'noteFailure'
  | 'masterlessMs'
  | 'refresh'
  | 'onNewMaster'
>;

const keyOf = (code: number, user: User): string => `${code} ${user ?? ''}`;

/**
 * Decides how long the remoting port waits for a failing replica group: once per outage, after which requests fail as
 * fast as on a direct connection. Polls the name servers from its first use.
 */
export class ReplicaGroups {
  /**
   * The failures of listed masters, by group and then by request code and user. A master can reject one kind of request
   * only, such as sends on a full disk, and a user can make its own requests fail.
   */
  private readonly outages = new Map<string, Map<string, Outage>>();
  private cancelPoll: Cancel | undefined;
  private watchedSinceMs = 0;

  /** @param onUpdate called after each poll, and when a master changes */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly table: Table,
    private readonly onUpdate: () => void,
  ) {
    table.onNewMaster(() => this.update());
  }

  /** Starts polling, unless it has been started before. */
  watch(): void {
    if (this.cancelPoll !== undefined) return;
    this.watchedSinceMs = this.host.clock.monotonicMs();
    this.cancelPoll = this.host.timers.every(POLL_MS, () => this.poll());
    this.update();
  }

  stop(): void {
    this.cancelPoll?.();
    this.cancelPoll = () => {};
  }

  /**
   * All groups that a client may have in its routes, those with a master first.
   * @throws ClientError NO_NAME_SERVER, REQUEST_FAILED if none is known yet
   */
  async names(): Promise<readonly string[]> {
    const { table } = this;
    if (table.groups.size === 0) await table.refresh().then(() => this.update());
    const rank = (name: string): number => (table.cachedMaster(name) === undefined ? 1 : 0);
    return [...table.groups.keys()].sort((a, b) => rank(a) - rank(b));
  }

  /** The brokers that serve consumers now, one per group at most. */
  addresses(): string[] {
    return [...this.table.groups].flatMap(([name, group]) => {
      const [anyFailed] = group.state === 'unlisted' ? group.failedUsers : [];
      return this.table.cachedMaster(name) ?? this.substitute(name, true, anyFailed) ?? [];
    });
  }

  /**
   * Where a direct client would send a request while no master is listed: to the last master of an unlisted group, or
   * to a slave, once no election is expected.
   */
  substitute(name: string, slaveWillDo: boolean, user: User): string | undefined {
    const { table } = this;
    if (table.groups.get(name)?.state !== 'masterless') return table.unlistedMaster(name, user);
    return slaveWillDo && !this.expectsElection(name) ? table.cachedReplicas.get(name)?.[0] : undefined;
  }

  /** Records a failed attempt. @returns whether the outage is recent enough to wait for its end */
  failed(name: string, code: number, user: User): boolean {
    this.table.noteFailure(name, user);
    const group = this.table.groups.get(name);
    if (group?.state !== 'listed') return this.expectsElection(name);

    const nowMs = this.host.clock.monotonicMs();
    const outages = this.outages.getOrInsertComputed(name, () => new Map());
    const key = keyOf(code, user);
    let outage = outages.get(key);
    if (outage === undefined || outage.sinceMs < group.sinceMs || nowMs - outage.lastMs > OUTAGE_GAP_MS) {
      outage = { sinceMs: nowMs, lastMs: nowMs };
      outages.set(key, outage);
    }
    const endMs = outage.sinceMs + OUTAGE_WAIT_MS;
    if (outage.lastMs < endMs && nowMs >= endMs) {
      this.host.log.warn({ brokerName: name, request: code, user }, 'requests keep failing: no longer retrying them');
    }
    outage.lastMs = nowMs;
    return nowMs < endMs;
  }

  /** Records that the master has served a request. */
  served(name: string, code: number, user: User): void {
    const outages = this.outages.get(name);
    if (outages?.size) outages.delete(keyOf(code, user));
  }

  /** Whether a group for which a name server has just listed no master may be about to get one. */
  isOutageRecent(name: string): boolean {
    return this.masterlessMs(name) < ROUTED_OUTAGE_MS;
  }

  private expectsElection(name: string): boolean {
    return this.masterlessMs(name) < OUTAGE_WAIT_MS;
  }

  private masterlessMs(name: string): number {
    return this.table.masterlessMs(name) ?? this.host.clock.monotonicMs() - this.watchedSinceMs;
  }

  private poll(): void {
    // Without name servers the last table stays in use; the readiness probe reports their loss.
    const update = (): void => this.update();
    this.table.refresh().then(update, update);
  }

  private update(): void {
    for (const name of this.outages.keys()) if (!this.table.groups.has(name)) this.outages.delete(name);
    this.onUpdate();
  }
}
