import type { Clock, Logger } from './host';
import { MEMORY_PARTS, type LimitName, type MemoryName } from './limit-name';

const LOG_EVERY_MS = 10_000;
/** Further users of one limit are counted without a name. */
const MAX_USERS = 1000;
/** State and requests live on the JavaScript heap, which Node.js limits to 2 to 4 GiB by default. */
const MAX_DEFAULT_BYTES = 3 * 2 ** 30;
/** A part that buffers frames must have room for two of the largest. */
const MIN_BUFFER_BYTES = 32 << 20;

/** The default of `maxClientMemoryBytes`: half of the memory that a process can use, and at most 3 GiB. */
export const defaultClientMemory = (availableBytes: number): number => Math.min(availableBytes / 2, MAX_DEFAULT_BYTES);

interface Occurrences {
  readonly byUser: Map<string, number>;
  lastMs: number;
  loggedMs: number;
  sinceLogged: number;
}

/** Sizes the memory that a process holds for its clients, and reports every limit that a client reaches. */
export class Limits {
  private readonly occurrences = new Map<LimitName, Occurrences>();
  private readonly budgets = new Map<MemoryName, { readonly used: number }>();

  /**
   * @param memoryBytes the value of `maxClientMemoryBytes`
   * @param heapBytes the limit of the JavaScript heap, which can be far below the memory of the machine
   */
  constructor(
    private readonly host: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly log: Pick<Logger, 'warn'> },
    private readonly memoryBytes: number,
    private readonly heapBytes = Infinity,
  ) {}

  /**
   * Counts a rejection, delay or disconnection in `batonmq_limited_total`, and logs it at most every ten seconds per
   * limit.
   * @param user undefined without access control
   * @param reason what was found, and what to do about it
   * @returns the text for the client's error
   */
  reached(limit: LimitName, user: string | undefined, reason: string): string {
    const known = this.occurrences.get(limit) ?? {
      byUser: new Map<string, number>(),
      lastMs: 0,
      loggedMs: -Infinity,
      sinceLogged: 0,
    };
    this.occurrences.set(limit, known);
    const { byUser } = known;
    const label = user !== undefined && (byUser.has(user) || byUser.size < MAX_USERS) ? user : '';
    byUser.set(label, (byUser.get(label) ?? 0) + 1);
    known.sinceLogged += 1;
    const nowMs = this.host.clock.monotonicMs();
    known.lastMs = nowMs;
    if (nowMs - known.loggedMs >= LOG_EVERY_MS) {
      this.host.log.warn({ limit, user, reason, count: known.sinceLogged }, 'limit reached');
      known.loggedMs = nowMs;
      known.sinceLogged = 0;
    }
    return `[LIMIT ${limit}] ${reason}`;
  }

  /** How often each user has reached each limit. The user is empty if there is none. @internal */
  counts(): { limit: LimitName; user: string; count: number }[] {
    return [...this.occurrences].flatMap(([limit, { byUser }]) =>
      [...byUser].map(([user, count]) => ({ limit, user, count })),
    );
  }

  /** How many milliseconds ago each limit was last reached. Limits that were never reached are omitted. @internal */
  lastReached(): { limit: LimitName; agoMs: number }[] {
    const nowMs = this.host.clock.monotonicMs();
    return [...this.occurrences].map(([limit, { lastMs }]) => ({ limit, agoMs: Math.round(nowMs - lastMs) }));
  }

  /** The size of a part of the memory. @internal */
  bytesOf(name: MemoryName): number {
    if (name === 'memory.parsed') {
      return Math.max(Math.floor(Math.min(this.memoryBytes, this.heapBytes) / 3), MIN_BUFFER_BYTES);
    }
    const bytes = Math.floor((this.memoryBytes * MEMORY_PARTS[name]) / 32);
    return name === 'memory.state' ? bytes : Math.max(bytes, MIN_BUFFER_BYTES);
  }

  /**
   * The object that accounts for a part of the memory. The first caller creates it, so all ports of a process share it.
   * @internal
   */
  budget<T extends { readonly used: number }>(name: MemoryName, create: (name: MemoryName, maxBytes: number) => T): T {
    return this.budgets.getOrInsertComputed(name, () => create(name, this.bytesOf(name))) as T;
  }

  /** The parts of the memory that this process uses. @internal */
  usage(): { limit: MemoryName; usedBytes: number; maxBytes: number }[] {
    return [...this.budgets].map(([limit, { used }]) => ({ limit, usedBytes: used, maxBytes: this.bytesOf(limit) }));
  }
}

/** Limits that log nothing, for tests. */
export const silentLimits = (memoryBytes = MAX_DEFAULT_BYTES): Limits =>
  new Limits({ clock: { monotonicMs: () => 0 }, log: { warn() {} } }, memoryBytes);
