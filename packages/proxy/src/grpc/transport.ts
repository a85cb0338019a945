import type { Connection, Lifecycle } from '@batonmq/host';

/** The status codes of gRPC itself that the proxy uses. The outcome of an RPC is in its response (proxy.md 2.3). */
export const GrpcStatus = {
  OK: 0,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
} as const;

/** What a transport knows of a response after its call has ended. It retains neither the call nor its connection. */
export interface ResponseTracker {
  /**
   * The client may not have the response: its connection has closed, its call was reset before all was sent, or it has
   * confirmed the response only after the call's deadline.
   */
  readonly mayBeLost: boolean;
  /** All of it was written while the connection was open, and it is not known to have arrived too late. */
  readonly wasWritten?: boolean;
  /**
   * Pings the connection, unless such a ping is still unanswered.
   * @returns for how many milliseconds it has been unanswered
   */
  ping(): number;
}

/** One gRPC call, as the transport presents it to a method. */
export interface GrpcCall {
  /** `ip:port` */
  readonly remote: string;
  /** On the monotonic clock; Infinity if the client set none. */
  readonly deadlineMs: number;
  /**
   * No response can reach the client any more: it cancelled or disconnected, the deadline passed, or the call ended.
   */
  readonly cancelled: boolean;
  /** @param name in lower case */
  header(name: string): string | undefined;
  /** Reports who signed the call, so that the transport can charge its memory and time to that user. */
  authenticated?(user: string): void;
  /**
   * Sets the one listener that is called when the response has been sent or discarded; at once if it has been. Without
   * this method, unread responses do not delay receives.
   */
  whenClosed?(listener: () => void): void;
  /** Call before responding. Without this method, messages are renewed for as long as their client is connected. */
  trackResponse?(): ResponseTracker;
}

/** A call that streams in both directions. Its methods do nothing once it is `cancelled`. */
export interface GrpcStream extends GrpcCall {
  /** Written, but not yet accepted by the client. */
  readonly unsentBytes: number;
  write(message: Buffer): void;
  /** Ends the call after the messages written so far. @param status a {@link GrpcStatus}; default OK */
  end(status?: number, details?: string): void;
  /** Ends the call immediately, discarding unsent messages. */
  reset(): void;
}

/** Implements one RPC on encoded messages. If one of its promises rejects, the call ends with INTERNAL. */
export type GrpcMethod =
  | {
      readonly requestStream: false;
      /** Whether its calls may use the memory that is reserved for acks, heartbeats and routes. */
      readonly isControl?: boolean;
      /** Calls `authenticated` if the headers prove a user, so that a large first request is already read as theirs. */
      readonly identify?: (call: GrpcCall) => void;
      /** @returns all messages of the response */
      respond(call: GrpcCall, request: Buffer): Promise<readonly Buffer[]>;
    }
  | {
      readonly requestStream: true;
      /** @returns the receiver of the client's messages, which is called for one at a time */
      open(stream: GrpcStream): Promise<(message: Buffer) => Promise<void>>;
    };

/** RPCs by path, such as `/apache.rocketmq.v2.MessagingService/SendMessage`. */
export type GrpcMethods = ReadonlyMap<string, GrpcMethod>;

/** A gRPC server. `stop` waits for running calls. `@batonmq/proxy-node` has one for Node.js. */
export interface GrpcTransport extends Lifecycle {
  /** The TCP port, after `start`. */
  readonly port: number;
  /** Serves a connection that was accepted on another port. If it has a `refusal`, every call must fail with that. */
  take(connection: Connection): void;
  /** Stops accepting connections. Established ones stay open. */
  close(): Promise<void>;
}
