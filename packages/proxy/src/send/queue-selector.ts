import { writableCount, writableQueueAt, type TopicRoute, type WritableQueue } from '@batonmq/cluster-client';
import type { Clock } from '@batonmq/host';

/** As many messages as one pop returns. */
const MAX_RUN = 32;
/** A run has at most this fraction of the messages that each queue has recently got. */
const RUN_FRACTION = 1 / 8;
const RECENT_MS = 1000;

/** The selection state of one topic. */
interface Rotation {
  /** Selects the queue, modulo their number. */
  position: number;
  /** The messages that this queue has got in a row. */
  runLength: number;
  /** The messages of about the last `RECENT_MS`: a count that decays exponentially, as of `countedMs`. */
  recentCount: number;
  countedMs: number;
}

/**
 * Selects the queues of a topic round-robin, preferring the replica groups that can take a send.
 *
 * Unlike in RocketMQ, a busy topic gives each queue a run of consecutive messages. A pop writes a checkpoint for every
 * queue that it reads, and acks are combined per checkpoint, so 16 messages from one queue cost far less than two from
 * each of eight. Runs are short compared with the recent traffic, so a small burst or a slow topic is still spread
 * message by message.
 */
export class RoundRobinSelector {
  private readonly rotations = new WeakMap<TopicRoute, Rotation>();
  /** A refreshed route is a new object. If each started at 0, a slow topic would use only its first queue. */
  private firstPosition = 0;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  next(route: TopicRoute, isPreferred: (brokerName: string) => boolean): WritableQueue | undefined {
    const queues = writableCount(route);
    const nowMs = this.clock.monotonicMs();
    const rotation = this.rotationOf(route, nowMs);
    rotation.recentCount = 1 + rotation.recentCount * Math.exp((rotation.countedMs - nowMs) / RECENT_MS);
    rotation.countedMs = nowMs;
    if (rotation.runLength >= Math.min(MAX_RUN, (RUN_FRACTION * rotation.recentCount) / queues)) {
      rotation.position += 1;
      rotation.runLength = 0;
    }
    rotation.runLength += 1;
    return writableQueueAt(route, rotation.position % queues, isPreferred);
  }

  private rotationOf(route: TopicRoute, nowMs: number): Rotation {
    let rotation = this.rotations.get(route);
    if (rotation === undefined) {
      rotation = { position: this.firstPosition++, runLength: 0, recentCount: 0, countedMs: nowMs };
      this.rotations.set(route, rotation);
    }
    return rotation;
  }
}
