/** What the Java class Streams reports about one message. */
export interface StreamEvent {
  readonly event: string;
  /** `<kind> <key> <number>` */
  readonly body: string;
  readonly atMs: number;
}

/** How an incident affected one stream. Times are in ms. */
export interface Impact {
  readonly acknowledged: number;
  readonly failed: number;
  readonly lost: number;
  readonly duplicates: number;
  /** The longest time in which one key had no acknowledgement. */
  readonly senderPauseMs: number;
  /** The longest time in which no new message of one key was delivered. */
  readonly consumerPauseMs: number;
  /** The longest time from an acknowledgement to the first delivery. */
  readonly delayMs: number;
}

const keyOf = ({ body }: StreamEvent): string => body.split(' ')[1] as string;
const numberOf = ({ body }: StreamEvent): number => Number(body.split(' ')[2]);

/** The sends and deliveries of one kind of traffic from one client library. */
export class Stream {
  private readonly events: StreamEvent[] = [];
  /** By body, in the order of delivery. */
  private readonly firstDeliveries = new Map<string, StreamEvent>();

  constructor(
    readonly client: string,
    readonly kind: string,
  ) {}

  add(event: StreamEvent): void {
    this.events.push(event);
    if (event.event === 'received' && !this.firstDeliveries.has(event.body)) {
      this.firstDeliveries.set(event.body, event);
    }
  }

  /** Whether every key has had a message delivered that was sent after this time. */
  flowsSince(sinceMs: number): boolean {
    const delivered = this.between('sent', sinceMs).filter(({ body }) => this.firstDeliveries.has(body));
    return delivered.length > 0 && new Set(delivered.map(keyOf)).size === this.keys().size;
  }

  /** The messages that were acknowledged before this time and have not been delivered. */
  undelivered(untilMs = Infinity): string[] {
    return this.between('sent', 0, untilMs).flatMap(({ body }) => (this.firstDeliveries.has(body) ? [] : body));
  }

  /** Acknowledged messages that were overtaken within their key, and delivered transactions that were not committed. */
  violations(): string[] {
    const sent = new Set(this.between('sent').map(({ body }) => body));
    const deliveries = [...this.firstDeliveries.values()];
    if (this.kind === 'transactional') {
      return deliveries.flatMap(({ body }) => (sent.has(body) ? [] : `uncommitted: ${body}`));
    }
    if (this.kind !== 'ordered') return [];
    const last = new Map<string, number>();
    return deliveries.flatMap((one) => {
      if (!sent.has(one.body)) return [];
      if (numberOf(one) < (last.get(keyOf(one)) ?? -1)) return `overtaken: ${one.body}`;
      last.set(keyOf(one), numberOf(one));
      return [];
    });
  }

  impact(fromMs: number, toMs: number): Impact {
    const sent = this.between('sent', fromMs, toMs);
    const isFirst = (one: StreamEvent): boolean => this.firstDeliveries.get(one.body) === one;
    const received = this.between('received', fromMs, toMs);
    const delays = sent.flatMap(({ body, atMs }) => (this.firstDeliveries.get(body)?.atMs ?? NaN) - atMs);
    return {
      acknowledged: sent.length,
      failed: this.between('failed', fromMs, toMs).length,
      lost: delays.filter(Number.isNaN).length,
      duplicates: received.filter((one) => !isFirst(one)).length,
      senderPauseMs: this.longestPause(sent, fromMs, toMs),
      consumerPauseMs: this.longestPause(received.filter(isFirst), fromMs, toMs),
      delayMs: Math.max(0, ...delays.filter((ms) => !Number.isNaN(ms))),
    };
  }

  /** The times of acknowledgements, failed sends or first deliveries. */
  timesOf(event: 'sent' | 'failed' | 'received'): number[] {
    return (event === 'received' ? [...this.firstDeliveries.values()] : this.between(event)).map(({ atMs }) => atMs);
  }

  private between(name: string, fromMs = 0, toMs = Infinity): StreamEvent[] {
    return this.events.filter(({ event, atMs }) => event === name && atMs >= fromMs && atMs < toMs);
  }

  private keys(): Set<string> {
    return new Set(this.events.map(keyOf));
  }

  private longestPause(events: readonly StreamEvent[], fromMs: number, toMs: number): number {
    const pauses = [...this.keys()].flatMap((key) => {
      const times = [fromMs, ...events.filter((one) => keyOf(one) === key).map(({ atMs }) => atMs), toMs];
      return times.slice(1).map((ms, index) => ms - (times[index] as number));
    });
    return Math.max(...pauses);
  }
}
