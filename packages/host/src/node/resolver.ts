import type { LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { codeOf, errorFields } from '../errors';
import type { Logger } from '../host';
import { clearTimeout, monotonicMs, setTimeout } from './real-timers';

/** A system resolver waits ten seconds or more for a DNS server that is gone. */
const SLOW_MS = 200;
const REFRESH_MS = 30_000;
const MAX_NAMES = 10_000;

interface Name {
  answer: LookupAddress[] | undefined;
  /** A lookup occupies a thread of the pool, so all that can do without its result share one. */
  running: Promise<LookupAddress[]> | undefined;
  askedMs: number;
}

const systemLookup = (name: string): Promise<LookupAddress[]> => {
  const dns = process.getBuiltinModule('node:dns');
  // The hints are those of `net.connect`.
  const hints = process.platform === 'win32' ? 0 : dns.ADDRCONFIG;
  // A private network's IPv6 addresses are often global, and a server without access control would refuse them.
  return dns.promises.lookup(name, { all: true, hints, order: 'ipv4first' });
};

/**
 * Resolves a name for each connection, and uses its last answer only while DNS fails or is slow. The machine whose loss
 * causes a failover may have run the DNS server too.
 */
export class Resolver {
  private readonly names = new Map<string, Name>();
  private lookupsAhead: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly log: Logger,
    private readonly ask = systemLookup,
  ) {}

  /** For `net.connect`. */
  readonly lookup: LookupFunction = (name, { all }, done) => {
    this.resolve(name).then(
      (found) => (all ? done(null, found) : done(null, found[0]?.address ?? '', found[0]?.family)),
      (error: NodeJS.ErrnoException) => done(error, []),
    );
  };

  /** See `Network.resolveAhead`. These lookups run one at a time, so that they leave threads for connections. */
  resolveAhead(name: string): void {
    const known = this.entryOf(name);
    if (known.running !== undefined || monotonicMs() - known.askedMs < REFRESH_MS) return;
    // The name must not be queued again while it waits.
    known.askedMs = Infinity;
    this.lookupsAhead = this.lookupsAhead.then(() => known.running ?? this.refresh(name, known)).catch(() => {});
  }

  async resolve(name: string): Promise<LookupAddress[]> {
    const known = this.entryOf(name);
    if (known.answer === undefined) return this.refresh(name, known);
    const running = known.running ?? this.refresh(name, known);
    let timer: NodeJS.Timeout | undefined;
    const slow = new Promise<never>((_, reject) => {
      const leftMs = Math.max(0, known.askedMs + SLOW_MS - monotonicMs());
      timer = setTimeout(() => reject(new Error(`no answer within ${SLOW_MS} ms`)), leftMs);
    });
    try {
      return await Promise.race([running, slow]);
    } catch (error) {
      if (known.answer === undefined) throw error;
      this.log.warn({ host: name, ...errorFields(error) }, 'DNS is failing or slow; using the last known address');
      return known.answer;
    } finally {
      clearTimeout(timer);
    }
  }

  private refresh(name: string, known: Name): Promise<LookupAddress[]> {
    const running = this.ask(name);
    const end = (answer: LookupAddress[] | undefined): void => {
      known.answer = answer;
      if (known.running === running) known.running = undefined;
    };
    known.askedMs = monotonicMs();
    known.running = running;
    // That a name does not exist is an answer: its former address may belong to another machine by now.
    running.then(end, (error: unknown) => end(codeOf(error) === 'ENOTFOUND' ? undefined : known.answer));
    return running;
  }

  private entryOf(name: string): Name {
    const known = this.names.getOrInsert(name, { answer: undefined, running: undefined, askedMs: -Infinity });
    if (this.names.size > MAX_NAMES) this.names.delete(this.names.keys().next().value as string);
    return known;
  }
}
