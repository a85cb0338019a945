import type { Diagnostics } from './diagnostics';
import type { Limits } from './limits';

/**
 * The interface to the operating system. Every BatonMQ component receives a Host, or the subset it uses, and does all
 * I/O through it. This lets the simulator run production code with virtual time, disks and networks.
 */
export interface Host {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly files: Files;
  readonly network: Network;
  readonly checksums: Checksums;
  readonly compression: Compression;
  readonly cipher: Cipher;
  readonly machine: Machine;
  readonly log: Logger;
  /** Has the warnings and errors of `log`. A logger that replaces it must come from `diagnostics.watch`. */
  readonly diagnostics: Diagnostics;
  readonly limits: Limits;
  /**
   * Ends the process at once, as a crash would, because its state contradicts an invariant and must not reach the disk
   * or a peer. Only for bugs: input, a peer or a disk must never lead here.
   * @param violation what was expected and what was found
   */
  readonly halt: (violation: string) => never;
  /** Keeps the process from exiting until cancelled, which timers do not. undefined if it never exits by itself. */
  readonly keepAlive?: (() => Cancel) | undefined;
  /** Starts a watchdog that sends heartbeats independently of the event loop. undefined if unsupported. */
  readonly watchdog?: ((options: WatchdogOptions) => Watchdog) | undefined;
}

/** Watchdog settings. `periodMs` is the heartbeat interval. */
export interface WatchdogOptions {
  readonly periodMs: number;
  /** File written and synced to probe the disk while the event loop is stalled. Its directory must exist. */
  readonly probeFile: string;
}

/**
 * A thread that periodically sends a fixed heartbeat. While the event loop is stalled, for example by garbage
 * collection, heartbeats continue only if the disk responds. A busy process therefore keeps sending, while one that is
 * suspended or blocked on a failed disk does not.
 */
export interface Watchdog {
  /** Replaces the heartbeat payload and its destinations (`host:port`). */
  setHeartbeat(bytes: Buffer, addresses: readonly string[]): void;
  stop(): void;
}

/** Monotonic and wall-clock time. */
export interface Clock {
  /** Milliseconds since an arbitrary origin; never decreases. For leases and timeouts; not comparable across nodes. */
  monotonicMs(): number;
  /** Integer milliseconds since the Unix epoch; may jump. Only for displayed or stored timestamps. */
  wallMs(): number;
}

/** Cancels a scheduled task. Does nothing if it has already run or been cancelled. */
export type Cancel = () => void;

/** Schedules tasks. Delays are clamped to the range 0 to 2^31 - 1 ms. */
export interface Timers {
  /** Runs `task` once, `delayMs` from now, unless cancelled. A pending task does not keep the process alive. */
  after(delayMs: number, task: () => void): Cancel;
  /**
   * Runs `task` every `periodMs`, first after `firstMs` (default: one period). Exceptions are logged and do not stop
   * the timer.
   */
  every(periodMs: number, task: () => void, firstMs?: number): Cancel;
  /**
   * Runs `task` after the I/O callbacks of the current event-loop tick, like `setImmediate`. Use it to batch work, such
   * as one write per log or socket.
   */
  endOfTick(task: () => void): void;
}

/** Low-level scheduling on the real event loop. Not part of Host: only implementations of Host need it. */
export interface Scheduler {
  /** Runs `task` once the microtask queue is empty, before any real timer or I/O callback. */
  afterMicrotasks(task: () => void): void;
  /** Runs `task` after yielding to real timers and I/O. */
  nextIteration(task: () => void): void;
}

/** A source of randomness; seeded in the simulator. */
export interface Random {
  /** Uniform in [0, 1). */
  next(): number;
  /** A new buffer of random bytes; cryptographically secure on the Node.js host. */
  bytes(length: number): Buffer;
}

/** Synchronous checksums, digests and MACs. */
export interface Checksums {
  /** CRC-32 (IEEE, as zip and java.util.zip), unsigned; `previous` continues an earlier one. */
  crc32(bytes: Uint8Array, previous?: number): number;
  /** The 16-byte MD5 digest. For protocol compatibility only; not secure. */
  md5(bytes: Buffer): Buffer;
  /** The 20-byte HMAC-SHA1 of `bytes`. */
  hmacSha1(key: Buffer, bytes: Buffer): Buffer;
  /** Base64 HMAC-SHA1 of `text` (UTF-8) followed by `bytes`, without concatenating them. */
  signature(key: Buffer, text: string, bytes?: Buffer | readonly Buffer[]): string;
}

