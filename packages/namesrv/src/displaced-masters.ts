import type { RegisteredBroker } from './broker-group';
import type { Caller } from './caller';
import { DEFAULT_BROKER_TIMEOUT_MS, type Registration } from './registration';

/** Any connection can claim a broker name under ever new addresses. The oldest claims are kept. */
const MAX_PER_GROUP = 16;
/**
 * How long a claim lasts without another registration. A broker's own timeout may be shorter than the interval between
 * its registrations, because it relies on heartbeats, which count only for registered brokers.
 */
const CLAIM_MS = DEFAULT_BROKER_TIMEOUT_MS;

/** A broker that has registered as master, and does not have the route. */
interface DisplacedMaster {
  readonly epoch: number;
  readonly connection: number;
  /** When it counts as stopped, unless it registers again; monotonic. */
  readonly expiresMs: number;
  /** Whether it has registered since it lost the route, which proves that it runs beside the other master. */
  readonly isClaiming: boolean;
  /** Its last accepted registration, for as long as it may get the route back. */
  former: RegisteredBroker | undefined;
}

/**
 * The masters whose route another broker has. No other node knows of them, because two masters of one name usually
 * belong to different controllers, or to none.
 *
 * Epochs cannot order two such masters if they are equal. A new address then takes the route at once, because it is
 * normally a master that has restarted elsewhere. If the displaced master registers again, it has not restarted, so it
 * gets the route back. Those that came after it then yield to it for as long as it has the route.
 */
export class DisplacedMasters {
  /** By broker name, and then by address in the order in which they lost the route. */
  private readonly groups = new Map<string, Map<string, DisplacedMaster>>();

  /** Whether this sender must leave the route to a master of the same epoch. A new connection may be a new process. */
  mustYield({ brokerName, brokerAddr, table }: Registration, caller: Caller): boolean {
    const known = this.groups.get(brokerName)?.get(brokerAddr);
    if (known === undefined || known.former !== undefined) return false;
    return known.epoch === table.version.stateVersion && known.connection === caller.connection;
  }

  /** Records that a master's registration was ignored. */
  refused(from: Registration, caller: Caller, nowMs: number): void {
    const expiresMs = nowMs + CLAIM_MS;
    const epoch = from.table.version.stateVersion;
    const claim = { epoch, connection: caller.connection, expiresMs, isClaiming: true, former: undefined };
    this.add(from.brokerName, from.brokerAddr, claim);
  }

  /** Records that the master `from` takes the route of `holder`. Call it before {@link forget}. */
  replaced(holder: RegisteredBroker, from: Registration, caller: Caller): void {
    // One process has changed its advertised address.
    if (holder.connection === caller.connection) return;

    // A higher epoch normally means a failover, and the holder soon registers as a slave. But that epoch may also be
    // one of other controllers, so the holder is remembered in either case.
    const { connection, lastSeenMs, version } = holder;
    const epoch = version.stateVersion;
    const former = epoch === from.table.version.stateVersion ? holder : undefined;
    const expiresMs = lastSeenMs + CLAIM_MS;
    this.add(from.brokerName, holder.address, { epoch, connection, expiresMs, isClaiming: false, former });

    const claims = [...(this.groups.get(from.brokerName) ?? [])];
    const position = claims.findIndex(([address, claim]) => address === from.brokerAddr && claim.former !== undefined);
    if (position < 0) return;
    for (const [, later] of claims.slice(position + 1)) later.former = undefined;
  }

  /** The master that gets the route back when `holder` leaves, if `holder` has taken it at an equal epoch. */
  predecessorOf(holder: RegisteredBroker): RegisteredBroker | undefined {
    const claims = [...(this.groups.get(holder.group.name)?.values() ?? [])];
    return claims.findLast(({ epoch, former }) => former !== undefined && epoch === holder.version.stateVersion)
      ?.former;
  }

  /** Call when a broker has got the route, has registered as a slave, or has unregistered. */
  forget(brokerName: string, address: string): void {
    const claims = this.groups.get(brokerName);
    claims?.delete(address);
    if (claims?.size === 0) this.groups.delete(brokerName);
  }

  /** Like {@link forget}, if the request came on that broker's connection. */
  unregister(brokerName: string, address: string, caller: Caller): void {
    if (this.groups.get(brokerName)?.get(address)?.connection === caller.connection) this.forget(brokerName, address);
  }

  connectionLost(connection: number): void {
    this.forgetAll((claim) => claim.connection === connection);
  }

  expire(nowMs: number): void {
    this.forgetAll(({ expiresMs }) => expiresMs < nowMs);
  }

  /** By broker name, for the cluster info. Undefined if there are none. */
  list(nowMs: number): Record<string, { address: string; isClaiming: boolean }[]> | undefined {
    this.expire(nowMs);
    if (this.groups.size === 0) return undefined;
    const listOf = (claims: ReadonlyMap<string, DisplacedMaster>) =>
      Array.from(claims, ([address, { isClaiming }]) => ({ address, isClaiming }));
    return Object.fromEntries(Array.from(this.groups, ([brokerName, claims]) => [brokerName, listOf(claims)]));
  }

  private add(brokerName: string, address: string, claim: DisplacedMaster): void {
    const claims = this.groups.getOrInsert(brokerName, new Map());
    if (claims.has(address) || claims.size < MAX_PER_GROUP) claims.set(address, claim);
  }

  private forgetAll(matches: (claim: DisplacedMaster) => boolean): void {
    for (const [brokerName, claims] of this.groups) {
      for (const [address, claim] of claims) if (matches(claim)) this.forget(brokerName, address);
    }
  }
}
