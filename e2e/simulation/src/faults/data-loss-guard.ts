import type { Broker } from '@batonmq/broker';
import type { SimulatedCluster, SimulatedNode } from '@batonmq/testing';

/** Keeps faults within what replication can survive: one member of the SyncStateSet always keeps its data. */
export class DataLossGuard {
  /** The last brokers that may have lost data. No other may until they have caught up. */
  private last: readonly SimulatedNode<Broker>[] = [];

  constructor(private readonly cluster: SimulatedCluster) {}

  /** Whether the node may lose data now; if so, it counts as having lost some. */
  admit(node: SimulatedNode): boolean {
    const { cluster, last } = this;
    const broker = cluster.brokers.find((one) => one === node);
    if (broker === undefined) return true;
    // Nothing replaces a classic master, and its slaves cannot truncate what it has lost.
    if (cluster.controllers.length === 0) return broker !== cluster.brokers[0];
    if (last.some((one) => one !== broker && !this.hasCaughtUp(one))) return false;
    // A sole member's acks are only as durable as its own storage.
    const own = broker.service?.replication?.state();
    if (own?.role === 'master' && own.syncStateSet.length < 2) return false;
    const isCandidate = ({ name }: SimulatedNode): boolean =>
      cluster.candidates().includes(cluster.brokerIdOf(name) ?? -1);
    if (!cluster.brokers.some((other) => other !== broker && isCandidate(other))) return false;
    this.last = [broker];
    return true;
  }

  /** Whether all brokers may lose power now. */
  admitAll(): boolean {
    if (!this.last.every((one) => this.hasCaughtUp(one))) return false;
    this.last = this.cluster.brokers;
    return true;
  }

  hasCaughtUp({ service }: SimulatedNode<Broker>): boolean {
    const master = this.cluster.master?.service;
    if (service === undefined || master === undefined || !this.cluster.isComplete()) return false;
    const follows = service.replication?.state().masterEpoch === master.replication?.state().masterEpoch;
    return follows && service.store.log.maxOffset() >= master.store.log.confirmOffset();
  }
}
