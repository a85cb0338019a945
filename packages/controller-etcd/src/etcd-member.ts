import type { EtcdSettings } from '@batonmq/config';
import type { Clock } from '@batonmq/host';
import { Metadata, status, type ChannelCredentials } from '@grpc/grpc-js';
import { etcdApi, type Method } from './etcd-api';
import { EtcdChannel, statusOf } from './etcd-channel';

/** etcd hashes the password, which takes far longer than other requests. */
const AUTHENTICATION_TIMEOUT_MS = 10_000;
/**
 * A wrong password is remembered for this long: retries would overload etcd, and time out instead of naming the cause.
 */
const WRONG_PASSWORD_MS = 5000;
/**
 * The statuses that a new token may resolve. A token that has expired, or whose member has restarted, is
 * UNAUTHENTICATED. One from before a change of users or roles is INVALID_ARGUMENT, or UNKNOWN in early releases of etcd
 * 3.4.
 */
const STALE_TOKEN: readonly status[] = [status.UNAUTHENTICATED, status.INVALID_ARGUMENT, status.UNKNOWN];

/** The gRPC channel to one etcd member, and its authentication token. Connects on the first call. */
export class EtcdMember {
  private readonly channel: EtcdChannel;
  private token: Promise<string> | undefined;
  /** When to discard a rejected `token`, on the monotonic clock. */
  private retryAtMs = Infinity;

  constructor(
    private readonly clock: Clock,
    endpoint: string,
    credentials: ChannelCredentials,
    private readonly user: EtcdSettings['user'],
  ) {
    this.channel = new EtcdChannel(clock, endpoint, credentials);
  }

  /**
   * Sends a request, and repeats it once with a new token if the old one may be stale.
   * @param deadline wall-clock time in ms
   */
  async call<Request, Response extends object>(
    method: Method<Request, Response>,
    request: Request,
    deadline: number,
  ): Promise<Response> {
    const { user } = this;
    if (user === undefined) return this.send(method, request, deadline);
    const pending = this.tokenOf(user);
    const token = await pending;
    try {
      return await this.send(method, request, deadline, token);
    } catch (error) {
      if (!STALE_TOKEN.includes(statusOf(error))) throw error;
      if (this.token === pending) this.token = undefined;
      const response = await this.send(method, request, deadline, await this.tokenOf(user));
      // After UNKNOWN, the conditions of a transaction may fail because the first attempt was executed.
      if (statusOf(error) === status.UNKNOWN && 'succeeded' in response && !response.succeeded) throw error;
      return response;
    }
  }

  close(): void {
    this.channel.close();
  }

  private tokenOf(user: NonNullable<EtcdSettings['user']>): Promise<string> {
    if (this.clock.monotonicMs() >= this.retryAtMs) {
      this.token = undefined;
      this.retryAtMs = Infinity;
    }
    this.token ??= this.authenticate(user);
    return this.token;
  }

  private authenticate({ username: name, password }: NonNullable<EtcdSettings['user']>): Promise<string> {
    const deadline = this.clock.wallMs() + AUTHENTICATION_TIMEOUT_MS;
    return this.send(etcdApi.authenticate, { name, password }, deadline).then(
      ({ token }) => token,
      (error: unknown) => {
        if (statusOf(error) === status.INVALID_ARGUMENT) this.retryAtMs = this.clock.monotonicMs() + WRONG_PASSWORD_MS;
        else this.token = undefined;
        throw error;
      },
    );
  }

  private send<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    deadline: number,
    token?: string,
  ): Promise<Response> {
    const metadata = new Metadata();
    if (token !== undefined) metadata.set('token', token);
    return this.channel.send(method, request, metadata, deadline);
  }
}