/** Synchronous zlib compression. */
export interface Compression {
  /**
   * Inflates a zlib or gzip stream (RFC 1950, 1952).
   * @param isPartial `bytes` may be only the start of the stream
   * @throws HostError COMPRESSION if the input is corrupt or the output exceeds `maxBytes`
   */
  inflate(bytes: Buffer, maxBytes: number, isPartial?: boolean): Buffer;
  /** Deflates into a zlib stream. */
  deflate(bytes: Buffer, level?: number): Buffer;
}

/** Information about the machine and the current process. */
export interface Machine {
  readonly pid: number;
  readonly hostName: string;
  readonly totalMemoryBytes: number;
  readonly homeDir: string;
  /** The first external IPv4 address, or else the loopback address. */
  readonly address: string;
  /**
   * Identifies the current boot of the operating system; undefined if unavailable. While it is unchanged, written data
   * is still in the page cache or on disk.
   */
  readonly bootId: string | undefined;
  /** Resident memory of this process in bytes. */
  residentBytes(): number;
  /** The present address of each interface with its prefix length, such as `192.0.2.7/24`. @internal */
  networks?(): readonly string[];
}

/**
 * A structured logger. Put variable data in `fields` and keep `message` constant. A server's status shows the message
 * and the field `code` of each warning and error, so neither may contain a value or text from a client.
 *
 * The programs drop lines when one message repeats quickly. A line that must never be dropped, such as the record of a
 * change that an operator requested, needs the field `audit`.
 */
export interface Logger {
  debug(fields: Fields, message: string): void;
  info(fields: Fields, message: string): void;
  warn<Text extends string>(fields: Fields, message: FixedText<Text>): void;
  error<Text extends string>(fields: Fields, message: FixedText<Text>): void;
  /** A logger that adds `bindings` to every line. */
  child(bindings: Fields): Logger;
}
/** A text that is known at compile time. A `string`, or a template with a string or number in it, does not compile. */
export type FixedText<Text extends string> = Text extends unknown
  ? Record<never, never> extends Record<Text, true>
    ? 'a literal text, with the values in the fields'
    : Text
  : never;
/** The structured data of a log line. */
export type Fields = Readonly<Record<string, unknown>>;

/**
 * File system access. Paths are absolute and use `/`. Synchronous methods block the event loop and are meant for
 * startup and page cache I/O. Failures throw HostError FILE_NOT_FOUND, DISK_FULL, FILE_UNREADABLE (a bad
 * sector) or FILE_IO.
 */
export interface Files {
  /** Whether Windows' rules for file names apply, which forbid characters such as `|` and names such as `CON`. */
  readonly hasWindowsNames?: boolean | undefined;
  /** @throws HostError FILE_NOT_FOUND (`read`, `write`), DISK_FULL, FILE_IO */
  open(path: string, mode: OpenMode): OpenFile;
  /** Returns undefined if `path` does not exist. */
  stat(path: string): FileStat | undefined;
  /** Names in a directory, sorted; empty when there is no such directory. */
  list(path: string): string[];
  /** Creates a directory and its missing parents, which only the owner and the group can read. It may already exist. */
  makeDirs(path: string): void;
  /**
   * Checks that this process may write to a file, or create files in a directory. For a path that does not exist, it
   * checks that the path may be created. It needs no free space. A file system without permissions omits this method.
   * @throws HostError FILE_IO
   */
  checkWritable?(path: string): void;
  /** Removes a file if it exists. */
  remove(path: string): void;
  /** Removes a directory recursively if it exists. */
  removeTree(path: string): void;
  /** Renames atomically, replacing a file at `to`. It is durable after `syncDir`. */
  rename(from: string, to: string): void;
  /** Sets a file's modification time, in epoch ms, without syncing it. @throws HostError FILE_NOT_FOUND, FILE_IO */
  setModified(path: string, modifiedMs: number): void;
  /** Makes creations, renames and removals in this directory durable. Blocks until the disk responds. */
  syncDir(path: string): void;
  /** Asynchronous `syncDir` for many directories. Skips those that do not exist. */
  syncDirs(paths: Iterable<string>): Promise<void>;
  /** The whole file, or undefined when there is none. */
  readAll(path: string): Buffer | undefined;
  /**
   * Replaces a file atomically and durably: writes a temporary file, syncs, renames, and syncs the directory. Preserves
   * the read permissions of group and others; `secret` restricts access to the owner. Blocks until the disk responds.
   */
  replace(path: string, content: Buffer | string, options?: { readonly secret?: boolean }): void;
  /** The first step of `replace`, which does not wait for the disk: writes `<path>.new`, without syncing it. */
  stage(path: string, content: Buffer | string, options?: { readonly secret?: boolean }): void;
  /**
   * Acquires an exclusive POSIX record lock, compatible with Java's FileChannel.tryLock, creating the file if needed.
   * The lock is released when the process exits. On Windows, it excludes only other callers of this method.
   * @param loadLevelDb returns the module `classic-level`, through which Node.js takes the lock. Default: this
   *   package's optional peer. A wrapper of `Files` must pass it on.
   * @throws HostError FILE_LOCKED if this or another process already holds it
   */
  lock(path: string, loadLevelDb?: () => unknown): Promise<FileLock>;
  /** The usage of the file system that contains `path`. */
  diskUsage(path: string): DiskUsage;
}

