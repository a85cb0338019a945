/** A successful send, as seen by the client. */
export interface Acknowledgement {
  readonly number: number;
  readonly queueId: number;
  readonly queueOffset: number;
  /** Commit log offset, decoded from the message id like `broker`. */
  readonly physicalOffset: number;
  readonly broker: string;
  /** Virtual time at which the client received the response. */
  readonly atMs: number;
}

/** An ack as seen by the broker: the log up to `endOffset` was sufficiently replicated. Times are virtual. */
export interface BrokerAck {
  readonly broker: string;
  /** The master epoch in which the message was accepted. */
  readonly epoch: number;
  readonly endOffset: number;
  readonly acceptedMs: number;
  readonly ackedMs: number;
  /**
   * The master went on without the controllers, under the only settings for which docs/internals/replication.md allows
   * that.
   */
  readonly isCutOff: boolean;
  /** The master acknowledges alone, and had seen no connection close that would fence it before its lease ends. */
  readonly reliesOnLease: boolean;
  /**
   * The table of guarantees allows the loss of the message, and of the fencing if a forced election replaced its
   * master.
   */
  excusedBy?: 'replication-lag' | 'forced-election';
}

/** A message delivered to the consumer at virtual time `atMs`. */
export interface Delivery {
  readonly number: number;
  readonly queueId: number;
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly atMs: number;
}

/** The events of one run, recorded for the checkers. */
export class History {
  acknowledged: Acknowledgement[] = [];
  brokerAcks: BrokerAck[] = [];
  delivered: Delivery[] = [];
  /** Messages that the consumer need not get: it got a copy that was lost later, or may have passed their offset. */
  readonly excused = new Set<number>();
  /** Violations detected during the run. */
  readonly violations: string[] = [];
  /** Messages with a lower number may have expired. */
  expired = 0;
  private numbers = 0;

  /** Messages sent so far, acknowledged or not. */
  get sent(): number {
    return this.numbers;
  }

  /** Allocates a unique sequence number for a message. */
  nextNumber(): number {
    return this.numbers++;
  }

  /** Call it when the messages so far have been checked and are about to expire. */
  forgetMessages(): void {
    this.expired = this.numbers;
    this.acknowledged.length = 0;
    this.delivered.length = 0;
  }
}

const LONGEST = 600;

/** Builds a body from the sequence number, so it can be verified byte by byte. */
export function bodyOf(number: number): Buffer {
  return Buffer.from(`${number}:`.padEnd(8 + ((number * 37) % LONGEST), 'batonmq '));
}

/** @returns the sequence number, or -1 for an unknown or corrupt body */
export function numberOf(body: Buffer): number {
  const number = Number.parseInt(body.toString('latin1', 0, 12), 10);
  return Number.isSafeInteger(number) && bodyOf(number).equals(body) ? number : -1;
}
