import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { NodeTimeShares, nodeScheduler } from '@batonmq/host/internals';

const BYTES_PER_TASK = 1024;
/** Node.js stops reading only when responses pile up, not while requests wait for theirs. */
const MAX_PIPELINED = 8;
const HTTP_INPUT = Symbol('HTTP input');
/**
 * Limits the time that all HTTP input together takes of one tick. `host.network.timeShares` cannot be used, because it
 * exists only with access control, and HTTP input must be paced without that too.
 */
const timeShares = new NodeTimeShares({ monotonicMs: () => performance.now() }, nodeScheduler);

/**
 * Makes an HTTP/1 server parse its input in turns, and closes connections with too many unanswered requests. By itself,
 * Node.js parses up to 2 MiB of every connection in one tick, which takes seconds for small requests or chunks.
 *
 * The present listeners of `event`, which include the server's parser, get a `PacedSocket` instead of each socket. It
 * is also the `socket` of the connection's requests.
 * @param event `secureConnection` for HTTPS
 */
export function paceHttpInput(server: Server, event: 'connection' | 'secureConnection' = 'connection'): void {
  const listeners = server.listeners(event);
  server.removeAllListeners(event).on(event, (socket: Socket) => {
    const paced = new PacedSocket(socket);
    for (const listener of listeners) Reflect.apply(listener, server, [paced]);
  });
  server.prependListener('request', ({ socket }, response) => {
    if (!(socket instanceof PacedSocket)) return;
    socket.unanswered++;
    if (socket.unanswered > MAX_PIPELINED) socket.destroy();
    response.once('finish', () => socket.unanswered--);
  });
}

/** Passes on a socket's input in tasks of `BYTES_PER_TASK`, and its output at once. */
class PacedSocket extends Duplex {
  /** The number of requests whose response has not been sent completely. */
  unanswered = 0;
  readonly remoteAddress: string | undefined;
  readonly encrypted: boolean;
  /** Whether the last read found nothing, and must be repeated when input arrives. */
  private awaitsInput = false;

  constructor(private readonly socket: Socket) {
    super({ readableHighWaterMark: BYTES_PER_TASK });
    this.remoteAddress = socket.remoteAddress;
    this.encrypted = 'encrypted' in socket;
    socket.on('error', () => this.destroy()).on('close', () => this.destroy());
    socket.on('end', () => this.push(null)).on('timeout', () => this.emit('timeout'));
    socket.on('readable', () => {
      if (this.awaitsInput) this._read();
    });
  }

  /** The server sets its keep-alive timeout with this. */
  setTimeout(timeoutMs: number): this {
    this.socket.setTimeout(timeoutMs);
    return this;
  }

  override _read(): void {
    const { socket } = this;
    this.awaitsInput = false;
    timeShares.run(HTTP_INPUT, () => {
      if (this.destroyed) return;
      const bytes = socket.read(Math.min(BYTES_PER_TASK, socket.readableLength)) as Buffer | null;
      if (bytes === null) this.awaitsInput = true;
      else this.push(bytes);
    });
  }

  override _writev(writes: { chunk: Buffer }[], done: () => void): void {
    this.socket.write(Buffer.concat(writes.map(({ chunk }) => chunk)), () => done());
  }

  override _final(done: () => void): void {
    this.socket.destroySoon();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.socket.destroy();
    done(error);
  }
}