/** `read` opens read-only, `write` opens read-write, and `create` also creates the file if it is missing. */
export type OpenMode = 'read' | 'write' | 'create';

/** File metadata. `modifiedMs` is in epoch milliseconds. */
export interface FileStat {
  readonly kind: 'file' | 'directory' | 'other';
  readonly bytes: number;
  /** In epoch ms. */
  readonly modifiedMs: number;
  /** Allocated disk space, less than `bytes` for a sparse file; undefined if unknown. */
  readonly allocatedBytes?: number | undefined;
}

/** A held file lock. `release` is idempotent. */
export interface FileLock {
  release(): Promise<void>;
}

/** Capacity and usage of a file system. */
export interface DiskUsage {
  readonly totalBytes: number;
  /** `usedBytes + availableBytes` is less than the total if blocks are reserved for root or by a quota. */
  readonly usedBytes: number;
  readonly availableBytes: number;
}

/** A file handle with positional I/O, in bytes. After `close`, I/O fails with HostError FILE_IO. */
export interface OpenFile {
  readonly path: string;
  /** The current size of the file. */
  bytes(): number;
  /** Reads up to `length` bytes into `target`; fewer only at the end of the file. @returns bytes read */
  readSync(target: Buffer, targetStart: number, length: number, position: number): number;
  /** Reads asynchronously, filling the buffers in order. For cold data that may need disk I/O. @returns bytes read */
  read(targets: readonly Buffer[], position: number): Promise<number>;
  /** Writes all of `length` bytes, into the page cache. @throws HostError DISK_FULL, FILE_IO */
  writeSync(source: Buffer, sourceStart: number, length: number, position: number): void;
  /** Sets the length; growing adds zeros (a hole). */
  truncateSync(bytes: number): void;
  /**
   * Resolves when everything written before the call is durable. After a failure the kernel may have dropped the dirty
   * pages, so a later successful sync does not cover them.
   */
  datasync(): Promise<void>;
  /** Like `datasync`, but blocks until the disk responds. */
  datasyncSync(): void;
  close(): void;
}

/** TCP networking with optional TLS. */
export interface Network {
  /**
   * Starts a listener. Port 0 selects a free port. An error on one connection does not affect the listener.
   * @throws HostError ADDRESS_IN_USE, NETWORK
   */
  listen(address: ListenAddress, onConnection: (connection: Connection) => void): Promise<Listener>;
  /**
   * Whether a supervisor has bound this port for this process. It passes connections on from the first `listen` on.
   * @internal
   */
  isSupervised?(port: number): boolean;
  /** @throws HostError CONNECT_FAILED, CONNECT_TIMEOUT */
  connect(address: ConnectAddress): Promise<Connection>;
  /**
   * Returns all IP addresses of a host name, at least one. Like `connect`, it asks the system resolver every time.
   * @throws HostError NETWORK
   */
  resolve(name: string): Promise<string[]>;
  /**
   * Looks a host name up in the background, at most every 30 s. While DNS fails or is slow, `connect` uses a name's
   * last answer, and this provides one for a server that is needed only after a failure.
   */
  resolveAhead?(name: string): void;
  /**
   * The inbound connection from `remote` (`ip:port`), if it was accepted beyond a connection limit. It is closed within
   * seconds, unless the caller confirms that it belongs to a node of the cluster.
   * @internal
   */
  reservedConnection?(remote: string): { confirm(): void; reject(): void } | undefined;
  /** Whether connecting with `tls: 'host'` uses TLS. If absent, it never does. */
  connectsWithTls?(): boolean;
  /** When the certificates and trusted authorities of `tls: 'host'` expire, in epoch ms. */
  certificateExpiries?(): number[];
  /**
   * Whether `enableAccessControl` has been called. A connection without a user is then unauthenticated, instead of an
   * ordinary client.
   * @internal
   */
  readonly hasAccessControl?: boolean;
  /**
   * Declares that connections have users. From now on, users take turns, and the connection limit closes connections of
   * the user with the most instead of rejecting new ones.
   * @internal
   */
  enableAccessControl?(): void;
  /**
   * Names the user of the inbound connection from `remote` (`ip:port`). The first name counts. Absent if the network
   * has no connection limit.
   * @internal
   */
  identifyConnection?(remote: string, user: string): void;
  /** The scheduler of the users' turns; undefined without access control. Only transports may use it. @internal */
  readonly timeShares?: TimeShares | undefined;
}

