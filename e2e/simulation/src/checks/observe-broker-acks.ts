import type { SimulatedCluster } from '@batonmq/testing';
import type { History } from '../history';
import { guaranteeOf, mayContinueCutOff } from '../model/guarantees';
import { observeCloses } from './observe-closes';

/** Records the time and epoch of each successful replication wait on every broker. */
export function observeBrokerAcks(cluster: SimulatedCluster, history: History): void {
  const { world } = cluster;
  for (const node of cluster.brokers) {
    node.onCreated((broker) => {
      const { replication } = broker;
      if (replication === undefined) return;
      const hasSeenClose = observeCloses(cluster, broker);
      const inner = replication.onReplicated.bind(replication);
      replication.onReplicated = (endOffset, callback) => {
        // A master that is elected again writes in its new epoch before its role has changed (seed 122000491).
        const epoch = Math.max(broker.role.epoch, replication.epochAt(endOffset - 1));
        const acceptedMs = world.now();
        // After a failed write the response is an error, although later records may still carry the log past this
        // offset.
        let hasFailed = false;
        broker.store.whenDurable(endOffset).catch(() => {
          hasFailed = true;
        });
        inner(endOffset, (outcome) => {
          if (hasFailed) return callback(outcome);
          const ackedMs = world.now();
          const isCutOff =
            mayContinueCutOff(broker.core.config, cluster.controllers.length) &&
            replication.cutOffReason() !== undefined;
          const reliesOnLease = guaranteeOf(broker.core.config).ack === 'one' && !hasSeenClose();
          const record = () =>
            history.brokerAcks.push({
              broker: node.name,
              epoch,
              endOffset,
              acceptedMs,
              ackedMs,
              isCutOff,
              reliesOnLease,
            });
          // With SYNC_FLUSH the response also waits for the disk.
          const waitsForDisk = broker.core.config.flushDiskType === 'SYNC_FLUSH';
          if (outcome === 'ok' && waitsForDisk) broker.store.whenDurable(endOffset).then(record, () => {});
          else if (outcome === 'ok') record();
          callback(outcome);
        });
      };
    });
  }
}
