import type { Clock } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import { Client, connectivityState, status } from '@grpc/grpc-js';
import type { ChannelCredentials, Metadata, ServiceError } from '@grpc/grpc-js';
import type { Method } from './etcd-api';

const CHANNEL_OPTIONS = {
  'grpc.max_receive_message_length': 64 << 20,
  'grpc.max_reconnect_backoff_ms': 1000,
  'grpc.use_local_subchannel_pool': 1,
};
/** The statuses after which another connection may do better. */
const UNREACHABLE: readonly status[] = [status.DEADLINE_EXCEEDED, status.UNAVAILABLE];
/** A connection is kept at least this long, so that a slow etcd does not get a handshake for each request. */
const MIN_AGE_MS = 2000;
/** The time for a lookup and a handshake doubles up to this, so that slow ones finish in the end. */
const MAX_CONNECT_MS = 20_000;

interface Connection {
  readonly client: Client;
  /** On the monotonic clock. */
  readonly sinceMs: number;
}

/** The gRPC status of a failed call. */
export const statusOf = (error: unknown): status => (error as ServiceError).code;

/**
 * The connection to one endpoint of etcd. It is opened by the first call, and replaced when a call finds etcd
 * unreachable: the endpoint may be a balancer with healthy members behind it, or a name that has a new address. By
 * itself, grpc-js keeps a silent connection until TCP gives up, and resolves a name at most every 30 s. Keepalive pings
 * would be slower, because etcd by default disconnects a client that pings more often than every 5 s.
 */
export class EtcdChannel {
  private connection: Connection | undefined;
  private readonly connectLimit = new Backoff({ min: MIN_AGE_MS, max: MAX_CONNECT_MS });
  private isClosed = false;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly endpoint: string,
    private readonly credentials: ChannelCredentials,
  ) {}

  /**
   * @param deadline wall-clock time in ms
   * @throws ServiceError
   */
  async send<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    metadata: Metadata,
    deadline: number,
  ): Promise<Response> {
    if (this.isClosed) throw new Error('the client is stopped');
    this.connection ??= {
      client: new Client(this.endpoint, this.credentials, CHANNEL_OPTIONS),
      sinceMs: this.clock.monotonicMs(),
    };

    const { connection } = this;
    const call = method.isStream ? callStream : callUnary;
    try {
      const response = await call(connection.client, method, request, metadata, deadline);
      this.connectLimit.reset();
      return response;
    } catch (error) {
      if (connection === this.connection && UNREACHABLE.includes(statusOf(error))) this.abandon(connection);
      throw error;
    }
  }

  /** Later calls fail. */
  close(): void {
    this.isClosed = true;
    this.disconnect();
  }

  private abandon({ client, sinceMs }: Connection): void {
    const isConnecting = client.getChannel().getConnectivityState(false) === connectivityState.CONNECTING;
    const minAgeMs = isConnecting ? this.connectLimit.value : MIN_AGE_MS;
    if (this.clock.monotonicMs() - sinceMs < minAgeMs) return;
    if (isConnecting) this.connectLimit.raise();
    this.disconnect();
  }

  /** Requests that have been sent still get their responses. */
  private disconnect(): void {
    this.connection?.client.close();
    this.connection = undefined;
  }
}

function callUnary<Request, Response>(
  client: Client,
  { path, encode, decode }: Method<Request, Response>,
  request: Request,
  metadata: Metadata,
  deadline: number,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(path, encode, decode, request, metadata, { deadline }, (error, response) =>
      error ? reject(error) : resolve(response as Response),
    );
  });
}

/** Ends the stream only after the response, because etcd's gRPC proxy cancels a stream that its client has ended. */
function callStream<Request, Response>(
  client: Client,
  { path, encode, decode }: Method<Request, Response>,
  request: Request,
  metadata: Metadata,
  deadline: number,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    const stream = client.makeBidiStreamRequest(path, encode, decode, metadata, { deadline });
    stream.once('data', (response: Response) => {
      resolve(response);
      stream.end();
    });
    stream.on('error', reject);
    stream.on('end', () => reject(new Error(`${path} ended without a response`)));
    stream.write(request);
  });
}
