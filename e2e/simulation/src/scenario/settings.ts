/** Features that apply to a whole run, with the share of seeds that draw them. */
export const SETTINGS = {
  /** Authentication and authorization; each client has the least privileges that it needs. */
  acl: 0.25,
  /** RocketMQ's heartbeat and replication timeouts instead of shortened ones. Turns the watchdog on. */
  'default-timeouts': 0.45,
  'two-groups': 0.12,
  /** Consecutive messages share their UNIQ_KEY. */
  'reused-keys': 0.4,
  /** `messageIndexEnable=false`: no guarantee may rest on the key index. */
  'no-key-index': 0.15,
  /** The log expires between two rounds. */
  retention: 0.15,
  /** Clients fall silent between two rounds. */
  idle: 0.08,
  /** The `replication` workload sends ten times as much. */
  'heavy-load': 0.08,
  /** Brokers have almost no page cache and no tail cache, and must not wait long for their disks. */
  'cold-store': 0.25,
};

/** The same for the ways to deploy a group. */
export const DEPLOYMENT_SETTINGS = {
  /** One more replica, with `asyncLearner=true`. */
  learner: 0.12,
  'unclean-elections': 0.08,
  /** All replicas lose power at once in each round. */
  'power-loss-of-set': 0.12,
  /** In one more round, all machines go down and return in any order, after seconds or minutes. */
  'site-restart': 0.25,
  /** The smallest tail cache, short queue and index files, a few messages per pull, and two checks per transaction. */
  'tiny-limits': 0.15,
  'sync-from-last-file': 0.04,
  /** One workload sends 1,000 to 2,000 messages a second. */
  'high-rate': 0.08,
  /** Roles are configured, and there are no controllers. */
  classic: 0.06,
  /** An hour passes between two rounds, twice. It costs as much as 40 other seeds. */
  hours: 0.002,
  /** The log and all queues start just below offset 2^31 or 2^32. */
  'old-store': 0.15,
  /** Days pass and the log expires after each round. In the end, an empty replica joins and takes over. */
  days: 0.08,
};

export type Setting = keyof typeof SETTINGS | keyof typeof DEPLOYMENT_SETTINGS;

export const SECOND_GROUP = 'broker-b';
export const CLUSTER_USER = { accessKey: 'cluster', secretKey: 'cluster-secret' };
export const RETENTION_HOURS = 1;
/** How far all wall clocks move at least to make the log expire. */
export const TIME_SKIP_MS = RETENTION_HOURS * 3_600_000 + 60_000;
export const DAY_MS = 86_400_000;
/** The default of `timerRollWindowSlot`. */
export const ROLL_WINDOW_MS = 2 * DAY_MS;
