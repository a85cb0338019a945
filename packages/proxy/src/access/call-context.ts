import type { Credentials, RemotingClient } from '@batonmq/remoting';

/** Deadline and identity for requests to brokers. */
export interface CallContext {
  /** Monotonic time. */
  readonly deadlineMs: number;
  /** True once the caller has disconnected: its long poll is not retried, and messages popped for it are released. */
  readonly isAbandoned?: () => boolean;
  /** Called after each failed attempt. False ends the call before its deadline. */
  readonly mayRetry?: () => boolean;
  /** Signs the requests, so that brokers authorize this user. Default: the proxy's own credentials. */
  readonly credentials?: Credentials | undefined;
  /** The authenticated user, if `credentials` are no longer its own but those for the brokers. */
  readonly user?: string | undefined;
  /** A relayed client's dedicated connections. The proxy's own credentials are never used on them. */
  readonly via?: Pick<RemotingClient, 'invoke'> | undefined;
}

/** Returns a context with the same identity and a new deadline. */
export const withDeadline = ({ credentials, user }: CallContext, deadlineMs: number): CallContext => ({
  deadlineMs,
  credentials,
  user,
});
