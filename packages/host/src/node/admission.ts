import type { Socket } from 'node:net';
import type { Logger } from '../host';
import { InboundConnections } from './inbound-connections';
import { WaitingInput } from './waiting-input';

const { readFileSync } = process.getBuiltinModule('node:fs');

export interface AdmissionLimits {
  /** Maximum inbound connections across all ports. Default: unlimited. */
  readonly maxConnections?: number | undefined;
  /** Maximum inbound connections from one IP address. Default: unlimited. */
  readonly maxConnectionsPerAddress?: number | undefined;
}

/** A quarter of the file descriptors, up to this many, is reserved for files and outbound connections. */
const MAX_RESERVED_DESCRIPTORS = 1024;

const TOO_FEW_DESCRIPTORS = 'too few file descriptors are left (see ulimit -n)';

const REPORT_EVERY_MS = 10_000;

/** Enforces connection limits. Rejected connections are closed immediately. */
export class Admission {
  /** All connections that were rejected or closed. */
  overLimit = 0;
  /** Whether `share` has been called. */
  isShared = false;
  readonly waitingInput = new WaitingInput(
    () => performance.now(),
    (owner) =>
      this.report({ holder: String(owner) }, 'closing connections of a user whose waiting input exceeds the limit'),
  );
  private readonly byAddress = new Map<string, number>();
  private readonly open = new InboundConnections<Socket>();
  private rejected = 0;
  private reportedMs = -Infinity;

  constructor(
    private readonly limits: AdmissionLimits,
    private readonly log: Logger,
    private maxDescriptors?: number,
  ) {}

  /**
   * @param isProxy defers the per-address check until {@link admitFrom} is called with the client address
   * @returns false if the connection was rejected and closed
   */
  admit(socket: Socket, isProxy = false): boolean {
    const reason = this.rejectionReason(socket);
    if (!isProxy && !this.admitFrom(socket, undefined)) return false;
    if (reason !== undefined && !this.makeRoom(reason)) return this.reject(socket, socket.remoteAddress ?? '?', reason);
    this.open.add(socket, `${socket.remoteAddress}:${socket.remotePort}`);
    socket.once('close', () => this.open.delete(socket));
    return true;
  }

  /** See `Network.shareConnections`. */
  share(): (remote: string, user: string) => void {
    this.isShared = true;
    return (remote, user) => this.open.identify(remote, user);
  }

  userOf(socket: Socket): string | undefined {
    return this.open.userOf(socket);
  }

  /** Checks the descriptors after an outbound connection: a proxy opens some for each remoting client. */
  connected(socket: Socket): void {
    if (this.isShared && this.lacksDescriptors(socket)) this.makeRoom(TOO_FEW_DESCRIPTORS);
  }

  /** Applies the per-address limit. @param announced the `ip:port` from a trusted PROXY header */
  admitFrom(socket: Socket, announced: string | undefined): boolean {
    const given = announced?.slice(0, announced.lastIndexOf(':')) ?? socket.remoteAddress ?? '?';
    // Dual-stack listeners report IPv4 clients as IPv4-mapped IPv6 addresses.
    const address = given.replace(/^::ffff:/, '');
    const fromThere = this.byAddress.get(address) ?? 0;
    if (fromThere >= (this.limits.maxConnectionsPerAddress ?? Infinity))
      return this.reject(socket, address, `${fromThere} connections from this address are open`);
    this.byAddress.set(address, fromThere + 1);
    if (announced !== undefined) this.open.add(socket, announced);
    socket.once('close', () => {
      const left = (this.byAddress.get(address) ?? 1) - 1;
      if (left === 0) this.byAddress.delete(address);
      else this.byAddress.set(address, left);
    });
    return true;
  }

  /** A new connection's user is known only after its first request, so others have to make room for it. */
  private makeRoom(reason: string): boolean {
    const { holder, connections } = this.isShared ? this.open.takeExcess() : { holder: '', connections: [] };
    for (const socket of connections) {
      socket.destroy();
      this.report({ holder, reason }, 'closing connections of the user or address that has most');
    }
    return connections.length > 0;
  }

  private reject(socket: Socket, address: string, reason: string): false {
    socket.destroy();
    this.report({ address, reason }, 'rejecting connections');
    return false;
  }

  private rejectionReason(socket: Socket): string | undefined {
    const { size } = this.open;
    if (size >= (this.limits.maxConnections ?? Infinity)) return `${size} connections are open`;
    return this.lacksDescriptors(socket) ? TOO_FEW_DESCRIPTORS : undefined;
  }

  private lacksDescriptors(socket: Socket): boolean {
    // The kernel allocates the lowest free descriptor, so a high number means that many are in use.
    const descriptor = (socket as { _handle?: { fd?: number } })._handle?.fd ?? -1;
    const limit = (this.maxDescriptors ??= descriptorLimit());
    return descriptor >= limit - Math.min(MAX_RESERVED_DESCRIPTORS, limit >> 2);
  }

  /** Logs rejections at a limited rate. */
  private report(fields: Record<string, string>, message: string): void {
    this.overLimit += 1;
    this.rejected += 1;
    const now = performance.now();
    if (now - this.reportedMs < REPORT_EVERY_MS) return;
    this.reportedMs = now;
    this.log.warn({ ...fields, rejected: this.rejected }, message);
    this.rejected = 0;
  }
}

/** Infinity if the limit is unavailable. Windows has none for sockets. */
export function descriptorLimit(): number {
  if (process.platform === 'win32') return Infinity;
  try {
    if (process.platform !== 'linux')
      return Number(process.getBuiltinModule('node:child_process').execSync('ulimit -n').toString()) || Infinity;
    return Number(/^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}
