import type { Host } from '@batonmq/host';
import { ChurnMap } from '@batonmq/host/internals';
import { LRUCache } from '@batonmq/host/lru-cache';
import { userOf, type Call } from '../call';
import type { PopParams } from './poppers';

/** The part of `memory.grpc` for the responses of receives. The rest is left to other calls. */
const SHARE = 3 / 4;
/** A broker adds no further message to a response of this size. */
const MAX_POP_BYTES = 8 << 20;
/** A response of this size is not counted. It takes about as much as the call did while it waited. */
const SMALL_BYTES = 8 << 10;
/** After this time, or its deadline, an unread response delays only the receives of its own connection. */
const MAX_UNREAD_MS = 30_000;
const MAX_SIZES = 20_000;

type Source = Pick<PopParams, 'brokerName' | 'topic' | 'group'>;

/** What the latest response from a source had. */
interface Sizes {
  readonly messageBytes: number;
  readonly responseBytes: number;
}

/** Assumed while the first pop at a source is running. */
const UNKNOWN: Sizes = { messageBytes: MAX_POP_BYTES, responseBytes: MAX_POP_BYTES };

const keyOf = ({ brokerName, topic, group }: Source): string => `${brokerName} ${topic} ${group}`;

/**
 * Delays pops while there is no memory for their responses. Otherwise the responses that clients have not read yet
 * would exceed `memory.grpc`, and the transport would close connections with messages that are already invisible.
 *
 * The size of a response is known only after its pop. Reserving the maximum would allow only a few pops at a time, so a
 * pop reserves what the latest response suggests, and `hold` checks again with the actual size.
 */
export class ResponseMemory {
  /** Each is called once, after memory was released. */
  readonly waiters = new Set<() => void>();
  private readonly capacity: number;
  private readonly sizes = new LRUCache<string, Sizes>({ maxSize: MAX_SIZES, sizeCalculation: () => 1 });
  private readonly reservedByBroker = new ChurnMap<string, number>();
  private readonly unreadByConnection = new ChurnMap<string, number>();
  private reservedBytes = 0;
  private unreadBytes = 0;
  private isWakeScheduled = false;

  constructor(private readonly host: Pick<Host, 'clock' | 'timers' | 'limits'>) {
    this.capacity = SHARE * host.limits.bytesOf('memory.grpc');
  }

  /**
   * Reserves memory for one pop. It must leave as much free as it takes, plus what its broker and its connection hold
   * already. So neither large messages, nor a broker that hangs, nor a client that does not read can take everything.
   * @returns the function that ends the reservation; undefined if there is no room
   */
  tryReserve(pop: Source & Pick<PopParams, 'count'>, call: Call): (() => void) | undefined {
    const key = keyOf(pop);
    const sizes = this.sizes.get(key);
    const bytes = sizes === undefined ? SMALL_BYTES : this.expectedBytes(sizes, pop.count);
    const ownBytes = (this.reservedByBroker.get(pop.brokerName) ?? 0) + (this.unreadByConnection.get(call.remote) ?? 0);
    // Several brokers that hang can reserve nearly everything together, so a broker's only pop ignores the
    // reservations.
    const reservedBytes = this.reservedByBroker.has(pop.brokerName) ? this.reservedBytes : 0;
    if (2 * bytes + ownBytes > this.capacity - reservedBytes - this.unreadBytes) return undefined;
    if (sizes === undefined) this.sizes.set(key, UNKNOWN);
    this.reservedBytes += bytes;
    add(this.reservedByBroker, pop.brokerName, bytes);
    return () => {
      if (sizes === undefined && this.sizes.peek(key) === UNKNOWN) this.sizes.delete(key);
      this.reservedBytes -= bytes;
      add(this.reservedByBroker, pop.brokerName, -bytes);
      this.wakeSoon();
    };
  }

  /** Counts and logs that a receive waits for memory. @returns the text for its error */
  reportDelay(call: Call): string {
    return this.host.limits.reached(
      'memory.grpc',
      userOf(call),
      'delaying receives until earlier responses have been read',
    );
  }

  /**
   * Counts a response of `count` messages until its client has read it.
   * @returns false if it must not be sent, because other responses were much larger than expected
   */
  hold(source: Source, call: Call, count: number, bytes: number): boolean {
    this.sizes.set(keyOf(source), { messageBytes: bytes / Math.max(1, count), responseBytes: bytes });
    if (bytes <= SMALL_BYTES || call.transport?.whenClosed === undefined) return true;
    if (this.unreadBytes > 0 && this.unreadBytes + Math.min(bytes, this.capacity / 2) > this.capacity) return false;
    const { clock, timers } = this.host;
    let sharedBytes = bytes;
    const endShared = (): void => {
      this.unreadBytes -= sharedBytes;
      sharedBytes = 0;
      this.wakeSoon();
    };
    this.unreadBytes += bytes;
    add(this.unreadByConnection, call.remote, bytes);
    const cancel = timers.after(Math.min(MAX_UNREAD_MS, call.deadlineMs - clock.monotonicMs()), endShared);
    call.transport.whenClosed(() => {
      cancel();
      add(this.unreadByConnection, call.remote, -bytes);
      endShared();
    });
    return true;
  }

  private expectedBytes({ messageBytes, responseBytes }: Sizes, count: number): number {
    // Decompression can make a response larger than the broker's.
    const maxBytes = Math.min(Math.max(MAX_POP_BYTES, responseBytes), this.capacity / 4);
    return Math.ceil(Math.min(messageBytes * count, maxBytes));
  }

  private wakeSoon(): void {
    if (this.isWakeScheduled || this.waiters.size === 0) return;
    this.isWakeScheduled = true;
    this.host.timers.endOfTick(() => {
      this.isWakeScheduled = false;
      const waiters = [...this.waiters];
      this.waiters.clear();
      for (const wake of waiters) wake();
    });
  }
}

function add(amounts: Map<string, number>, key: string, bytes: number): void {
  const sum = (amounts.get(key) ?? 0) + bytes;
  if (sum === 0) amounts.delete(key);
  else amounts.set(key, sum);
}
