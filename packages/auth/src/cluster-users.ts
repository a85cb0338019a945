import { errorFields, type Cancel, type Host, type Lifecycle } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { ResponseCode } from '@batonmq/remoting';
import type { ControlledGroup } from './cluster-scope';
import type { Account, Accounts } from './directory';
import { AuthError } from './errors';
import { MAX_MASTERS, type GroupUsers, type Retention } from './group-users';

/** Minimum refresh interval, so that guessing user names cannot flood the brokers. */
const MIN_PAUSE_MS = 200;
/** Anyone can cause a refresh, so loading large tables may take only this part of the time. */
const CPU_SHARE = 0.05;

/** The responses of a master that rejects this node, or has no user table. */
const REFUSALS: readonly unknown[] = [
  ResponseCode.NO_PERMISSION,
  ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
  ResponseCode.SYSTEM_ERROR,
];

/** Whether a fetch would fail again until an operator acts. Without access control, a master lists no passwords. */
const isRefusal = (error: unknown): boolean =>
  error instanceof AuthError || REFUSALS.includes((error as { responseCode?: number } | undefined)?.responseCode);

/** Where a node gets its users, and how long it keeps them. */
export interface UserSource {
  readonly periodMs: number;
  /** How long the users of a cluster are kept once `groups` lists only other clusters. */
  readonly unlistedMs: number;
  readonly retention: Retention;
  /** The groups of all clusters, also those without a master. Must not reject. */
  groups(): readonly ControlledGroup[] | Promise<readonly ControlledGroup[]>;
  /** Fetches a master's users. @returns a function that builds the accounts; undefined if the broker is not master */
  fetch(masterAddress: string): Promise<(() => Account[]) | undefined>;
  /** Called when a fetch from a cluster has succeeded. */
  onFetched?(): void;
}

/** What is known of one cluster. */
export interface KnownCluster {
  readonly name: string;
  groups: readonly ControlledGroup[];
  /** In the order of lookup. */
  tables: readonly GroupUsers[];
}

interface Cluster extends KnownCluster {
  /** `tables` at the end of the last fetch, and when that fetch began. */
  settled: { readonly tables: readonly GroupUsers[]; readonly askedMs: number };
  listedMs: number;
  /** The groups whose failure has been logged. */
  readonly failing: Set<string>;
  /** Whether a master has refused to list its users since the last successful fetch. */
  hasRefused: boolean;
}

/**
 * The brokers' users, on a node that has no user table: a name server, a controller or a proxy. They are fetched
 * periodically, and on `refresh` at most five times per second. Each cluster is fetched and kept by itself, so neither
 * its size, its outages nor its user names affect another cluster.
 */
