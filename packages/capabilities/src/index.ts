import {
  accessControl,
  coldReads,
  compaction,
  delayLevels,
  forwarding,
  operators,
  priorities,
  recall,
  repair,
  replies,
  staticTopics,
  timers,
  traceTopic,
  transactions,
  type Capability,
} from '@batonmq/broker';
import { pop } from '@batonmq/broker-pop';
import { sqlFilters } from '@batonmq/broker-sql';

/**
 * What a BatonMQ broker can do beside sending and pulling, in the order in which it is asked: the first that moves a message has
 * it, and the first guard hears of a request first. One name to add, or to take away.
 */
export const capabilities: readonly Capability[] = [
  accessControl,
  forwarding,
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
  sqlFilters,
  traceTopic,
];

export {
  accessControl,
  coldReads,
  compaction,
  delayLevels,
  forwarding,
  operators,
  pop,
  priorities,
  recall,
  repair,
  replies,
  sqlFilters,
  staticTopics,
  timers,
  traceTopic,
  transactions,
};
