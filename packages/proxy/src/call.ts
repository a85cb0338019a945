import { Pool } from '@batonmq/remoting/internals';
import { withDeadline, type CallContext } from './access/call-context';
import type { GrpcCall } from './grpc/transport';

/** The caller and deadline of one RPC. */
export interface Call extends CallContext {
  readonly clientId: string;
  /** As reported by the client: JAVA, GO, HTTP (Node.js) and others. */
  readonly language: string;
  readonly version: string;
  /** `ip:port` */
  readonly remote: string;
  /** Monotonic time; 30 s after arrival if the client set no deadline, and at most 60 s for a unary call. */
  readonly deadlineMs: number;
  /** The client cancelled the call or disconnected. */
  readonly cancelled: boolean;
  /** What the client signed with, if `credentials` are those for the brokers. @internal */
  readonly clientCredentials?: CallContext['credentials'];
  /** Where the entries of its batches are charged. @internal */
  readonly memory?: Pool | undefined;
  /** @internal */
  readonly transport?: Pick<GrpcCall, 'whenClosed' | 'trackResponse'> | undefined;
}

/** The memory that a waiting long poll is charged besides its request. */
export const POLL_BYTES = 2048;
/** How long after the end of a long poll its response is still awaited. */
export const POLL_GRACE_MS = 3000;

/** For a long poll that ends at `endMs` (monotonic). It is not retried much longer, or after its client has gone. */
export const pollContext = (call: Call, endMs: number, isAbandoned = () => call.cancelled): CallContext => ({
  ...withDeadline(call, Math.min(call.deadlineMs, endMs + POLL_GRACE_MS)),
  isAbandoned,
});

/** Undefined without access control. */
export const userOf = ({ user, credentials }: Pick<Call, 'user' | 'credentials'>): string | undefined =>
  user ?? credentials?.accessKey;

/** Identifies a client in this proxy. Client ids are not secret, so each user has its own ids. */
export function clientKeyOf(client: Pick<Call, 'clientId' | 'user' | 'credentials'>): string {
  const user = userOf(client);
  return user === undefined ? client.clientId : `${user.length}:${user}${client.clientId}`;
}