export class ClusterUsers implements Accounts, Lifecycle {
  private readonly clusters = new Map<string, Cluster>();
  /** The pending refresh. It has not started yet, so callers that share it get fresh data. */
  private next: Promise<void> | undefined;
  private lastFetchMs = -Infinity;
  /** The clusters that the source has listed last. */
  private listed: ReadonlySet<string> = new Set();
  private isStopped = false;
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly source: UserSource,
  ) {}

  get known(): readonly Readonly<KnownCluster>[] {
    return [...this.clusters.values()];
  }

  /** Adds a cluster that was saved before a restart. */
  restore(saved: KnownCluster): void {
    this.add(saved);
  }

  /** Each cluster's account of this name, as alternatives. A disabled one hides no other. Sends no request. */
  account(username: string): Account | undefined {
    let enabled: Account | undefined;
    let disabled: Account | undefined;
    for (const cluster of this.clusters.values()) {
      const account = this.accountIn(cluster, username);
      if (account?.user.userStatus !== 'enable') disabled ??= account;
      else enabled = enabled === undefined ? account : { ...account, alternative: enabled };
    }
    return enabled ?? disabled;
  }

  /**
   * A signature can belong to any cluster, so the users are known only once each listed cluster has provided its own. A
   * cluster that refuses is not awaited beside others, because it may never have access control.
   */
  whyNoUsers(): string | undefined {
    const all = [...this.clusters.values()];
    const missing = all.filter(({ tables }) => tables.every((table) => this.hasExpired(table)));
    const listed = missing.filter(({ name }) => this.listed.has(name));
    if (listed.some(({ hasRefused }) => !hasRefused)) return 'no master of a cluster has provided them';
    if (missing.length < all.length) return undefined;
    if (listed.length === 0) return 'it knows no broker to fetch them from';
    return 'the masters refuse to provide them (they need access control, and the same cluster credentials)';
  }

  refresh(): Promise<void> {
    this.next ??= this.whenAllowed().then(() => {
      this.next = undefined;
      this.lastFetchMs = this.host.clock.monotonicMs();
      return this.fetchAll();
    });
    return this.next;
  }

  /** Starts the periodic refresh. Does not wait for a first fetch. */
  async start(): Promise<void> {
    this.isStopped = false;
    this.cancel = this.host.timers.every(this.source.periodMs, () => void this.refresh());
  }

  /** Stops the periodic refresh. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.cancel();
  }

  private accountIn({ tables }: Cluster, username: string): Account | undefined {
    for (const table of tables) {
      const account = this.hasExpired(table) ? undefined : table.accounts.get(username);
      if (account !== undefined) return account;
    }
    return undefined;
  }

  private hasExpired({ expiresMs }: GroupUsers): boolean {
    return expiresMs !== Infinity && this.host.clock.monotonicMs() >= expiresMs;
  }

  private add(known: KnownCluster): Cluster {
    const settled = { tables: known.tables, askedMs: -Infinity };
    const listedMs = this.host.clock.monotonicMs();
    const cluster = { ...known, settled, listedMs, failing: new Set<string>(), hasRefused: false };
    this.clusters.set(known.name, cluster);
    return cluster;
  }

  private async whenAllowed(): Promise<void> {
    const loadMs = this.known.flatMap(({ tables }) => tables).reduce((sum, table) => sum + table.loadMs, 0);
    const pauseMs = Math.min(Math.max(MIN_PAUSE_MS, loadMs / CPU_SHARE), this.source.periodMs);
    const waitMs = this.lastFetchMs + pauseMs - this.host.clock.monotonicMs();
    if (waitMs > 0) await sleep(this.host.timers, waitMs);
  }

  private async fetchAll(): Promise<void> {
    if (this.isStopped) return;
    const groups = await this.source.groups();
    if (groups.length === 0) return;
    const nowMs = this.host.clock.monotonicMs();
    const listed = new Set(groups.map(({ clusterName }) => clusterName));
    this.listed = listed;
    for (const { name, listedMs } of this.clusters.values()) {
      if (!listed.has(name) && nowMs - listedMs >= this.source.unlistedMs) this.clusters.delete(name);
    }
    const fetches = Array.from(listed, (name) => {
      const cluster = this.clusters.get(name) ?? this.add({ name, groups: [], tables: [] });
      cluster.groups = groups.filter(({ clusterName }) => clusterName === name);
      cluster.listedMs = nowMs;
      return this.fetchCluster(cluster, nowMs);
    });
    await Promise.all(fetches);
  }

  /** Fetches overlap while a master is slow. `askedMs` keeps an older one from undoing a newer one. */
  private async fetchCluster(cluster: Cluster, askedMs: number): Promise<void> {
    const masters = cluster.groups.flatMap(({ brokerName, masterAddress: address }) =>
      address ? { brokerName, address, askedMs } : [],
    );
    let fetched: GroupUsers[] = [];
    while (masters.length > 0 && fetched.length === 0) {
      await Promise.all(masters.splice(0, MAX_MASTERS).map((master) => this.fetchGroup(cluster, master)));
      fetched = cluster.tables.filter((table) => table.askedMs >= askedMs);
    }
    if (this.isStopped || askedMs < cluster.settled.askedMs) return;
    const { groups, settled } = cluster;
    cluster.tables = this.source.retention({ previous: settled.tables, fetched, groups, askedMs });
    cluster.settled = { tables: cluster.tables, askedMs };
    if (fetched.length > 0) this.source.onFetched?.();
  }

  /** A table is used as soon as it arrives, so that a master that hangs does not delay the changes at the others. */
  private async fetchGroup(
    cluster: Cluster,
    origin: Pick<GroupUsers, 'brokerName' | 'address' | 'askedMs'>,
  ): Promise<void> {
    const { clock, log } = this.host;
    const { brokerName, address, askedMs } = origin;
    try {
      const load = await this.source.fetch(address);
      const former = cluster.tables.find((table) => table.brokerName === brokerName);
      if (load === undefined || askedMs < Math.max(former?.askedMs ?? -Infinity, cluster.settled.askedMs)) return;
      const receivedMs = clock.monotonicMs();
      const accounts = new Map(load().map((one) => [one.user.username, { ...one, cluster: cluster.name }]));
      const table = { ...origin, accounts, loadMs: clock.monotonicMs() - receivedMs, expiresMs: Infinity };
      cluster.tables = former
        ? cluster.tables.map((one) => (one === former ? table : one))
        : [...cluster.tables, table];
      cluster.failing.delete(brokerName);
      cluster.hasRefused = false;
    } catch (error) {
      cluster.hasRefused ||= isRefusal(error);
      if (cluster.failing.has(brokerName)) return;
      cluster.failing.add(brokerName);
      log.warn({ cluster: cluster.name, address, ...errorFields(error) }, 'failed to fetch users from broker');
    }
  }
}
