import { yieldToEventLoop } from '@batonmq/host/internals';
import { decodeMessage, numberOf, propertyOf, TIMER_TOPIC, type StoredMessage } from '@batonmq/message';
import { renewalKey } from '@batonmq/protocol';
import type { BrokerCore } from '../../../core/core';
import type { GroupMessage, PopState } from '../../../core/read/pop-lookup';
import type { PopService } from '../pop-service';
import { decodeReviveRecord } from '../records/revive-message';
import { CheckpointTrail } from './checkpoint-trail';

/** One pass over a queue reads at most 51,200 records, in as many event-loop ticks as it has reads. */
const MAX_READS = 100;
const READ = { maxCount: 512, maxBytes: 1 << 20 };

/**
 * Tells an operator whether a popped message still awaits its ack. The consumer offset cannot, because it moves at the
 * pop. Checkpoints and acks are indexed by their pop time, which is unknown here, so they are searched in log order.
 */
export class CheckpointSearch {
  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'offsets' | 'pendingTimers'>,
    private readonly service: Pick<PopService, 'reviveTopic' | 'queues'>,
    private readonly settings: { readonly enablePopBufferMerge: boolean },
  ) {}

  async stateOf(message: GroupMessage): Promise<PopState> {
    const { host, pendingTimers } = this.core;
    const { reviveTopic, queues } = this.service;
    // Read first, so that a checkpoint that moves on during the search is found in at least one place.
    const pendingFromMs = Math.min(pendingTimers.earliestSlotMs(0) ?? 0, host.clock.wallMs());
    const pendingFrom = pendingTimers.oldestOffset();
    const revivedBelow = queues.map(({ progress }) => progress);
    if (revivedBelow.length === 0) return 'unknown';
    const trail = new CheckpointTrail(message);
    for (const [queueId, from] of revivedBelow.entries()) {
      const isComplete = await this.scan(reviveTopic, queueId, from, (record) => {
        if (record.body.includes(message.group)) trail.add(decodeReviveRecord(record), true);
        return false;
      });
      if (!isComplete) return 'unknown';
    }
    return (await this.searchTimers(message, trail, pendingFromMs, pendingFrom)) ? trail.state : 'unknown';
  }

  /** @returns false if there are too many records */
  private async searchTimers(
    message: GroupMessage,
    trail: CheckpointTrail,
    pendingFromMs: number,
    pendingFrom: number,
  ): Promise<boolean> {
    const { store } = this.core;
    const visit = (record: StoredMessage): boolean => {
      const { body, properties } = record;
      if (!body.includes(message.group) || propertyOf(properties, 'REAL_TOPIC') !== this.service.reviveTopic) {
        return false;
      }
      const relation = trail.add(
        decodeReviveRecord(record),
        (numberOf(properties, 'TIMER_OUT_MS') ?? 0) >= pendingFromMs,
      );
      // Unless they are buffered, the checkpoints of a queue are written in the order of their messages.
      const isPassed = relation === 'later' && !this.settings.enablePopBufferMerge;
      return trail.state !== 'in-flight' && (relation === 'own' || isPassed);
    };
    const scanFrom = async (logOffset: number): Promise<boolean> => {
      const offset = await store.reads.complete(() => store.queueOffsetAt(TIMER_TOPIC, 0, logOffset));
      return this.scan(TIMER_TOPIC, 0, offset, visit);
    };
    const from = await store.reads.complete(() => this.earliestCheckpoint(message));
    // A message that was popped long after it was stored is too far from its checkpoint. It then suffices to know
    // whether one of the pending checkpoints has it.
    return (await scanFrom(from)) || (pendingFrom > from && (await scanFrom(pendingFrom)));
  }

  /** The lowest commit log offset that the checkpoint of the latest delivery can have. */
  private earliestCheckpoint({ topic, group, queueId, offset }: GroupMessage): number {
    const { store, offsets } = this.core;
    const reset = offsets.lastReset(topic, group, queueId);
    const key = renewalKey(topic, group, queueId, offset);
    const [renewal] = store.queryByKey(TIMER_TOPIC, key, 1, 0, Number.MAX_SAFE_INTEGER).records;
    return Math.max(
      store.logOffsetOf(topic, queueId, offset),
      reset !== undefined && reset.offset <= offset ? reset.logOffset : 0,
      renewal === undefined ? 0 : decodeMessage(renewal).physicalOffset,
    );
  }

  /**
   * @param visit returns true to end the scan
   * @returns false if it has stopped before that, and before the end of the queue
   */
  private async scan(
    topic: string,
    queueId: number,
    from: number,
    visit: (record: StoredMessage) => boolean,
  ): Promise<boolean> {
    const { host, store } = this.core;
    const end = store.maxOffsetInQueue(topic, queueId);
    let next = from;
    for (let reads = 0; reads < MAX_READS && next < end; reads++) {
      const { messages, nextBeginOffset } = await store.reads.complete(() => store.read(topic, queueId, next, READ));
      if (messages.some(visit)) return true;
      next = nextBeginOffset;
      await yieldToEventLoop(host.timers);
    }
    return next >= end;
  }
}
