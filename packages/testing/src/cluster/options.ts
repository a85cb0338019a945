import type { Capability, MessageHooks } from '@batonmq/broker';
import type { WorldOptions } from '@batonmq/simulator';

/** Options of `SimulatedCluster`. */
export interface SimulatedClusterOptions extends WorldOptions {
  /** 1 to 3. Default 1. */
  readonly nameServers?: number;
  /** Default 3, or none with `classic`. */
  readonly controllers?: number;
  /** Replicas of the one group. Default 3. */
  readonly brokers?: number;
  /** How many of `brokers`, counted from the last, have `asyncLearner=true`. Default 0. */
  readonly learners?: number;
  /**
   * Runs master-slave replication without controllers. The first broker of each group has this `brokerRole`, and the
   * others are its slaves.
   */
  readonly classic?: 'ASYNC_MASTER' | 'SYNC_MASTER';
  /** `quick` (default): about an eighth of RocketMQ's timeouts; `default`: RocketMQ's timeouts. */
  readonly pace?: 'quick' | 'default';
  /** RocketMQ keys that override the cluster's settings. */
  readonly namesrvProperties?: Readonly<Record<string, string>>;
  readonly controllerProperties?: Readonly<Record<string, string>>;
  /**
   * The cluster sets `allAckInSyncStateSet=true` and `flushDiskType=ASYNC_FLUSH`. A value of `undefined` leaves a key
   * unset, so that it has the broker's default.
   */
  readonly brokerProperties?: Readonly<Record<string, string | undefined>>;
  /** Keys of the broker with this IP address, read at each start. They override `brokerProperties`. */
  readonly brokerPropertiesAt?: (address: string) => Readonly<Record<string, string>>;
  /** Broker capabilities. Default: the standard list, `capabilities` of `@batonmq/broker`. */
  readonly capabilities?: readonly Capability[];
  /** The send and consume hooks of every broker. */
  readonly hooks?: MessageHooks;
  /** Clock drift by machine name: 0.01 runs 1 % fast. */
  readonly clockDrift?: Readonly<Record<string, number>>;
}
