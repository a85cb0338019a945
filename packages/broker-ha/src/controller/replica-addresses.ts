import { Requests } from '@batonmq/protocol';
import { decodeReply, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';

/** Rate limit (sustained period and burst), since any connection to the HA port can trigger a refresh. */
const PERIOD_MS = 200;
const BURST = 16;

type Condition = Partial<Record<'alive' | 'learner' | 'stopping', boolean | undefined>>;

const isStaying = ({ alive, learner, stopping }: Condition): boolean => alive === true && !learner && !stopping;

/** Caches the registered addresses of this group's replicas. Entries are kept while the controllers are unreachable. */
export class ReplicaAddresses {
  private addresses: ReadonlyMap<number, string> = new Map();
  private internalAddresses: ReadonlyMap<string, string | undefined> = new Map();
  /** Rate limiter state: advances by one period per request. */
  private dueMs = -Infinity;
  /** The SyncStateSet in the last response. Each response makes a new array. */
  private inSync: readonly number[] = [];
  private reading: Promise<void> | undefined;

  constructor(
    private readonly now: () => number,
    private readonly brokerName: string,
    private readonly invoke: (request: OutgoingRequest) => Promise<RemotingCommand>,
  ) {}

  /** undefined if the id was not registered at the last refresh. */
  addressOf(id: number): string | undefined {
    return this.addresses.get(id);
  }

  /** The registration of the replica that advertises `address`; undefined if it is not in this group. */
  async memberAt(address: string): Promise<{ internalAddress: string | undefined } | undefined> {
    // A cached entry does not wait for the controllers. If it is outdated, the caller's retry gets the new one.
    const refreshed = this.refresh();
    if (!this.internalAddresses.has(address)) await refreshed;
    return this.internalAddresses.has(address) ? { internalAddress: this.internalAddresses.get(address) } : undefined;
  }

  /** `[id, address]` of every replica except `selfId`. */
  others(selfId: number): (readonly [number, string])[] {
    return [...this.addresses].filter(([id]) => id !== selfId);
  }

  /** Asks a controller for the ids of the SyncStateSet; undefined if none responds. */
  async currentMembers(): Promise<readonly number[] | undefined> {
    const before = this.inSync;
    await this.refresh();
    return this.inSync === before ? undefined : this.inSync;
  }

  /**
   * Asks a controller for the ids of the replicas that run, can be elected, and are not being stopped; undefined if
   * none responds. RocketMQ's controller knows only which replicas run.
   */
  async staying(): Promise<number[] | undefined> {
    const group = await this.fetch().catch(() => undefined);
    if (group === undefined) return undefined;
    return [...group.inSyncReplicas, ...group.notInSyncReplicas].filter(isStaying).map(({ brokerId }) => brokerId);
  }

  /** Asks a controller for the other replicas that are `staying` and fit; none if it does not respond. */
  async fitAddresses(selfId: number): Promise<string[]> {
    const group = await this.fetch().catch(() => undefined);
    if (group === undefined) return [];
    return [...group.inSyncReplicas, ...group.notInSyncReplicas]
      .filter((replica) => replica.brokerId !== selfId && isStaying(replica) && !replica.unfit)
      .map(({ brokerAddress }) => brokerAddress);
  }

  /**
   * Asks a controller which members and eligible replicas run and are fit, and whether a replica would succeed this
   * unfit master; undefined if none responds. RocketMQ's controller knows no eligible replicas and no successors.
   */
  async standby(): Promise<{ candidateIds: number[]; hasSuccessor: boolean } | undefined> {
    const group = await this.fetch().catch(() => undefined);
    if (group === undefined) return undefined;
    const candidates = [...group.inSyncReplicas, ...group.notInSyncReplicas.filter(({ eligible }) => eligible)];
    const running = candidates.filter(({ alive, stopping, unfit }) => alive && !stopping && !unfit);
    return {
      candidateIds: running.map(({ brokerId }) => brokerId),
      hasSuccessor: [...group.inSyncReplicas, ...group.notInSyncReplicas].some(({ successor }) => successor),
    };
  }

  /** Reloads the addresses unless rate limited. Never throws; a failure keeps the cached entries. */
  refresh(): Promise<void> {
    if (this.reading !== undefined) return this.reading;
    const now = this.now();
    if (this.dueMs - now > BURST * PERIOD_MS) return Promise.resolve();
    this.dueMs = Math.max(this.dueMs, now) + PERIOD_MS;
    this.reading = this.read().then(
      () => {
        this.reading = undefined;
      },
      () => {
        this.reading = undefined;
      },
    );
    return this.reading;
  }

  private async fetch() {
    const type = Requests.ControllerGetSyncStateData;
    const { body } = decodeReply(
      type,
      await this.invoke(type.request({ withInternalAddresses: true }, [this.brokerName])),
    );
    return body.replicasInfoTable[this.brokerName];
  }

  private async read(): Promise<void> {
    const group = await this.fetch();
    if (group === undefined) return;
    this.inSync = group.inSyncReplicas.map(({ brokerId }) => brokerId);
    const members = [...group.inSyncReplicas, ...group.notInSyncReplicas].filter((one) => one.brokerAddress !== '');
    this.addresses = new Map(members.map(({ brokerId, brokerAddress }) => [brokerId, brokerAddress]));
    // A replaced disk leaves an older id with the same address; the newest wins.
    members.sort((a, b) => a.brokerId - b.brokerId);
    this.internalAddresses = new Map(members.map((one) => [one.brokerAddress, one.internalAddress]));
  }
}
