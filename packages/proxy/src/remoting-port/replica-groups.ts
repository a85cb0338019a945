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
/** By then, no client has a route to a group that the name servers have stopped listing. */
const FORGET_MS = 600_000;
const POLL_MS = 1000;

/** Undefined without access control. */
type User = string | undefined;

interface Group {
  listedMs: number;
  /** Set while the name servers list no master. */
  masterlessSinceMs: number | undefined;
  /** The last listed master, until other replicas are listed without it. */
  lastMaster: string | undefined;
  /** The users whose requests have failed since the group was last listed. */
  readonly failedUsers: Set<User>;
  /** By request code and user, because a master can reject one kind of request only: sends, if its disk is full. */
  readonly outages: Map<string, { readonly sinceMs: number; lastMs: number }>;
}

const keyOf = (code: number, user: User): string => `${code} ${user ?? ''}`;

/**
 * Tracks which replica groups exist and since when each has been failing, so that requests wait for a failover once per
 * outage and afterwards fail as fast as on a direct connection. Polls the name servers from its first use.
 * A user can make its own requests fail, so failures count only for that user.
 */
export class ReplicaGroups {
  private readonly groups = new Map<string, Group>();
  private cancelPoll: Cancel | undefined;
  private watchedSinceMs = 0;

  /** @param onUpdate called after each poll, and when a master changes */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly table: Pick<MasterTable, 'cachedMaster' | 'cachedReplicas' | 'refresh' | 'onNewMaster'>,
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
    if (this.groups.size === 0) await this.table.refresh().then(() => this.update());
    const rank = (name: string): number => (this.table.cachedMaster(name) === undefined ? 1 : 0);
    return [...this.groups.keys()].sort((a, b) => rank(a) - rank(b));
  }

  /** The brokers that serve consumers now, one per group at most. */
  addresses(): string[] {
    return [...this.groups].flatMap(([name, { failedUsers }]) => {
      const [anyFailed] = failedUsers;
      return this.table.cachedMaster(name) ?? this.substitute(name, true, anyFailed) ?? [];
    });
  }

  /**
   * Where a direct client would send a request while no master is listed: to the last master of a group that is not
   * listed at all, as after the restart of a name server; or to a slave, once no election is expected.
   */
  substitute(name: string, slaveWillDo: boolean, user: User): string | undefined {
    if (this.table.cachedMaster(name) !== undefined) return undefined;
    const [slave] = this.table.cachedReplicas.get(name) ?? [];
    const group = this.groups.get(name);
    if (slave === undefined) return group?.failedUsers.has(user) ? undefined : group?.lastMaster;
    return slaveWillDo && !this.expectsElection(name) ? slave : undefined;
  }

  /** Records a failed attempt. @returns whether the outage is recent enough to wait for its end */
  failed(name: string, code: number, user: User): boolean {
    const group = this.groups.get(name);
    if (group === undefined) return this.expectsElection(name);
    if (this.table.cachedMaster(name) === undefined) {
      group.failedUsers.add(user);
      return this.expectsElection(name);
    }
    const nowMs = this.host.clock.monotonicMs();
    const key = keyOf(code, user);
    let outage = group.outages.get(key);
    if (outage === undefined || nowMs - outage.lastMs > OUTAGE_GAP_MS) {
      outage = { sinceMs: nowMs, lastMs: nowMs };
      group.outages.set(key, outage);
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
    const outages = this.groups.get(name)?.outages;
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
    const nowMs = this.host.clock.monotonicMs();
    const group = this.groups.get(name);
    if (group === undefined) return nowMs - this.watchedSinceMs;
    group.masterlessSinceMs ??= nowMs;
    return nowMs - group.masterlessSinceMs;
  }

  private poll(): void {
    // Without name servers the last table stays in use; the readiness probe reports their loss.
    const update = (): void => this.update();
    this.table.refresh().then(update, update);
  }

  private update(): void {
    const { table, groups } = this;
    const nowMs = this.host.clock.monotonicMs();
    for (const name of table.cachedReplicas.keys()) {
      if (!groups.has(name)) {
        groups.set(name, {
          listedMs: nowMs,
          masterlessSinceMs: undefined,
          lastMaster: undefined,
          failedUsers: new Set(),
          outages: new Map(),
        });
      }
    }
    for (const [name, group] of groups) {
      const master = table.cachedMaster(name);
      group.masterlessSinceMs = master === undefined ? (group.masterlessSinceMs ?? nowMs) : undefined;
      if (table.cachedReplicas.has(name)) {
        if (master !== group.lastMaster || group.failedUsers.size > 0) group.outages.clear();
        group.failedUsers.clear();
        group.lastMaster = master;
        group.listedMs = nowMs;
      } else if (nowMs - group.listedMs > FORGET_MS) {
        groups.delete(name);
      }
    }
    this.onUpdate();
  }
}
