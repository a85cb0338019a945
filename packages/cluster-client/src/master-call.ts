import type { Cancel } from '@batonmq/host';
import type { OutgoingRequest, RemotingClient, RemotingCommand } from '@batonmq/remoting';

/** A cache of master addresses. It is either polled with `refresh`, or reports changes with `whenChanged`. */
export interface MasterLookup {
  cachedMaster(brokerName: string): string | undefined;
  /** Reloads from the name servers. Concurrent calls share one request. */
  refresh?(): Promise<unknown>;
  /** Called before `refresh` if the master at `address` has failed, so that another name server can be asked. */
  reportFailure?(address: string): void;
  /** Calls `listener` whenever a master may have changed, until cancelled. */
  whenChanged?(listener: () => void): Cancel;
}

/** Decides which attempts of one call are repeated. */
export interface RetryRules {
  retriesResponse(response: RemotingCommand): boolean;
  /** @param error why an attempt has no response */
  retriesError(error: unknown): boolean;
  /**
   * Whether a master may already have processed the request, so that the next attempt must be marked for deduplication.
   */
  isResend(): boolean;
  /** False if an attempt is awaited even after its master was replaced, because it could not be repeated. */
  readonly abandonsReplaced: boolean;
}

/** The destination of one attempt. */
export interface MasterTarget {
  readonly brokerName: string;
  readonly address: string;
}

/** One request to a master, with all its attempts. */
export interface MasterCall<T extends MasterTarget = MasterTarget> {
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly lookup: MasterLookup;
  /** On the monotonic clock. */
  readonly deadlineMs: number;
  /** Default: the time left. */
  readonly attemptTimeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Selects the destination of the next attempt; undefined while there is no master. */
  target(): T | undefined | Promise<T | undefined>;
  request(target: T): OutgoingRequest;
  /** Further responses to retry, besides those of a broker that is not master. */
  isRetryable?(response: RemotingCommand): boolean;
  /** Replaces the rules for a client, which follow from the request's declaration, and `isRetryable`. */
  readonly rules?: RetryRules;
  /** Called for each response that is retryable. */
  onRejection?(target: T): void;
  /** Called for each attempt that has ended without a response. */
  onNoResponse?(target: T): void;
  /** Called after each failed attempt or lookup. False ends the call before its deadline. */
  mayRetry?(): boolean;
  /** Whether the caller has disconnected. Checked before and after each attempt. */
  isAbandoned?(): boolean;
  /** Receives a response that arrived after its attempt was abandoned, for example to release popped messages. */
  onLateResponse?(request: OutgoingRequest, response: RemotingCommand, target: T): void;
}

/** The last attempt of a call. `attempts` counts from 1. */
export interface CallResult<T extends MasterTarget = MasterTarget> {
  readonly response: RemotingCommand;
  readonly target: T;
  readonly attempts: number;
}