/** Options for `Network.listen`. */
export interface ListenAddress {
  /** The bind address; `0.0.0.0` is all interfaces, IPv4 and IPv6. Required, so that no port is exposed by omission. */
  readonly host: string;
  readonly port: number;
  /**
   * `'host'` applies the host's {@link HostTls} and PROXY protocol settings. They are detected from the first bytes, so
   * the client must send first. An options object accepts only TLS, with those settings.
   */
  readonly tls?: TlsServerOptions | 'host';
  /** With `'host'`, exempts a peer (`ip:port`) from enforced TLS. Default: no exemptions. */
  readonly plainFrom?: (remote: string) => boolean;
  /** Accepts some connections beyond the limits; see `Network.reservedConnection`. @internal */
  readonly hasReserve?: boolean;
  /** Also receives the connections that are not admitted, to tell them why; see `Connection.refusal`. @internal */
  readonly tellsRefusal?: boolean;
}
/** Options for `Network.connect`. The timeout includes the TLS handshake. */
export interface ConnectAddress {
  readonly host: string;
  readonly port: number;
  readonly timeoutMs: number;
  /** `'host'` applies the host's {@link HostTls} settings. Default: plaintext. */
  readonly tls?: TlsClientOptions | 'host';
  /**
   * Allows the connection to read into one buffer of this size instead of allocating up to 64 KiB per read. The bytes
   * passed to `data` are then valid only during the call. For bulk transfers whose receiver copies the data anyway.
   */
  readonly readBufferBytes?: number;
}
/** Server TLS settings. Certificates and keys are PEM strings. */
export interface TlsServerOptions {
  readonly cert: string;
  readonly key: string;
  /** Passphrase of an encrypted key. */
  readonly passphrase?: string;
  /** Trusted CAs for client certificates. Default: the runtime's trust store. */
  readonly ca?: string;
  /** Rejects clients without a certificate. */
  readonly requireClientCertificate?: boolean;
  /** Verifies client certificates against `ca`. Defaults to `requireClientCertificate`. */
  readonly checkClientCertificate?: boolean;
}

/** Restricts TLS versions and cipher suites. Omitted fields use the runtime's defaults. */
export interface TlsPolicy {
  /** OpenSSL cipher suite names, separated by colons. */
  readonly ciphers?: string;
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3';
  readonly maxVersion?: 'TLSv1.2' | 'TLSv1.3';
}

/** Client TLS settings. Certificates and keys are PEM strings. */
export interface TlsClientOptions extends TlsPolicy {
  readonly cert?: string;
  readonly key?: string;
  readonly passphrase?: string;
  readonly ca?: string;
  /** If false, the server certificate is not verified. */
  readonly rejectUnauthorized?: boolean;
  /** If false, any certificate signed by `ca` is accepted, regardless of its host name. */
  readonly checkHostName?: boolean;
  /** What to do if a server's certificate is rejected. @internal */
  readonly rejectionHint?: string;
}

/**
 * Supplies the settings for `tls: 'host'`. Called for each new connection, so settings can be reloaded at runtime.
 * Return the same object while they are unchanged.
 */
export interface HostTls {
  server(): HostTlsServer;
  /** Returns undefined to connect in plaintext. */
  client(): TlsClientOptions | undefined;
  /** When each certificate file in use expires, in epoch ms. */
  expiries?(): readonly { readonly expiresMs: number }[];
}
/** The TLS mode and certificate of the host's listeners. @source TlsMode */
export interface HostTlsServer {
  /** Read once, when a listener opens. */
  readonly policy?: TlsPolicy | undefined;
  /** Accepts plaintext only, both, or TLS only, respectively. */
  readonly mode: 'disabled' | 'permissive' | 'enforcing';
  /** `'self-signed'` generates a certificate. If undefined, TLS connections are rejected. */
  readonly certificate: TlsServerOptions | 'self-signed' | undefined;
}

/** A listening socket and its bound address. */
export interface Listener {
  readonly host: string;
  readonly port: number;
  /** Stops accepting; established connections stay. */
  close(): Promise<void>;
}

