import type { Metric, Labels } from '@batonmq/metrics';
import type { BrokerLiveness } from './shell/broker-liveness';
import type { ReplicaGroupState, ReplicaGroups } from './core/replica-group-state';
import type { ControllerStatus } from './status';
import { FAILOVER_BUCKETS_S, type FailoverStats } from './shell/failover-stats';
import { LATENCY_BUCKETS_US, type ControllerCounters } from './shell/counters';

const ROLES: Readonly<Record<string, number>> = { candidate: 1, follower: 2, leader: 3 };

interface Sources {
  readonly counters: ControllerCounters;
  readonly failoverStats: FailoverStats;
  readonly liveness: Pick<BrokerLiveness, 'living' | 'heartbeatsOf'>;
  readonly status: () => Omit<ControllerStatus, 'sets'> & { readonly groups: ReplicaGroups };
  readonly hasMaster: (group: ReplicaGroupState) => boolean;
  readonly unlistedCount: () => number;
}

/** RocketMQ's controller metrics (metrics.md 6), plus BatonMQ's failover metrics. */
export function controllerMetrics({
  counters,
  failoverStats,
  liveness,
  status,
  hasMaster,
  unlistedCount,
}: Sources): readonly Metric[] {
  return [
    {
      name: 'role',
      kind: 'gauge',
      help: '0 unknown, 1 candidate, 2 follower, 3 leader',
      read: () => ROLES[status().role] ?? 0,
    },
    {
      name: 'active_broker_num',
      kind: 'gauge',
      help: 'brokers that are alive, by their group',
      *read() {
        const groups = new Map<string, { labels: Labels; value: number }>();
        for (const { clusterName: cluster, brokerName: broker_set } of liveness.living()) {
          groups.getOrInsert(broker_set, { labels: { cluster, broker_set }, value: 0 }).value += 1;
        }
        yield* groups.values();
      },
    },
    {
      name: 'request_total',
      kind: 'counter',
      help: 'requests handled',
      *read() {
        for (const [request_type, totals] of counters.requests) {
          for (const [request_handle_status, value] of Object.entries(totals)) {
            yield { labels: { request_type, request_handle_status }, value };
          }
        }
      },
    },
    {
      name: 'request_latency',
      kind: 'histogram',
      unit: 'microseconds',
      bounds: LATENCY_BUCKETS_US,
      help: 'duration of successful requests',
      *read() {
        for (const [request_type, { buckets, sumUs }] of counters.latencies) {
          yield { labels: { request_type }, buckets, sum: sumUs };
        }
      },
    },
    {
      name: 'election_total',
      kind: 'counter',
      help: 'elections of masters, by their result',
      *read() {
        const { groups } = status();
        for (const [broker_set, results] of counters.elections) {
          for (const [election_result, value] of Object.entries(results)) {
            yield { labels: { cluster: groups.get(broker_set)?.clusterName, broker_set, election_result }, value };
          }
        }
      },
    },
    {
      name: 'batonmq_elections_total',
      kind: 'counter',
      help: 'elections that were accepted, by their cause',
      *read() {
        for (const [cause, value] of failoverStats.elections) yield { labels: { cause }, value };
      },
    },
    {
      name: 'batonmq_without_master',
      kind: 'histogram',
      unit: 'seconds',
      bounds: FAILOVER_BUCKETS_S,
      help: 'time from the loss of a master until its successor serves, measured by the controller leader',
      read: () => [failoverStats.durations],
    },
    {
      name: 'batonmq_group_has_master',
      kind: 'gauge',
      help: '0 while a replica group has no live master; reported only by the controller leader',
      *read() {
        const { role, ready, groups } = status();
        if (role !== 'leader' || !ready) return;
        for (const [broker_set, group] of groups) {
          yield { labels: { cluster: group.clusterName, broker_set }, value: hasMaster(group) ? 1 : 0 };
        }
      },
    },
    {
      name: 'batonmq_group_master_port_closed',
      kind: 'gauge',
      help: '1 while the master of a replica group runs but no other machine can connect to it; reported only by the controller leader',
      *read() {
        const { role, ready, groups } = status();
        if (role !== 'leader' || !ready) return;
        for (const [broker_set, { clusterName: cluster, masterBrokerId }] of groups) {
          const master = liveness.heartbeatsOf(broker_set).find(({ brokerId }) => brokerId === masterBrokerId);
          yield { labels: { cluster, broker_set }, value: master?.unfit === 'port-closed' ? 1 : 0 };
        }
      },
    },
    {
      name: 'batonmq_unlisted_brokers',
      kind: 'gauge',
      help: 'running brokers that are in no replica group; 0 except on the controller leader',
      read: () => (status().role === 'leader' ? unlistedCount() : 0),
    },
    {
      name: 'batonmq_group_master_epoch',
      kind: 'gauge',
      help: 'grows with each election of a replica group',
      *read() {
        for (const [broker_set, { clusterName: cluster, masterEpoch }] of status().groups) {
          yield { labels: { cluster, broker_set }, value: masterEpoch };
        }
      },
    },
  ];
}
