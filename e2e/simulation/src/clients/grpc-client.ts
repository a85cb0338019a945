import type { Host } from '@batonmq/host';
import { messagingService, type Messaging, type ResponseTracker } from '@batonmq/proxy';
import type { Credentials } from '@batonmq/remoting';

export const GRPC_OK = 20000;
const TIMEOUT_MS = 5000;
const DATE_TIME = '20260101T000000Z';

export interface GrpcResponse {
  readonly status?: { readonly code: number };
  readonly message?: {
    readonly body: Buffer;
    readonly systemProperties: {
      readonly messageId: string;
      readonly receiptHandle: string;
      readonly deliveryAttempt: number;
    };
  };
}

/** Makes one call of a 5.x client. Requests pass through the protobuf codec; HTTP/2 is not simulated. */
export async function callProxy(
  proxy: Messaging,
  host: Host,
  user: Credentials | undefined,
  method: string,
  request: object,
  connection?: ResponseTracker,
): Promise<GrpcResponse[]> {
  const codec = messagingService[method];
  if (codec === undefined) throw new Error(`unknown method ${method}`);
  const decoded = codec.requestDeserialize(codec.requestSerialize(request)) as object;
  const credentials = user && (await proxy.identity?.check(authorization(host, user), DATE_TIME));
  const deadlineMs = host.clock.monotonicMs() + TIMEOUT_MS;
  const call = {
    clientId: user?.accessKey ?? 'app',
    language: 'JAVA',
    version: '5',
    remote: '192.0.2.1:1',
    credentials,
    deadlineMs,
    cancelled: false,
    transport: connection && { trackResponse: () => connection },
  };
  const stream = proxy.streamingHandlers[method];
  if (stream === undefined) return [(await proxy.unaryHandlers[method]?.(decoded, call)) as GrpcResponse];
  const responses: GrpcResponse[] = [];
  await stream(decoded, call, (response) => responses.push(response as GrpcResponse));
  return responses;
}

function authorization({ checksums }: Host, { accessKey, secretKey }: Credentials): string {
  const signature = checksums.hmacSha1(Buffer.from(secretKey), Buffer.from(DATE_TIME)).toString('hex');
  return `MQv2-HMAC-SHA1 Credential=${accessKey}, SignedHeaders=x-mq-date-time, Signature=${signature}`;
}
