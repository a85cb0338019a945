import type { Metric, Unit } from '@batonmq/metrics';
import { Requests, type HaStatus } from '@batonmq/protocol';
import type { BrokerCore } from '../core';

type Slave = HaStatus['haConnectionInfo'][number];

/** Replication metrics. RocketMQ has no equivalent. */
export function replicaMetrics({ role, replication, store }: BrokerCore): Metric[] {
  const slaves = (): readonly Slave[] =>
    replication === undefined
      ? []
      : Requests.GetBrokerHaStatus.response.body.of({ body: replication.runtimeInfo() }).haConnectionInfo;
  const ofSlaves = (name: string, help: string, value: (slave: Slave) => number | undefined, unit?: Unit): Metric => ({
    name,
    kind: 'gauge',
    help,
    ...(unit === undefined ? {} : { unit }),
    *read() {
      for (const slave of slaves()) {
        const known = value(slave);
        if (known !== undefined) yield { labels: { replica: slave.addr }, value: known };
      }
    },
  });
  return [
    {
      name: 'batonmq_broker_is_master',
      kind: 'gauge',
      help: '1 while this broker is master',
      read: () => (role.isMaster ? 1 : 0),
    },
    { name: 'batonmq_master_epoch', kind: 'gauge', help: 'epoch of the last known master', read: () => role.epoch },
    {
      name: 'batonmq_in_sync_replicas',
      kind: 'gauge',
      help: 'on a master: members of the SyncStateSet',
      read: () => role.inSync.length,
    },
    {
      name: 'batonmq_slave_delay',
      kind: 'gauge',
      unit: 'milliseconds',
      help: 'on a slave or learner: time since it was last caught up; also grows while it is disconnected',
      *read() {
        const value = replication?.behindMs(store.status().lastTimestamp);
        if (value !== undefined) yield { labels: {}, value };
      },
    },
    ofSlaves('batonmq_replica_lag', 'bytes not yet acknowledged by a replica', (one) => one.diff, 'bytes'),
    ofSlaves('batonmq_replica_delay', 'time since a replica was last caught up', (one) => one.behindMs, 'milliseconds'),
    ofSlaves('batonmq_replica_in_sync', '1 if the replica is in the SyncStateSet', (one) => (one.inSync ? 1 : 0)),
  ];
}
