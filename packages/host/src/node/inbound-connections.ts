import { withoutIpv4Mapping } from '../ip-address';

/** Connections without a user are closed first while they are more than this share of all. */
const ANONYMOUS_SHARE = 1 / 8;

/** Several connections are closed at once, so that a flood does not cause a search for each new one. */
const BATCH_SHARE = 1 / 32;
const MAX_BATCH = 256;

interface Entry {
  /** `ip:port` */
  readonly remote: string;
  readonly address: string;
  readonly user: string | undefined;
}

/** The open inbound connections by user. Chooses those to close at the connection limit. */
export class InboundConnections<T> {
  private readonly entries = new Map<T, Entry>();
  /** Oldest first. The key of connections without a user is undefined. */
  private readonly byUser = new Map<string | undefined, Set<T>>();
  /** Connections without a user, by `ip:port`. One client port can be connected to several ports here. */
  private readonly unidentified = new Map<string, Set<T>>();

  get size(): number {
    return this.entries.size;
  }

  /** Adds a connection without a user, or changes its address. @param from `ip:port` */
  add(connection: T, from: string): void {
    this.delete(connection);
    const remote = normalize(from);
    this.entries.set(connection, { remote, address: remote.slice(0, remote.lastIndexOf(':')), user: undefined });
    addTo(this.byUser, undefined, connection);
    addTo(this.unidentified, remote, connection);
  }

  /** Names the user of the connection from this `ip:port`, unless it has one. Called for every request. */
  identify(from: string, user: string): void {
    if (this.unidentified.size === 0) return;
    for (const connection of this.unidentified.get(normalize(from)) ?? []) {
      const entry = this.entries.get(connection) as Entry;
      this.delete(connection);
      this.entries.set(connection, { ...entry, user });
      addTo(this.byUser, user, connection);
    }
  }

  userOf(connection: T): string | undefined {
    return this.entries.get(connection)?.user;
  }

  delete(connection: T): void {
    const entry = this.entries.get(connection);
    if (entry === undefined) return;
    this.entries.delete(connection);
    deleteFrom(this.byUser, entry.user, connection);
    deleteFrom(this.unidentified, entry.remote, connection);
  }

  /** Removes and returns connections to close: at least one, if any is open. `holder` is their user or address. */
  takeExcess(): { holder: string; isUser: boolean; connections: T[] } {
    const count = Math.min(MAX_BATCH, Math.ceil(this.size * BATCH_SHARE));
    const anonymous = this.byUser.get(undefined) ?? new Set<T>();
    const isUser = anonymous.size <= this.size * ANONYMOUS_SHARE;
    const excess = isUser ? this.ofUser(count) : this.ofAnonymous(anonymous, count);
    for (const connection of excess.connections) this.delete(connection);
    return { ...excess, isUser };
  }

  /** The newest ones of the user who has most, but at most half of them. */
  private ofUser(count: number): { holder: string; connections: T[] } {
    const [holder = '', own] = largest([...this.byUser].filter(([user]) => user !== undefined));
    return { holder, connections: [...own].slice(-Math.min(count, Math.ceil(own.size / 2))) };
  }

  /**
   * Those of medium age, from the address that has most if that has enough. The newest have had no time to
   * authenticate, and the oldest were there before the flood.
   */
  private ofAnonymous(anonymous: ReadonlySet<T>, count: number): { holder: string; connections: T[] } {
    const byAddress = new Map<string, Set<T>>();
    for (const connection of anonymous) addTo(byAddress, (this.entries.get(connection) as Entry).address, connection);
    const [address = '', fromThere] = largest(byAddress);
    const [holder, candidates] = fromThere.size > 2 * count ? [address, fromThere] : ['several addresses', anonymous];
    const first = candidates.size >> 1;
    return { holder, connections: [...candidates].slice(first, first + count) };
  }
}

/** Listeners, PROXY headers and HTTP/2 write IPv6 and IPv4-mapped addresses in different ways. */
export const normalize = (remote: string): string =>
  remote.startsWith('[') || remote.startsWith(':') ? withoutIpv4Mapping(remote.replace(/[[\]]/g, '')) : remote;

function largest<K, T>(sets: Iterable<readonly [K, ReadonlySet<T>]>): readonly [K | undefined, ReadonlySet<T>] {
  let most: readonly [K | undefined, ReadonlySet<T>] = [undefined, new Set()];
  for (const one of sets) if (one[1].size > most[1].size) most = one;
  return most;
}

function addTo<K, T>(sets: Map<K, Set<T>>, key: K, value: T): void {
  sets.set(key, (sets.get(key) ?? new Set<T>()).add(value));
}

function deleteFrom<K, T>(sets: Map<K, Set<T>>, key: K, value: T): void {
  const set = sets.get(key);
  if (set?.delete(value) === true && set.size === 0) sets.delete(key);
}
