import type { Cancel, Connection, ConnectionHandlers, Host } from '@batonmq/host';
import { identifyNode } from '@batonmq/host/internals';
import { RaftError } from '../errors';

/** Room for a hello, the request for its response, and keepalives. */
const MAX_BYTES = 4096;
const MAX_FRAMES = 32;

const HANDSHAKES = Symbol('raft handshakes');

/** Limits the input, the lifetime and the CPU time of an incoming connection until its peer is authenticated. */
export class UntrustedInput {
  private bytesLeft = MAX_BYTES;
  private framesLeft = MAX_FRAMES;
  private handlers: ConnectionHandlers | undefined;
  private readonly cancelDeadline: Cancel;

  /** @param timeoutMs for the hello, and again for its verification */
  constructor(
    private readonly host: Pick<Host, 'network' | 'timers'>,
    private readonly connection: Connection,
    timeoutMs: number,
  ) {
    this.cancelDeadline = host.timers.after(2 * timeoutMs, () => connection.destroy());
  }

  /** Use in place of `Connection.receive`. */
  receive(handlers: ConnectionHandlers): void {
    this.handlers = handlers;
    const shares = this.host.network.timeShares;
    this.connection.receive({
      data: (bytes) => {
        this.bytesLeft -= bytes.length;
        if (this.bytesLeft < 0) throw exceeded(`${MAX_BYTES} B`);
        handlers.data(bytes);
      },
      close: (reason) => {
        this.cancelDeadline();
        handlers.close(reason);
      },
      turns: shares && { shares, ownerOf: () => HANDSHAKES, lengthOf: ({ length }) => length },
    });
  }

  /** @throws RaftError PROTOCOL */
  countFrame(): void {
    if (--this.framesLeft < 0) throw exceeded(`${MAX_FRAMES} frames`);
  }

  /** Lifts the limits. The connection also stops counting as anonymous at the host's connection limit. */
  trust(): void {
    const { connection, handlers } = this;
    this.cancelDeadline();
    if (connection.closed || handlers === undefined) return;
    this.framesLeft = Infinity;
    identifyNode(this.host.network, connection.remote);
    connection.receive(handlers);
  }
}

const exceeded = (limit: string): RaftError =>
  new RaftError('PROTOCOL', `more than ${limit} before the peer was authenticated`);
