import type { Session } from '@batonmq/client/internals';
import { ClientError } from '@batonmq/cluster-client';

const TIMEOUT_MS = 3000;
const SETTINGS = 4;
/** A frame starts with three bytes for its length and one for its type. */
const TYPE_AT = 3;
/** The client's preface, which ends with an empty SETTINGS frame (RFC 9113, section 3.4). */
const PREFACE = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
  Buffer.from([0, 0, 0, SETTINGS, 0, 0, 0, 0, 0]),
]);

/**
 * Opens an HTTP/2 connection as a gRPC client does, with the session's TLS settings, and closes it again.
 * @throws HostError CONNECT_FAILED, CONNECT_TIMEOUT; ClientError TIMEOUT, REQUEST_FAILED
 */
export async function grpcHandshake(session: Session, host: string, port: number): Promise<void> {
  const { network, timers } = session.host;
  const connection = await network.connect({ host, port, timeoutMs: TIMEOUT_MS, tls: session.tls ?? 'host' });
  const cancel = timers.after(TIMEOUT_MS, () =>
    connection.destroy(new ClientError('TIMEOUT', `no response within ${TIMEOUT_MS} ms`)),
  );
  try {
    const type = await new Promise<number | undefined>((resolve, reject) => {
      let seen = 0;
      connection.receive({
        data(bytes) {
          if (seen + bytes.length > TYPE_AT) resolve(bytes[TYPE_AT - seen]);
          seen += bytes.length;
        },
        close: (reason) => reject(reason ?? new ClientError('REQUEST_FAILED', 'the connection was closed')),
      });
      connection.write(PREFACE);
    });
    if (type !== SETTINGS) throw new ClientError('REQUEST_FAILED', 'expected HTTP/2, found another protocol');
  } finally {
    cancel();
    connection.destroy();
  }
}
