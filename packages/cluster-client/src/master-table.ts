import type { Logger } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { MasterLookup } from './master-call';
import type { NameServers } from './name-servers';
import { MASTER_ID } from './topic-route';

/** A group that was removed gets no more requests, so none fails. */
const MAX_UNLISTED = 10_000;

/** Caches the masters of all replica groups. Lookups reject with ClientError NO_NAME_SERVER or REQUEST_FAILED. */
export class MasterTable implements MasterLookup {
  private masters: ReadonlyMap<string, string> = new Map();
  private replicas: ReadonlyMap<string, readonly string[]> = new Map();
  private byCluster: ReadonlyMap<string, readonly string[]> = new Map();
  private readonly unlisted = new LRUCache<string, string>({ maxSize: MAX_UNLISTED, sizeCalculation: () => 1 });
  /** A group that a caller has missed since the last request. */
  private needed: string | undefined;
  private inFlight: Promise<void> | undefined;
  private readonly listeners: (() => void)[] = [];

  constructor(
    private readonly log: Logger,
    private readonly nameServers: NameServers,
  ) {}

  /** The last known `host:port` of a group's master; undefined if there is none. Sends no request. */
  cachedMaster(brokerName: string): string | undefined {
    return this.masters.get(brokerName);
  }

  /** Whether a master is cached for this group. */
  hasMaster(brokerName: string): boolean {
    return this.masters.has(brokerName);
  }

  /**
   * The last master of a group that the name servers no longer list at all, until a request to it fails. A restarted
   * name server lists no group until its brokers have registered again.
   */
  protected unlistedMaster(brokerName: string): string | undefined {
    return this.unlisted.get(brokerName);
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
    for (const [name, master] of this.masters) if (master === address) return name;
    return undefined;
  }

  /** Names of the groups with a master, all or those of one cluster. */
  async names(cluster?: string): Promise<readonly string[]> {
    if (this.masters.size === 0) await this.refresh();
    if (cluster === undefined) return [...this.masters.keys()];
    return (this.byCluster.get(cluster) ?? []).filter((name) => this.masters.has(name));
  }

  /** The master's address, if there is one now. */
  async masterOf(brokerName: string): Promise<string | undefined> {
    if (!this.masters.has(brokerName)) {
      this.needed = brokerName;
      await this.refresh();
    }
    return this.masters.get(brokerName);
  }

  reportFailure(address: string): void {
    for (const [name, master] of [...this.unlisted]) if (master === address) this.unlisted.delete(name);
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
    const masters = new Map<string, string>();
    const replicas = new Map<string, string[]>();
    let changed = false;
    for (const { brokerName, brokerAddrs } of groups) {
      replicas.set(brokerName, Object.values(brokerAddrs));
      const before = this.masters.get(brokerName);
      const master = brokerAddrs[MASTER_ID];
      if (master === undefined) continue;
      masters.set(brokerName, master);
      changed ||= master !== before;
      if (before !== undefined && master !== before) this.log.info({ brokerName, master, before }, 'master changed');
    }
    for (const addresses of replicas.values()) this.nameServers.resolveAhead(addresses);
    for (const [name, master] of this.masters) this.unlisted.set(name, master);
    for (const name of replicas.keys()) this.unlisted.delete(name);
    this.masters = masters;
    this.replicas = replicas;
    this.byCluster = new Map(Object.entries(clusterAddrTable));
    if (changed) for (const listener of this.listeners) listener();
  }
}
