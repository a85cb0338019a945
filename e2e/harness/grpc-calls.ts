import { createHmac } from 'node:crypto';
import { connect } from 'node:http2';
import { messagingService } from '@batonmq/proxy';
import type { Credentials } from '@batonmq/remoting';

const NOW = '20260131T235959Z';
/** gRPC message prefix: compression flag and length. */
const PREFIX = 5;

/** Makes a raw gRPC call. @returns the RocketMQ status code, or the error message if the stream fails */
export async function grpcCall(
  endpoint: string,
  method: string,
  request: object,
  who?: Credentials,
): Promise<number | string> {
  const { path, requestSerialize, responseDeserialize } = messagingService[method] as (typeof messagingService)[string];
  const signature = who && createHmac('sha1', who.secretKey).update(NOW).digest('hex');
  const session = connect(`http://${endpoint}`).on('error', () => {}); // its stream fails with it
  try {
    const stream = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
      'x-mq-client-id': `client-of-${who?.accessKey}`,
      'x-mq-date-time': NOW,
      ...(who && { authorization: `MQv2-HMAC-SHA1 Credential=${who.accessKey}, Signature=${signature}` }),
    });
    let failure = '';
    for (const event of ['response', 'trailers']) {
      stream.on(event, (headers: Record<string, string>) => {
        failure += headers['grpc-message'] ?? '';
      });
    }
    const framed = Buffer.concat([Buffer.alloc(PREFIX), requestSerialize(request)]);
    framed.writeUInt32BE(framed.length - PREFIX, 1);
    stream.end(framed);
    for (let rest = Buffer.concat(await stream.toArray()); rest.length > 0;) {
      const end = PREFIX + rest.readUInt32BE(1);
      const { status } = responseDeserialize(rest.subarray(PREFIX, end)) as { status?: { code: number } };
      if (status) return status.code;
      rest = rest.subarray(end);
    }
    return decodeURIComponent(failure);
  } finally {
    session.destroy();
  }
}
