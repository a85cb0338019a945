import { Consumer, Producer, type Message } from '@batonmq/client';
import { eventually } from './deadline';

/** Message types, sent concurrently. `unpaid` is rolled back and must never be consumed. */
const KINDS: Readonly<Record<string, { readonly pauseMs: number; readonly more?: Partial<Omit<Message, 'value'>> }>> = {
  plain: { pauseMs: 5 },
  delayed: { pauseMs: 60, more: { delayLevel: 2 } },
  timed: { pauseMs: 60, more: { delayMs: 4000 } },
  paid: { pauseMs: 30 },
  unpaid: { pauseMs: 100 },
};

/** Continuously sends and consumes all message types. Every acknowledged message must be delivered, despite faults. */
export class SteadyTraffic {
  readonly acknowledged = new Set<string>();
  readonly consumed = new Map<string, number>();
  /** Sends that failed after all retries. */
  readonly rejected: string[] = [];
  private readonly producer: Producer;
  private readonly consumer: Consumer;
  private sending: Promise<unknown> = Promise.resolve();
  private stopped = false;

  constructor(
    nameServers: string,
    private readonly topic: string,
  ) {
    this.producer = new Producer({
      nameServers,
      group: `${topic}-tellers`,
      attemptTimeoutMs: 1500,
      sendTimeoutMs: 60_000,
      checkTransaction: async ({ body }) => endOf(String(body)),
    });
    this.consumer = new Consumer({ nameServers, group: `${topic}-readers`, topic }, ({ body }) => {
      const text = String(body);
      this.consumed.set(text, (this.consumed.get(text) ?? 0) + 1);
    });
  }

  async start(): Promise<void> {
    await this.consumer.start();
    this.sending = Promise.all(Object.keys(KINDS).map((kind) => this.send(kind)));
  }

  /** Stops sending and waits until all acknowledged messages are consumed. `twice` counts duplicate deliveries. */
  async finish(limitMs: number): Promise<{ acknowledged: number; twice: number; rejected: number }> {
    this.stopped = true;
    await this.sending;
    await eventually(limitMs, 'all that was acknowledged is consumed', () => {
      const missing = [...this.acknowledged].filter((text) => !this.consumed.has(text));
      if (missing.length === 0) return true;
      throw new Error(`${missing.length} of ${this.acknowledged.size} are missing: ${missing.slice(0, 10).join()}`);
    });
    const deliveries = [...this.consumed.values()].reduce((sum, times) => sum + times, 0);
    return {
      acknowledged: this.acknowledged.size,
      twice: deliveries - this.consumed.size,
      rejected: this.rejected.length,
    };
  }

  get unwanted(): string[] {
    return [...this.consumed.keys()].filter((text) => endOf(text) === 'rollback');
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await Promise.all([this.consumer.stop(), this.producer.stop()]);
  }

  private async send(kind: string): Promise<void> {
    const { pauseMs, more } = KINDS[kind] as { pauseMs: number; more?: Partial<Omit<Message, 'value'>> };
    for (let n = 0; !this.stopped; n++) {
      const text = `${kind} ${n}`;
      const message = { topic: this.topic, body: text, ...more };
      try {
        if (kind.endsWith('paid')) await this.producer.sendInTransaction(message, async () => this.decide(text));
        else await this.producer.send(message).then(() => this.acknowledged.add(text));
      } catch (error) {
        this.rejected.push(`${text}: ${String(error)}`);
      }
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }

  /** Called once the half message is stored. From then on the broker must resolve it, even if the commit is lost. */
  private decide(text: string): 'commit' | 'rollback' {
    const end = endOf(text);
    if (end === 'commit') this.acknowledged.add(text);
    return end;
  }
}

const endOf = (text: string): 'commit' | 'rollback' => (text.startsWith('unpaid') ? 'rollback' : 'commit');
