import { createSocket, type Socket } from 'node:dgram';

const HEADER_BYTES = 12;
const TYPE_A = 1;

/** Answers A queries on UDP port 53, as the DNS of a container network does (RFC 1035 4.1). */
export async function serveDns(address: string, addressesOf: (name: string) => readonly string[]): Promise<Socket> {
  const socket = createSocket('udp4');
  socket.on('message', (query, peer) => {
    const labels: string[] = [];
    let at = HEADER_BYTES;
    for (let length = query[at++]; length; length = query[at++]) {
      labels.push(query.toString('latin1', at, at + length));
      at += length;
    }
    const found = query.readUInt16BE(at) === TYPE_A ? addressesOf(labels.join('.')) : [];
    const header = Buffer.from([...query.subarray(0, 2), 0x81, 0x80, 0, 1, 0, found.length, 0, 0, 0, 0]);
    // A pointer to the name in the question, type A, class IN, one second to live, four bytes.
    const records = found.map((one) =>
      Buffer.from([0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 1, 0, 4, ...one.split('.').map(Number)]),
    );
    socket.send(Buffer.concat([header, query.subarray(HEADER_BYTES, at + 4), ...records]), peer.port, peer.address);
  });
  await new Promise<void>((resolve, reject) => socket.once('error', reject).bind(53, address, resolve));
  return socket;
}
