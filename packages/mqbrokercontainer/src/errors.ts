import { BatonError } from '@batonmq/host';

/**
 * - BROKER_CONFLICT: another broker of the container has the same identity, port or store path.
 * - BROKER_NOT_FOUND, BROKER_AMBIGUOUS: no broker has the identity, or several have.
 * - BROKER_FAILED: the broker's process exited before it was ready.
 * - PATH_FORBIDDEN: a request names a file that it may not name.
 * - TOO_MANY_BROKERS; STOPPING: the container takes no more brokers.
 */
export type ContainerErrorCode =
  | 'BROKER_CONFLICT'
  | 'BROKER_NOT_FOUND'
  | 'BROKER_AMBIGUOUS'
  | 'BROKER_FAILED'
  | 'PATH_FORBIDDEN'
  | 'TOO_MANY_BROKERS'
  | 'STOPPING';

/** A broker cannot be added or removed. */
export class ContainerError extends BatonError<ContainerErrorCode> {}
