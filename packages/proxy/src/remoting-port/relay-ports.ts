import type { Timers } from '@batonmq/host';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { SharedCount } from '@batonmq/remoting/internals';

/** By default, Linux has 28,232 local ports for the connections to one broker. */
const MAX_RELAYS = 26_000;
/** A closed connection keeps its port in TIME_WAIT. */
const TIME_WAIT_MS = 60_000;
/** Relays of closed clients hold file descriptors, for which the connection limit would close the clients of other users. */
const MAX_LINGERING_PER_USER = 64;

/** Shares the local ports of relays among users. Connections without a user are not limited. */
export class RelayPorts {
  private readonly count = new SharedCount();
  /** By peer id. */
  private readonly users = new Map<number, string>();
  /** Peer ids, by user. */
  private readonly lingering = new Map<string, Set<number>>();

  /** @param workers the processes that share the machine's ports */
  constructor(
    private readonly timers: Pick<Timers, 'after'>,
    private readonly workers: number,
  ) {}

  /** Call before a request is relayed. @throws RequestRejected SYSTEM_BUSY */
  take(peerId: number, user: string | undefined): void {
    if (user === undefined || this.users.has(peerId)) return;
    if (!this.count.allows(user, MAX_RELAYS / this.workers))
      throw new RequestRejected(
        ResponseCode.SYSTEM_BUSY,
        'system busy: too many connections of this user are open or were closed in the last minute; add another proxy',
      );
    this.users.set(peerId, user);
    this.count.add(user, 1);
  }

  /** Call when a client has closed. @returns whether its relay may keep its connections for the requests in flight */
  mayLinger(peerId: number): boolean {
    const user = this.users.get(peerId);
    if (user === undefined) return true;
    const peers = this.lingering.get(user) ?? new Set<number>();
    if (peers.size >= MAX_LINGERING_PER_USER) return peers.has(peerId);
    this.lingering.set(user, peers.add(peerId));
    return true;
  }

  /** Call when a relay has stopped. */
  release(peerId: number): void {
    const user = this.users.get(peerId);
    if (user === undefined) return;
    const peers = this.lingering.get(user);
    if (peers?.delete(peerId) === true && peers.size === 0) this.lingering.delete(user);
    this.users.delete(peerId);
    this.timers.after(TIME_WAIT_MS, () => this.count.add(user, -1));
  }
}
