import type { MessageStore } from '@batonmq/broker-store';
import type { Logger } from '@batonmq/host';
import { TIMER_TOPIC, type StoredMessage } from '@batonmq/message';
import type { LeaderLog, StateFiles, StateMachine } from '../../state/state-machine';
import type { TimerSnapshot, TimerStore } from './files/timer-store';
import { timedRecordOf } from './timer-copy';
import type { TimerJava } from './timer-java';
import type { TimerLeader } from './timer-leader';
import type { TimerMetrics } from './timer-metrics';
import { ALL_SLOTS, doneBelow, type TimerProgress } from './timer-progress';
import type { TimerCounts } from './timer-status';

export const TIMER_STATE = 'timer-messages';

export interface PendingTimersDeps {
  readonly log: Logger;
  readonly store: Pick<MessageStore, 'log' | 'reads'>;
  readonly timers: TimerStore;
  readonly metrics: TimerMetrics;
  readonly counts: TimerCounts;
}

/** Links the messages of the timer topic into the wheel, and drops the slots that the master has finished. */
export class PendingTimers implements StateMachine<TimerProgress, TimerSnapshot, TimerLeader> {
  readonly name = TIMER_STATE;
  readonly inputs = [{ topic: TIMER_TOPIC }];
  readonly files: StateFiles<TimerProgress>;

  constructor(
    private readonly deps: PendingTimersDeps,
    readonly java: TimerJava,
    readonly lead: (log: LeaderLog, progress: TimerProgress | undefined) => TimerLeader,
  ) {
    const { timers, store, metrics } = deps;
    this.files = {
      sync: () => timers.sync(store.log.minOffset()),
      digest: (progress) => timers.digest(progress),
      cleanUp: () => {
        if (timers.needsTrimming) store.reads.attempt(() => timers.trimSome());
        if (timers.hasDropped) metrics.dropped(store.reads.attempt(() => timers.subtractDropped()));
        return timers.hasDropped || timers.needsTrimming;
      },
      close: () => timers.log.close(),
    };
  }

  apply(message: StoredMessage, progress: TimerProgress | undefined): void {
    const { timers, metrics, counts, log } = this.deps;
    const record = timedRecordOf(message);
    if (record === undefined) {
      if (counts.dropped++ === 0) {
        log.error({ queueOffset: message.queueOffset }, 'dropping malformed message in the timer topic');
      }
    } else if (timers.link(record, progress)) {
      counts.enqueued++;
      metrics.linked(record.topic, record.remove);
    }
  }

  advance(progress: TimerProgress, previous: TimerProgress | undefined): void {
    this.deps.timers.dropDone(progress, previous);
    this.deps.timers.noteProgress(progress);
  }

  snapshot(): TimerSnapshot {
    return this.deps.timers.snapshot();
  }

  restore(snapshot: TimerSnapshot | undefined, progress: TimerProgress | undefined): void {
    this.deps.timers.noteProgress(progress);
    if (snapshot !== undefined) return this.deps.timers.restore(snapshot);
    this.java.forgetLinks();
    this.deps.timers.reset();
  }

  replayFrom(progress: TimerProgress): number {
    return doneBelow(progress, ALL_SLOTS - 1);
  }

  neededFrom(): number {
    return this.deps.timers.wheel.oldest?.firstPhy ?? Infinity;
  }
}
