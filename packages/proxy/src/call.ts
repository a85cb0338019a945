import type { Host } from '@batonmq/host';
import type { TimeOwner } from '@batonmq/host/internals';
import type { SharedCount } from '@batonmq/remoting/internals';
import { withDeadline, type CallContext } from './access/call-context';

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
  /** Resolves when its user has time on the event loop. Undefined if that is not shared. */
  readonly nextTurn?: (() => Promise<void>) | undefined;
  /** What the client signed with, if `credentials` are those for the brokers. @internal */
  readonly clientCredentials?: CallContext['credentials'];
  /** By user: the entries of batches that are in progress, beyond one per call. @internal */
  readonly parallelEntries?: SharedCount | undefined;
  /** By user: the admitted calls of this kind. @internal */
  readonly running?: SharedCount | undefined;
}

const POLL_GRACE_MS = 3000;

/** For a long poll that ends at `endMs` (monotonic). It is not retried much longer, or after its client has gone. */
export const pollContext = (call: Call, endMs: number): CallContext => ({
  ...withDeadline(call, Math.min(call.deadlineMs, endMs + POLL_GRACE_MS)),
  isAbandoned: () => call.cancelled,
});

/** Undefined without access control. */
export const userOf = ({ user, credentials }: Pick<Call, 'user' | 'credentials'>): string | undefined =>
  user ?? credentials?.accessKey;

/** Identifies a client in this proxy. Client ids are not secret, so each user has its own ids. */
export function clientKeyOf(client: Pick<Call, 'clientId' | 'user' | 'credentials'>): string {
  const user = userOf(client);
  return user === undefined ? client.clientId : `${user.length}:${user}${client.clientId}`;
}

/** Like `Call.nextTurn`, for work that a timer or a shared lookup starts, and that would otherwise be charged to nobody. */
export const turnOf = ({ network }: Pick<Host, 'network'>, owner: TimeOwner | undefined): Promise<void> | undefined =>
  owner === undefined ? undefined : network.timeShares?.turn(owner);
