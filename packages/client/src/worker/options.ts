import { position, subscription, type SimpleConsumerOptions } from '../consumer/options';
import { leaseOptions, type LeaseOptions } from '../leases/options';
import { groupName, optionsOf, topicName } from '../validation';

/** Options of `Worker`. */
export interface WorkerOptions<T = undefined>
  extends LeaseOptions<T>, Pick<SimpleConsumerOptions, 'group' | 'topic' | 'subscription' | 'from'> {
  /** How many jobs run at once. The worker takes no job for which it has no free slot. Default 1. */
  readonly concurrency?: number;
  /** Delay before a retry; `attempt` is 1 after the first failure. Default: 10 s, 30 s, 1 min, up to 2 h. */
  readonly retryDelayMs?: number | ((attempt: number, error: unknown) => number);
  /** A handler that runs longer causes a `warning`. Default: half of `handlerTimeoutMs`. */
  readonly slowHandlerMs?: number;
}

export const workerOptions = optionsOf(
  { ...leaseOptions, subscription, from: position },
  { group: groupName, topic: topicName },
);
