import { nodeHost, silentLog, type TlsClientOptions } from '@batonmq/host';
import { LOOPBACK } from '../../../harness/network-location';

/** Sends `bytes` to a port. @returns the bytes received until the connection closed or `most` was exceeded */
export async function probePort(
  port: number,
  tls: TlsClientOptions | undefined,
  bytes: Buffer,
  most = 0,
): Promise<number> {
  const target = { host: LOOPBACK.host, port, timeoutMs: 30_000, ...(tls === undefined ? {} : { tls }) };
  const connection = await nodeHost(silentLog).network.connect(target);
  let count = 0;
  return new Promise((resolve) => {
    connection.receive({
      data: ({ length }) => {
        count += length;
        if (count > most) connection.destroy();
      },
      close: () => resolve(count),
    });
    connection.write(bytes);
  });
}

/** A controller-mode HA handshake, followed by an offset report for an empty log. */
export function replicaHandshake(id: number): Buffer {
  const handshake = Buffer.from('00000001000000000000000000000000', 'hex');
  handshake.writeBigInt64BE(BigInt(id), 8);
  return Buffer.concat([handshake, Buffer.from('000000020000000000000000', 'hex')]);
}
