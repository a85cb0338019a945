import type { Host } from '@batonmq/host';
import { FrameReader, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';

/** Sends one request as a program in another language would, on a connection of its own. */
export async function invokeAs(
  language: string,
  host: Host,
  server: { host: string; port: number },
  { code, header: extFields, body = Buffer.alloc(0) }: OutgoingRequest & { body?: Buffer },
): Promise<RemotingCommand> {
  const header = Buffer.from(JSON.stringify({ code, opaque: 7, language, flag: 0, version: 493, extFields }));
  const start = Buffer.alloc(8);
  start.writeUInt32BE(4 + header.length + body.length, 0);
  start.writeUInt32BE(header.length, 4);
  const connection = await host.network.connect({ ...server, timeoutMs: 30_000 });
  const response = await new Promise<RemotingCommand>((resolve, reject) => {
    const reader = new FrameReader();
    connection.receive({ data: (bytes) => reader.push(bytes, resolve), close: (why) => reject(why) });
    connection.write(Buffer.concat([start, header, body]));
  });
  connection.destroy();
  return response;
}
