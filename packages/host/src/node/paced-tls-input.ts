import type { Socket } from 'node:net';
import type { TimeShares } from '../host';
import { SocketReader } from './socket-reader';

const { Duplex } = process.getBuiltinModule('node:stream');

const HEADER_BYTES = 5;
const CHANGE_CIPHER_RECORD = 20;
const HANDSHAKE_RECORD = 22;
/** With the longest IV, MAC and padding of TLS 1.2. */
const MAX_FINISHED_BYTES = 336;
/** How the random of a HelloRetryRequest starts, and where it is in its record. @source RFC 8446, section 4.1.3 */
const RETRY_RANDOM = Buffer.from('cf21ad74e59a6111', 'hex');
const RANDOM_AT = 11;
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
 * Node.js decrypts all that has arrived on all connections, which takes seconds for a few megabytes of KeyUpdate
 * records.
 */
export class PacedTlsInput extends Duplex {
  /** The stream whose input is being decrypted. A TLS server's events have no other link to it. */
  static current: PacedTlsInput | undefined;
  private readonly reader: SocketReader;
  private secure: Socket | undefined;
  private waiting: Buffer | undefined;
  private hasTask = false;
  private readonly header = Buffer.alloc(HEADER_BYTES);
  private headerBytes = 0;
  private bodyBytesLeft = 0;
  private handshake: 'plaintext' | 'encrypted' | 'finished' = 'plaintext';
  /** Whether the server's first record asked for a second ClientHello, which only TLS 1.3 does. */
  private isRetried: boolean | undefined;

  constructor(
    readonly socket: Socket,
    private readonly turns: TlsTurns,
  ) {
    super();
    socket.allowHalfOpen = true;
    socket.on('error', (error) => this.destroy(error)).on('close', () => this.destroy());
    socket.on('end', this.proceed);
    this.reader = new SocketReader(socket, (bytes) => {
      this.waiting = bytes;
      if (this.secure !== undefined) this.feed(FREE_RECORDS);
      this.proceed();
    });
    this.on('resume', this.proceed);
  }

  /** Call when the handshake is complete. Gives the TLS socket the addresses, which it cannot get from a stream. */
  secured(secure: Socket): void {
    this.secure = secure;
    this.handshake = 'finished';
    for (const name of ['remoteAddress', 'remotePort', 'localAddress', 'localPort'] as const) {
      Object.defineProperty(secure, name, { value: this.socket[name], configurable: true });
    }
  }

  override _read(): void {}

  override _writev(writes: { chunk: Buffer }[], done: (error?: Error | null) => void): void {
    this.isRetried ??= writes[0]?.chunk.indexOf(RETRY_RANDOM) === RANDOM_AT;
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
    this.reader.pause();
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
      this.bodyBytesLeft = this.header.readUInt16BE(3);
      if (!this.admitRecord(this.header[0], this.bodyBytesLeft)) this.destroy();
      this.headerBytes = 0;
      records--;
    }
    return at;
  }

  /**
   * The only encrypted handshake record may be a Finished. Any other is a renegotiation, which costs as much as a
   * handshake, or has thousands of requests for one. TLS 1.3 encrypts its handshake as application data.
   */
  private admitRecord(type: number | undefined, length: number): boolean {
    const { handshake } = this;
    if (type === CHANGE_CIPHER_RECORD && handshake === 'plaintext') this.handshake = 'encrypted';
    if (type !== HANDSHAKE_RECORD || handshake === 'plaintext') return true;
    if (handshake === 'finished') return false;
    if (this.isRetried === true) return true;
    this.handshake = 'finished';
    return length <= MAX_FINISHED_BYTES;
  }
}
