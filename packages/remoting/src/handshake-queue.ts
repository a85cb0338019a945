import { declareLimit, type Host } from '@batonmq/host';
import { RemotingError } from './errors';

const HANDSHAKES_LIMIT = declareLimit('tlsHandshakes');

/**
 * With mutual TLS, a new connection has cost a server up to 30 ms. So many fit into a connect timeout on a
 * busy machine.
 */
const MAX_RUNNING = 16;
/** Longer than a connect timeout. */
const PROGRESS_MS = 5000;

interface Destination {
  running: number;
  /** Oldest first. Each function hands a place to a connection that waits. */
  readonly waiting: Set<() => void>;
  /** The monotonic time of the last successful handshake. */
  succeededMs: number;
}

const keyOf = (address: string, user: string | undefined): string => `${address} ${user ?? ''}`;

/**
 * Limits the concurrent TLS handshakes of one user with one server, for a process that has a connection for each of its
 * clients. A server works on all handshakes at once. If hundreds begin together, all of them therefore time out before
 * they end, and so do their retries.
 */
export class HandshakeQueue {
  private readonly destinations = new Map<string, Destination>();

  constructor(private readonly host: Pick<Host, 'clock' | 'timers' | 'limits'>) {}

  /**
   * Calls `connect` when its handshake may begin.
   * @throws RemotingError CONNECT_FAILED if it could not begin within `maxWaitMs`; what `connect` throws
   */
  async run<T>(address: string, user: string | undefined, maxWaitMs: number, connect: () => Promise<T>): Promise<T> {
    const key = keyOf(address, user);
    const destination = this.destinations.getOrInsert(key, { running: 0, waiting: new Set(), succeededMs: -Infinity });
    if (destination.running < MAX_RUNNING) {
      destination.running += 1;
    } else {
      const text = this.host.limits.reached(HANDSHAKES_LIMIT, user, `waiting for earlier connections to ${address}`);
      if (!(await this.waitForPlace(destination, maxWaitMs))) throw new RemotingError('CONNECT_FAILED', text);
    }
    try {
      const connection = await connect();
      destination.succeededMs = this.host.clock.monotonicMs();
      return connection;
    } finally {
      const [next] = destination.waiting;
      if (next !== undefined) next();
      else if (--destination.running === 0) this.destinations.delete(key);
    }
  }

  /**
   * Whether handshakes with this server are running and succeeding. A connection that has failed was then only late.
   */
  isAdvancing(address: string, user: string | undefined): boolean {
    const { succeededMs = -Infinity } = this.destinations.get(keyOf(address, user)) ?? {};
    return this.host.clock.monotonicMs() - succeededMs < PROGRESS_MS;
  }

  private waitForPlace({ waiting }: Destination, maxWaitMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (hasPlace = true): void => {
        cancelTimer();
        waiting.delete(end);
        resolve(hasPlace);
      };
      const cancelTimer = this.host.timers.after(maxWaitMs, () => end(false));
      waiting.add(end);
    });
  }
}
