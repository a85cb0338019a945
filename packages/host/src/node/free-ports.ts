import type { Socket } from 'node:dgram';
import { HostError } from '../errors';

const LOOPBACK = '127.0.0.1';
/** Below the ephemeral range of Linux and macOS, so outgoing connections cannot take a port before it is used. */
const LOWEST = 20_000;
const HIGHEST = 32_000;
const MAX_FAILURES = 1000;
const MAX_RESERVATIONS = 256;

/** Oldest first. */
const reservations: Socket[] = [];

/**
 * Finds free TCP ports on loopback. The last 256 that a process has found stay reserved until it exits: no other call,
 * in any process, returns them while their server starts or restarts. A reservation is a UDP socket with the same port.
 * @param offsets ports needed relative to each base port; a broker also uses listenPort - 2 and listenPort + 1
 * @returns `count` base ports whose port sets do not overlap
 * @throws HostError NETWORK if too few are found
 */
export async function freePorts(count: number, offsets: readonly number[] = [0]): Promise<number[]> {
  const found: number[] = [];
  try {
    for (let tries = 0; found.length < count; tries += 1) {
      if (tries > count + MAX_FAILURES) {
        throw new HostError(
          'NETWORK',
          `cannot find ${count} free ports between ${LOWEST} and ${HIGHEST} on ${LOOPBACK}`,
        );
      }
      const base = LOWEST + Math.floor(Math.random() * (HIGHEST - LOWEST));
      const sockets = (await Promise.all(offsets.map((offset) => reserve(base + offset)))).filter(
        (s) => s !== undefined,
      );
      if (sockets.length === offsets.length) {
        reservations.push(...sockets);
        found.push(base);
      } else {
        for (const socket of sockets) socket.close();
      }
    }
    return found;
  } finally {
    while (reservations.length > MAX_RESERVATIONS) reservations.shift()?.close();
  }
}

/** Reserves before it probes, because a probe can make the server of the port's owner fail to listen. */
async function reserve(port: number): Promise<Socket | undefined> {
  const { once } = process.getBuiltinModule('node:events');
  const socket = process.getBuiltinModule('node:dgram').createSocket('udp4').unref();
  const probe = process.getBuiltinModule('node:net').createServer((connection) => connection.destroy());
  try {
    await once(socket.bind({ address: LOOPBACK, port, exclusive: true }), 'listening');
    await once(probe.listen({ host: LOOPBACK, port, exclusive: true }), 'listening');
    await once(probe.close(), 'close');
    return socket.on('error', () => {});
  } catch {
    socket.close();
    return undefined;
  }
}
