import type { Socket } from 'node:net';
import { declareLimit, type LimitName } from '../limit-name';
import type { Limits } from '../limits';
import { ConnectionReserve } from './connection-reserve';
import { InboundConnections } from './inbound-connections';
import { monotonicMs } from './real-timers';
import { WaitingInput } from './waiting-input';
import { withoutIpv4Mapping } from '../ip-address';

const TOTAL_LIMIT = declareLimit('maxConnections');
const ADDRESS_LIMIT = declareLimit('maxConnectionsPerAddress');
const FILES_LIMIT = declareLimit('openFiles');

const { readFileSync } = process.getBuiltinModule('node:fs');

/** Limits on the number of inbound connections. */
export interface AdmissionLimits {
  /** Maximum inbound connections across all ports. Default: unlimited. */
  readonly maxConnections?: number | undefined;
  /** Maximum inbound connections from one IP address. Default: unlimited. */
  readonly maxConnectionsPerAddress?: number | undefined;
}

/** A quarter of the file descriptors, up to this many, is reserved for files and outbound connections. */
const MAX_RESERVED_DESCRIPTORS = 1024;

/** Dual-stack listeners report IPv4 clients as IPv4-mapped IPv6 addresses. */

/** Enforces connection limits. Rejected connections are closed immediately. */
export class Admission {
  /** See `Network.hasAccessControl`. */
  hasAccessControl = false;
  readonly waitingInput: WaitingInput;
  readonly reserve = new ConnectionReserve();
  private readonly byAddress = new Map<string, number>();
  private readonly open = new InboundConnections<Socket>();

  constructor(
    private readonly options: AdmissionLimits,
    private readonly limits: Limits,
    private maxDescriptors?: number,
  ) {
    this.waitingInput = new WaitingInput(limits, monotonicMs);
  }

  /**
   * @param isProxy defers the per-address check until {@link admitFrom} is called with the client address
   * @param hasReserve see `ListenAddress.hasReserve`
   * @returns false if the connection was rejected and closed
   */
  admit(socket: Socket, isProxy = false, hasReserve = false): boolean {
    const limit = this.exceededLimit(socket);
    const address = socket.remoteAddress ?? '?';
    // With access control, `makeRoom` lets every new connection in, unless its own address has too many.
    const refusing =
      !isProxy && this.isAddressFull(address) ? ADDRESS_LIMIT : this.hasAccessControl ? undefined : limit;
    if (refusing !== undefined && hasReserve && !this.lacksDescriptors(socket, 1 / 2)) {
      this.reserve.add(socket, () => this.reject(socket, address, refusing));
      return true;
    }
    if (!isProxy && !this.admitFrom(socket, undefined)) return false;
    if (limit !== undefined && !this.makeRoom(limit)) return this.reject(socket, address, limit);
    this.open.add(socket, `${socket.remoteAddress}:${socket.remotePort}`);
    socket.once('close', () => this.open.delete(socket));
    return true;
  }

  /** See `Network.identifyConnection`. */
  identify(remote: string, user: string): void {
    this.open.identify(remote, user);
  }

  userOf(socket: Socket): string | undefined {
    return this.open.userOf(socket);
  }

  /** Checks the descriptors after an outbound connection: a proxy opens some for each remoting client. */
  connected(socket: Socket): void {
    if (this.hasAccessControl && this.lacksDescriptors(socket)) this.makeRoom(FILES_LIMIT);
  }

  /** Applies the per-address limit. @param announced the `ip:port` from a trusted PROXY header */
  admitFrom(socket: Socket, announced: string | undefined): boolean {
    const given = announced?.slice(0, announced.lastIndexOf(':')) ?? socket.remoteAddress ?? '?';
    const address = withoutIpv4Mapping(given);
    if (this.isAddressFull(address)) return this.reject(socket, address, ADDRESS_LIMIT);
    this.byAddress.set(address, (this.byAddress.get(address) ?? 0) + 1);
    if (announced !== undefined) this.open.add(socket, announced);
    socket.once('close', () => {
      const left = (this.byAddress.get(address) ?? 1) - 1;
      if (left === 0) this.byAddress.delete(address);
      else this.byAddress.set(address, left);
    });
    return true;
  }

  /** A new connection's user is known only after its first request, so others have to make room for it. */
  private makeRoom(limit: LimitName): boolean {
    if (!this.hasAccessControl) return false;
    const { holder, isUser, connections } = this.open.takeExcess();
    for (const socket of connections) {
      socket.destroy();
      this.limits.reached(limit, isUser ? holder : undefined, `closing a connection of ${holder}, which has most`);
    }
    return connections.length > 0;
  }

  private reject(socket: Socket, address: string, limit: LimitName): false {
    socket.destroy();
    this.limits.reached(limit, undefined, `rejecting a connection from ${address}`);
    return false;
  }

  private exceededLimit(socket: Socket): LimitName | undefined {
    if (this.open.size >= (this.options.maxConnections ?? Infinity)) return TOTAL_LIMIT;
    return this.lacksDescriptors(socket) ? FILES_LIMIT : undefined;
  }

  private isAddressFull(address: string): boolean {
    return (
      (this.byAddress.get(withoutIpv4Mapping(address)) ?? 0) >= (this.options.maxConnectionsPerAddress ?? Infinity)
    );
  }

  /** @param share how much of the reserved descriptors must remain */
  private lacksDescriptors(socket: Socket, share = 1): boolean {
    // The kernel allocates the lowest free descriptor, so a high number means that many are in use.
    const descriptor = (socket as { _handle?: { fd?: number } })._handle?.fd ?? -1;
    this.maxDescriptors ??= descriptorLimit();
    const limit = this.maxDescriptors;
    return descriptor >= limit - share * Math.min(MAX_RESERVED_DESCRIPTORS, limit >> 2);
  }
}

/** Infinity if the limit is unavailable. Windows has none for sockets. */
export function descriptorLimit(): number {
  if (process.platform === 'win32') return Infinity;
  try {
    if (process.platform !== 'linux') {
      return Number(process.getBuiltinModule('node:child_process').execSync('ulimit -n').toString()) || Infinity;
    }
    return Number(/^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}
