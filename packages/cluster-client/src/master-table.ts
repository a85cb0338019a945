import type { Host } from '@batonmq/host';
import type { MasterLookup } from './master-call';
import type { NameServers } from './name-servers';
import { MASTER_ID } from './topic-route';

/** By then, no client has a route to a group that the name servers have stopped listing. */
const FORGET_MS = 600_000;

/** Undefined without access control. */
type User = string | undefined;

/**
 * What the name servers last said about a replica group. `sinceMs` is monotonic: since when it has had this master, or
 * has been without a listed one.
 */
export type GroupRecord =
  | { readonly state: 'listed'; readonly sinceMs: number; readonly master: string }
  /** Only slaves are listed, as during a failover. */
  | { readonly state: 'masterless'; readonly sinceMs: number }
  /** No replica is listed. That also holds after the restart of a name server, until the brokers register again. */
  | {
      readonly state: 'unlisted';
      readonly sinceMs: number;
      readonly unlistedMs: number;
      readonly lastMaster: string | undefined;
      /** A user can make its own requests fail, so a failure counts only for that user. */
      readonly failedUsers: Set<User>;
    };

/** Caches the masters of all replica groups. Lookups reject with ClientError NO_NAME_SERVER or REQUEST_FAILED. */
export class MasterTable implements MasterLookup {
  private readonly records = new Map<string, GroupRecord>();
  private replicas: ReadonlyMap<string, readonly string[]> = new Map();
  private byCluster: ReadonlyMap<string, readonly string[]> = new Map();
  /** A group that a caller has missed since the last request. */
  private needed: string | undefined;
  private inFlight: Promise<void> | undefined;
  private readonly listeners: (() => void)[] = [];

  constructor(
    protected readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly nameServers: NameServers,
  ) {}

  /** By name. Sends no request. */
  get groups(): ReadonlyMap<string, GroupRecord> {
    return this.records;
  }

  /** The last known `host:port` of a group's master; undefined if there is none. Sends no request. */
  cachedMaster(brokerName: string): string | undefined {
    const group = this.records.get(brokerName);
    return group?.state === 'listed' ? group.master : undefined;
  }

  /** Whether a master is cached for this group. */
  hasMaster(brokerName: string): boolean {
    return this.records.get(brokerName)?.state === 'listed';
  }

  /** The last master of an unlisted group, until a request of this user has failed. */
  unlistedMaster(brokerName: string, user: User): string | undefined {
    const group = this.records.get(brokerName);
    return group?.state === 'unlisted' && !group.failedUsers.has(user) ? group.lastMaster : undefined;
  }

  /** Records that a request of this user to the group has failed. */
  noteFailure(brokerName: string, user: User): void {
    const group = this.records.get(brokerName);
    if (group?.state === 'unlisted') group.failedUsers.add(user);
  }

  /** For how long a group has had no listed master: 0 if it has one, and undefined if the group is unknown. */
  masterlessMs(brokerName: string): number | undefined {
    const group = this.records.get(brokerName);
    if (group === undefined) return undefined;
    return group.state === 'listed' ? 0 : this.host.clock.monotonicMs() - group.sinceMs;
  }

  /** The last known `host:port` of each replica, by group; also of groups without a master. Sends no request. */
  get cachedReplicas(): ReadonlyMap<string, readonly string[]> {
    return this.replicas;
  }

  /** Registers a listener that is called when any group's master changes. */
  onNewMaster(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** The group whose master has this address. */
  nameOf(address: string): string | undefined {
    return this.records.keys().find((name) => this.cachedMaster(name) === address);
  }

  /** Names of the groups with a master, all or those of one cluster. */
  async names(cluster?: string): Promise<readonly string[]> {
    if (!this.records.keys().some((name) => this.hasMaster(name))) await this.refresh();
    const names = cluster === undefined ? [...this.records.keys()] : (this.byCluster.get(cluster) ?? []);
    return names.filter((name) => this.hasMaster(name));
  }

  /** The master's address, if there is one now. */
  async masterOf(brokerName: string): Promise<string | undefined> {
    if (!this.hasMaster(brokerName)) {
      this.needed = brokerName;
      await this.refresh();
    }
    return this.cachedMaster(brokerName);
  }

  reportFailure(address: string): void {
    this.nameServers.reportFailure(address);
  }

  refresh(): Promise<void> {
    this.inFlight ??= this.fetch().finally(() => {
      this.inFlight = undefined;
    });
    return this.inFlight;
  }

  private async fetch(): Promise<void> {
    const { needed } = this;
    this.needed = undefined;
    const { groups, clusterAddrTable } = await this.nameServers.clusterInfo(needed);
    this.replicas = new Map(groups.map(({ brokerName, brokerAddrs }) => [brokerName, Object.values(brokerAddrs)]));
    this.byCluster = new Map(Object.entries(clusterAddrTable));
    for (const addresses of this.replicas.values()) this.nameServers.resolveAhead(addresses);

    const nowMs = this.host.clock.monotonicMs();
    let hasNewMaster = false;
    for (const { brokerName, brokerAddrs } of groups) {
      hasNewMaster = this.list(brokerName, brokerAddrs[MASTER_ID], nowMs) || hasNewMaster;
    }
    for (const [name, group] of this.records) if (!this.replicas.has(name)) this.unlist(name, group, nowMs);
    if (hasNewMaster) for (const listener of this.listeners) listener();
  }

  /** @returns whether the group has a new master */
  private list(brokerName: string, master: string | undefined, nowMs: number): boolean {
    if (master === undefined) {
      this.records.set(brokerName, {
        state: 'masterless',
        sinceMs: masterlessSinceMs(this.records.get(brokerName), nowMs),
      });
      return false;
    }
    const before = this.cachedMaster(brokerName);
    if (master === before) return false;
    if (before !== undefined) this.host.log.info({ brokerName, master, before }, 'master changed');
    this.records.set(brokerName, { state: 'listed', sinceMs: nowMs, master });
    return true;
  }

  private unlist(brokerName: string, group: GroupRecord, nowMs: number): void {
    if (group.state !== 'unlisted') {
      const lastMaster = this.cachedMaster(brokerName);
      const sinceMs = masterlessSinceMs(group, nowMs);
      this.records.set(brokerName, {
        state: 'unlisted',
        sinceMs,
        unlistedMs: nowMs,
        lastMaster,
        failedUsers: new Set(),
      });
    } else if (nowMs - group.unlistedMs > FORGET_MS) {
      this.records.delete(brokerName);
    }
  }
}

const masterlessSinceMs = (before: GroupRecord | undefined, nowMs: number): number =>
  before === undefined || before.state === 'listed' ? nowMs : before.sinceMs;
