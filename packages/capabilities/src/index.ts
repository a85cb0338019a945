import {
  accessControl,
  coldReads,
  compaction,
  delayLevels,
  forwarding,
  operators,
  priorities,
  quotas,
  recall,
  repair,
  replies,
  staticTopics,
  timers,
  traceTopic,
  transactions,
  type Capability,
} from '@batonmq/broker';
import { liteTopics } from '@batonmq/broker-lite-topics';
import { pop } from '@batonmq/broker-pop';
import { sqlFilters } from '@batonmq/broker-sql';

/**
 * The standard capabilities of a broker, in addition to send and pull. A broker runs them in this order, however they
 * are listed.
 * @example
 * const broker = new Broker(host, config, capabilities);
 */
export const capabilities: readonly Capability[] = [
  accessControl,
  forwarding,
  quotas,
  staticTopics,
  coldReads,
  operators,
  transactions,
  delayLevels,
  timers,
  recall,
  repair,
  replies,
  compaction,
  pop,
  priorities,
  liteTopics,
  sqlFilters,
  traceTopic,
];

export {
  accessControl,
  coldReads,
  compaction,
  delayLevels,
  forwarding,
  liteTopics,
  operators,
  pop,
  priorities,
  quotas,
  recall,
  repair,
  replies,
  sqlFilters,
  staticTopics,
  timers,
  traceTopic,
  transactions,
};