/** A TCP connection. No data is delivered before the first `receive`. Small writes in one tick are sent together. */
export interface Connection {
  /** `ip:port` of the other end. */
  readonly remote: string;
  readonly local: string;
  /** Why this peer is not admitted. It must get nothing but this text, and is disconnected soon. @internal */
  readonly refusal?: string | undefined;
  readonly closed: boolean;
  /** Bytes written but not yet accepted by the kernel. Use it for backpressure. */
  readonly bufferedBytes: number;
  /**
   * Sets the handlers. May be called again to replace them, with `unread` for bytes already inspected. If a handler
   * throws, only this connection is closed, with the error as the reason.
   */
  receive(handlers: ConnectionHandlers): void;
  /** Pushes bytes back, to be delivered first to the next handlers. */
  unread(bytes: Buffer): void;
  /**
   * Queues `bytes`, usually without copying. Does nothing on a closed connection.
   * @param taken called when the buffer may be reused; some connections never call it
   */
  write(bytes: Buffer, taken?: () => void): void;
  /** Stops reading from the peer until `resume`. */
  pause(): void;
  resume(): void;
  /**
   * Sends what is buffered, then closes.
   * @param how `reset` closes a plain TCP connection with RST instead of FIN, as soon as the kernel has the data, and
   *   without retransmitting it. Other transports close normally.
   */
  end(how?: 'reset'): void;
  /**
   * Closes immediately and passes `reason` to the local close handler.
   * @param how `reset` closes a connection from `connect` with RST, so that the kernel drops what it has not delivered
   */
  destroy(reason?: Error, how?: 'reset'): void;
}

/** The event callbacks of a {@link Connection}. */
export interface ConnectionHandlers {
  /**
   * Without `readBufferBytes`, `bytes` is never reused, so slices may be retained. A slice keeps the entire buffer (up
   * to 64 KiB) alive, so copy small, long-lived data.
   */
  data(bytes: Buffer): void;
  /** Called once. `reason` is undefined for a graceful close by either side. */
  close(reason: Error | undefined): void;
  /** Called when the send buffer becomes empty. */
  drain?(): void;
  /**
   * Makes each call of `data` a task of {@link TimeShares}. Reading pauses while data waits. Not with
   * `readBufferBytes`.
   * @internal
   */
  readonly turns?: InputTurns | undefined;
}

/** A user's name, or a symbol for a class of connections without a user. */
export type TimeOwner = string | symbol;

/**
 * Divides the event loop among users. Limits per request are not enough, because one read from a socket can contain
 * hundreds of requests, and a user can have many connections. Nothing is rejected, and no time is left unused.
 *
 * A task's owner is the user for whom it runs. A turn is the 10 ms that an owner may spend in one event-loop tick.
 */
export interface TimeShares {
  /**
   * Runs `task` asynchronously, after the owner's earlier ones. The time of its promise callbacks is charged too.
   * @param task returns true if it has more work. It is then called again: at once while the owner has time, else after
   * its other tasks
   */
  run(owner: TimeOwner, task: () => boolean | void): void;
  /** Like `run`, for the code that awaits the result. */
  turn(owner: TimeOwner): Promise<void>;
  /**
   * Charges the owner of the running task, if there is one, for work that Node.js does outside the task, such as
   * decrypting its input or closing its HTTP/2 streams.
   * @param turns may be a fraction. An owner gets one turn per event-loop tick
   */
  charge(turns: number): void;
  /**
   * For work outside the turns that advances by a fixed amount per tick, such as reading a socket: owners who have used
   * up their turn skip the next tick. They keep half of the time.
   */
  requestTick(): void;
}

/** How the input of a connection is divided into tasks. `next` is the start of what has not been delivered. */
export interface InputTurns {
  readonly shares: TimeShares;
  ownerOf(next: Buffer): TimeOwner;
  /**
   * Called once before each delivery.
   * @returns how many bytes to deliver, at least one: usually up to the end of a frame
   */
  lengthOf(next: Buffer): number;
}

/** A component that can be started and stopped. */
export interface Lifecycle {
  /** Resolves when the component is ready. */
  start(): Promise<void>;
  /** Idempotent; releases everything. */
  stop(): Promise<void>;
}

/** Authenticated encryption with AES-256-GCM. Keys have 32 bytes; nonces have 12 and must never repeat for a key. */
export interface Cipher {
  /** Returns the ciphertext, followed by a tag of 16 bytes. */
  encrypt(key: Buffer, nonce: Buffer, bytes: Buffer): Buffer;
  /** Returns undefined if the bytes were modified, or encrypted with another key or nonce. */
  decrypt(key: Buffer, nonce: Buffer, bytes: Buffer): Buffer | undefined;
}
