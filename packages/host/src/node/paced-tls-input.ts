import type { Socket } from 'node:net';
import type { TimeShares } from '../host';

const { Duplex } = process.getBuiltinModule('node:stream');

const HEADER_BYTES = 5;
const HANDSHAKE_RECORD = 22;
/** Of one read from the socket. Enough for 64 KiB in full records, so that ordinary traffic needs no turn. */
const FREE_RECORDS = 8;
const RECORDS_PER_TASK = 64;
const HANDSHAKES = Symbol('TLS handshakes');
const ANONYMOUS = Symbol('anonymous TLS records');

/** Whose time the TLS input of a connection takes. */
export interface TlsTurns {
  readonly shares: TimeShares;
  /** Undefined until the connection has authenticated. */
  user(): string | undefined;
}

/**
 * The stream between a socket and its TLS layer. It passes on handshakes and runs of small records in turns. By itself,
 * Node.js decrypts all that has arrived on all connections, which takes seconds for a few megabytes of KeyUpdate records.
 */
export class PacedTlsInput extends Duplex {
  /** The stream whose input is being decrypted. A TLS server's events have no other link to it. */
  static current: PacedTlsInput | undefined;
  private secure: Socket | undefined;
  private waiting: Buffer | undefined;
  private hasTask = false;
  private readonly header = Buffer.alloc(HEADER_BYTES);
  private headerBytes = 0;
  private bodyBytesLeft = 0;

  constructor(
    readonly socket: Socket,
    private readonly turns: TlsTurns,
  ) {
    super();
    socket.allowHalfOpen = true;
    socket.on('error', (error) => this.destroy(error)).on('close', () => this.destroy());
    socket.on('end', this.proceed).on('data', (bytes: Buffer) => {
      this.waiting = bytes;
      if (this.secure !== undefined) this.feed(FREE_RECORDS);
      this.proceed();
    });
    this.on('resume', this.proceed);
  }

  /** Call when the handshake is complete. Gives the TLS socket the addresses, which it cannot get from a stream. */
  secured(secure: Socket): void {
    this.secure = secure;
    for (const name of ['remoteAddress', 'remotePort', 'localAddress', 'localPort'] as const)
      Object.defineProperty(secure, name, { value: this.socket[name], configurable: true });
  }

  override _read(): void {}

  override _writev(writes: { chunk: Buffer }[], done: (error?: Error | null) => void): void {
    this.socket.cork();
    for (const write of writes) this.socket.write(write.chunk, write === writes.at(-1) ? done : undefined);
    this.socket.uncork();
  }

  override _final(done: () => void): void {
    this.socket.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.waiting = undefined;
    this.socket.destroy();
    done(error);
  }

  private readonly proceed = (): void => {
    const { socket, turns } = this;
    if (this.destroyed) return;
    if (this.waiting === undefined) return void (socket.readableEnded ? this.push(null) : socket.resume());
    socket.pause();
    if (this.hasTask || this.isPaused()) return;
    this.hasTask = true;
    turns.shares.run(this.secure === undefined ? HANDSHAKES : (turns.user() ?? ANONYMOUS), () => {
      this.hasTask = false;
      this.feed(RECORDS_PER_TASK);
      this.proceed();
    });
  };

  private feed(records: number): void {
    const { waiting } = this;
    if (waiting === undefined || this.isPaused()) return;
    const length = this.advance(waiting, records);
    this.waiting = length < waiting.length ? waiting.subarray(length) : undefined;
    if (this.destroyed) return;
    // Input can make TLS write an alert, and Node.js fails an assertion on a write during the shutdown.
    if (this.secure?.writableEnded === true) return;
    PacedTlsInput.current = this;
    try {
      this.push(waiting.subarray(0, length));
    } finally {
      PacedTlsInput.current = undefined;
    }
  }

  /** @returns the length of the longest prefix in which at most `records` begin */
  private advance(bytes: Buffer, records: number): number {
    let at = 0;
    while (at < bytes.length && (records > 0 || this.bodyBytesLeft > 0)) {
      const skipped = Math.min(this.bodyBytesLeft, bytes.length - at);
      this.bodyBytesLeft -= skipped;
      at += skipped;
      if (skipped > 0) continue;
      this.header[this.headerBytes++] = bytes[at++] as number;
      if (this.headerBytes < HEADER_BYTES) continue;
      // A renegotiation is a single record that costs as much as a handshake.
      if (this.secure !== undefined && this.header[0] === HANDSHAKE_RECORD) this.destroy();
      this.bodyBytesLeft = this.header.readUInt16BE(3);
      this.headerBytes = 0;
      records--;
    }
    return at;
  }
}
