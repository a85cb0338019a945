import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { Connection, Host, Listener, ListenAddress } from '@batonmq/host';
import { NodeNetwork, type InputTurns } from '@batonmq/host/internals';

/** Accepts connections for the gRPC server and terminates TLS: the sockets that it provides carry plaintext. */
export interface Acceptor {
  /** Starts listening. Returns the bound port and a `close` that leaves established connections open. */
  open(
    address: Pick<ListenAddress, 'host' | 'port'>,
    onSocket: (socket: Socket, refusal?: string) => void,
  ): Promise<Listener>;
  /** Wraps a connection that was accepted on another port, or whose input takes turns. */
  socketOf(connection: Connection, turns?: InputTurns): Duplex & Pick<Connection, 'remote'>;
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

function socketOf(connection: Connection, turns?: InputTurns): Duplex & Pick<Connection, 'remote'> {
  let waiting: (() => void) | undefined;
  const socket = new Duplex({
    read() {},
    writev(writes, next) {
      for (const { chunk } of writes) connection.write(chunk as Buffer);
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

  // Input that the stream buffered would be processed outside of its turn.
  const follow = (): void => (socket.isPaused() ? connection.pause() : connection.resume());
  socket.on('pause', follow).on('resume', follow);
  connection.pause();

  connection.receive({
    turns,
    data: (bytes) => void socket.push(bytes),
    drain() {
      const next = waiting;
      waiting = undefined;
      next?.();
    },
    close() {
      if (turns === undefined || socket.destroyed) return void socket.destroy();
      // Not behind the user's other tasks: the connection limit no longer counts this session.
      turns.shares.run(`closes of ${String(turns.ownerOf(Buffer.alloc(0)))}`, () => void socket.destroy());
    },
  });

  return Object.assign(socket, { remote: connection.remote });
}
