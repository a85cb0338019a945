import { Duplex } from 'node:stream';
import type { Connection, Host, Listener } from '@batonmq/host';
import { NodeNetwork, type ListenAddress } from '@batonmq/host/internals';

/** Accepts connections for the gRPC server and terminates TLS: the sockets that it provides carry plaintext. */
export interface Acceptor {
  /** Starts listening. Returns the bound port and a `close` that leaves established connections open. */
  open(address: Pick<ListenAddress, 'host' | 'port'>, onSocket: (socket: Duplex) => void): Promise<Listener>;
  /** Wraps a connection that was accepted on another port. */
  socketOf(connection: Connection): Duplex & Pick<Connection, 'remote'>;
}

/** The host's network, or one with default settings if that does not use Node.js sockets. */
export const nodeNetworkOf = ({ network, log }: Pick<Host, 'network' | 'log'>): NodeNetwork =>
  network instanceof NodeNetwork ? network : new NodeNetwork(log);

/** Accepts Node.js sockets, applying the host's TLS settings, connection limits and PROXY protocol support. */
export const nodeAcceptor = (host: Pick<Host, 'network' | 'log'>): Acceptor => ({
  open: (address, onSocket) => nodeNetworkOf(host).listenForSockets(address, onSocket),
  socketOf,
});

/** Unsent bytes at which backpressure starts. */
const HIGH_WATER_BYTES = 64 * 1024;

function socketOf(connection: Connection): Duplex & Pick<Connection, 'remote'> {
  let waiting: (() => void) | undefined;
  const socket = new Duplex({
    read: () => connection.resume(),
    write(bytes: Buffer, _encoding, next) {
      connection.write(bytes);
      if (connection.bufferedBytes < HIGH_WATER_BYTES) next();
      else waiting = next;
    },
    final(done) {
      connection.end();
      done();
    },
    destroy(error, done) {
      connection.destroy();
      done(error);
    },
  });
  connection.receive({
    data: (bytes) => void (socket.push(bytes) || connection.pause()),
    drain() {
      const next = waiting;
      waiting = undefined;
      next?.();
    },
    close: () => void socket.destroy(),
  });
  return Object.assign(socket, { remote: connection.remote });
}
