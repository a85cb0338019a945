import type { DataVersion } from '@batonmq/message';
import { NO_TOPICS } from '@batonmq/protocol';
import type { QueueEntry } from './topic-table';

/** A registered broker. It is a member of exactly one group, under one id, for as long as it is registered. */
export interface RegisteredBroker {
  readonly clusterName: string;
  readonly group: BrokerGroup;
  readonly brokerId: number;
  readonly address: string;
  readonly haAddress: string;
  readonly version: DataVersion;
  readonly timeoutMs: number;
  readonly filterServers: readonly string[];
  /** Monotonic. */
  lastSeenMs: number;
  /** The newest connection on which this broker was seen. */
  connection: number;
  /** The machine that it registered from. */
  readonly host: string;
}

/** The brokers that share a broker name: a master and its slaves (RocketMQ's BrokerData). */
export class BrokerGroup {
  readonly members = new Map<number, RegisteredBroker>();
  /** Topics with queues in this group. */
  readonly topics = new Map<string, QueueEntry>();
  /** Those of `topics` that the broker deleted, oldest first. Their routes wait for request 216. */
  readonly deletedTopics = new Set<string>();
  /** The broker's version of `topics`; {@link NO_TOPICS} if they were changed by any other means. */
  topicsVersion = NO_TOPICS;
  /** Topics received so far during a chunked full registration. */
  named: Set<string> | undefined;
  /** Whether an operator overrode topic permissions (205, 327). */
  hasOverrides = false;
  enableActingMaster = false;
  zoneName: string | undefined;
  /** The stateVersion that the last accepted master of this group registered with. */
  masterEpoch = 0;
  /** When that master left; monotonic. */
  masterLeftMs = 0;

  constructor(
    readonly name: string,
    /** The cluster of the first broker that registered; broker names are global. */
    readonly cluster: string,
  ) {}

  smallestId(): number | undefined {
    let smallest: number | undefined;
    for (const id of this.members.keys()) if (smallest === undefined || id < smallest) smallest = id;
    return smallest;
  }

  /** The group is in no route, and its topics are being removed. */
  get isGone(): boolean {
    return this.members.size === 0;
  }

  /** Its topics are read-only until a master is back (RouteInfoManager, acting master). */
  get isReadOnly(): boolean {
    return this.enableActingMaster && this.members.size > 0 && !this.members.has(0);
  }

  addresses(): Map<string, string> {
    const ids = [...this.members.keys()].sort((a, b) => a - b);
    return new Map(ids.map((id) => [String(id), (this.members.get(id) as RegisteredBroker).address]));
  }

  /** A string that changes whenever the group's route data changes. */
  routeFingerprint(): string {
    const members = [...this.members].map(([id, member]) => [id, member.address, member.filterServers]);
    return JSON.stringify([members.sort(), this.enableActingMaster, this.zoneName]);
  }
}
