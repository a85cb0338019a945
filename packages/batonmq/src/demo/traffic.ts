import { Consumer, Producer } from '@batonmq/client';
import type { MessageCounts } from './message-counts';

/** Concurrent sends. */
const CONCURRENCY = 8;

export interface Acknowledgement {
  /** Port of the broker that stored the message, from its message id. */
  readonly brokerPort: number;
  readonly atMs: number;
}

/** A producer that sends continuously, and a consumer of its messages. */
export class Traffic {
  private readonly producer: Producer;
  private readonly consumer: Consumer;
  private readonly listeners = new Set<(acknowledgement: Acknowledgement) => void>();
  private sending = false;
  private expectsErrors = false;
  private senders: Promise<unknown> = Promise.resolve();

  constructor(
    nameServers: string,
    private readonly topic: string,
    private readonly counts: MessageCounts,
    warn: (text: string) => void,
  ) {
    this.producer = new Producer({
      nameServers,
      group: 'demo-producer',
      attemptTimeoutMs: 1000,
      sendTimeoutMs: 30_000,
    });
    this.consumer = new Consumer({ nameServers, group: 'demo-consumer', topic }, (message) => {
      counts.consume(Number(message.body.toString('latin1')), performance.now());
    });
    const onError = ({ message }: Error): void => {
      if (!this.expectsErrors) warn(`warning: ${message}`);
    };
    this.producer.on('error', onError);
    this.consumer.on('error', onError);
  }

  /** Runs a staged failure. The clients retry what fails during it, so their errors are not shown. */
  async expectingErrors<T>(failure: () => Promise<T>): Promise<T> {
    this.expectsErrors = true;
    const result = await failure();
    this.expectsErrors = false;
    return result;
  }

  async start(): Promise<void> {
    await this.consumer.start();
    this.sending = true;
    this.senders = Promise.all(Array.from({ length: CONCURRENCY }, () => this.sendLoop()));
  }

  /** Resolves with the first acknowledgement by another broker than the one at `port`. */
  firstAckFromElsewhere(port: number): Promise<Acknowledgement> {
    return new Promise((resolve) => {
      const listener = (acknowledgement: Acknowledgement): void => {
        if (acknowledgement.brokerPort === port) return;
        this.listeners.delete(listener);
        resolve(acknowledgement);
      };
      this.listeners.add(listener);
    });
  }

  async stopSending(): Promise<void> {
    this.sending = false;
    await this.senders;
  }

  async stop(): Promise<void> {
    this.sending = false;
    await this.producer.stop();
    await this.consumer.stop();
  }

  private async sendLoop(): Promise<void> {
    while (this.sending) {
      const number = this.counts.next();
      try {
        const receipt = await this.producer.send({ topic: this.topic, body: Buffer.from(String(number), 'latin1') });
        this.counts.acknowledge(number);
        const acknowledgement = { brokerPort: portOf(receipt.offsetMessageId), atMs: performance.now() };
        for (const listener of [...this.listeners]) listener(acknowledgement);
      } catch {
        // An unacknowledged message does not count as lost.
      }
    }
  }
}

/** An offset message id begins with the address and port of the broker that stored the message (remoting.md 12.1). */
const portOf = (messageId: string): number => Number.parseInt(messageId.slice(8, 16), 16);
