import type { MessageFilter, MessageStore } from '@batonmq/broker-store';
import { NotCached } from '@batonmq/broker-store/internals';
import { errorFields, type Logger } from '@batonmq/host';
import type { Leader, LeaderLog, Now, StateMachine } from '../../../state/state-machine';
import type { GroupOffsets } from '../in-flight/in-flight-batches';
import type { UnackedRecovery } from '../lag/unacked-recovery';
import { POINT_TAG, REVIVE_GROUP } from '../records/revive-message';
import type { FutureCheckpoints } from './future-checkpoints';
import type { Reviver } from './reviver';

/** By revive queue: the offset below which all checkpoints are acked or revived. */
export type ReviveOffsets = readonly number[];

/** While nothing is revived, progress is recorded this often. */
const PROGRESS_MS = 1000;
/** The interval between steps while an expired checkpoint waits for the timer or the store. */
const POLL_MS = 20;

export interface ReviveLeaderDeps {
  readonly logger: Logger;
  readonly log: Pick<LeaderLog, 'end'>;
  /** See `TimerSource.earliestSlotMs`. */
  timersPendingFrom(logEnd: number): number | undefined;
  readonly recovery: Pick<UnackedRecovery, 'run'>;
  intervalMs(): number;
  /** How many messages have been revived since the start. */
  revivedCount(): number;
  /** Runs the next step without further delay. */
  wake(): void;
}

/** Runs the revivers of all queues on the master. */
export class ReviveLeader implements Leader<ReviveOffsets> {
  private recorded = { atMs: -Infinity, revived: 0 };
  /**
   * The end of the log at a moment when a checkpoint had expired. Every ack that came in time lies below that offset,
   * but the timer may not have delivered it to the revive topic yet. Reviving before then would repeat acknowledged
   * messages whenever the timer is behind.
   */
  private expiry: { readonly wallMs: number; readonly logEnd: number } | undefined;

  constructor(
    private readonly deps: ReviveLeaderDeps,
    readonly revivers: readonly Reviver[],
    readonly future: FutureCheckpoints,
    public progress: ReviveOffsets | undefined,
  ) {}

  step(now: Now): number {
    const ackedUntilMs = this.ackedUntil(now);
    const tasks = [
      ...this.revivers.map((one) => () => one.run(ackedUntilMs)),
      () => this.future.run(now),
      () => this.deps.recovery.run(now, this.dueMs),
    ];
    let hasMore = false;
    let pollMs = POLL_MS;
    for (const task of tasks) {
      try {
        hasMore = task() || hasMore;
      } catch (error) {
        if (error instanceof NotCached) {
          void error.loaded.then(() => this.deps.wake());
          continue;
        }
        this.deps.logger.error({ ...errorFields(error) }, 'failed to revive messages; retrying');
        pollMs = Infinity;
      }
    }
    const recordInMs = this.record(now);
    return hasMore ? 0 : Math.min(this.deps.intervalMs(), recordInMs, Math.max(pollMs, this.dueMs - now.wallMs));
  }

  private get dueMs(): number {
    return Math.min(...this.revivers.map(({ dueMs }) => dueMs));
  }

  /** @returns the time up to which the timer has put all timely acks into the revive queues */
  private ackedUntil({ wallMs }: Now): number {
    if (this.expiry === undefined && this.dueMs > wallMs) return -Infinity;
    this.expiry ??= { wallMs, logEnd: this.deps.log.end };
    const expiry = this.expiry;
    const pendingFromMs = this.deps.timersPendingFrom(expiry.logEnd);
    if (pendingFromMs === undefined) return -Infinity;
    this.expiry = undefined;
    return Math.min(expiry.wallMs, pendingFromMs - 1);
  }

  /**
   * Publishes the revivers' progress. After a message was revived it does so at once, so that a new master does not
   * revive that message again. Progress that only passes acknowledged checkpoints is harmless to repeat, and waits for
   * `PROGRESS_MS`.
   * @returns the milliseconds until the progress that is still unpublished is due
   */
  private record({ monotonicMs }: Now): number {
    if (this.revivers.every(({ progress }, queueId) => progress === (this.progress?.[queueId] ?? 0))) return Infinity;
    const revived = this.deps.revivedCount();
    const waitMs = revived === this.recorded.revived ? this.recorded.atMs + PROGRESS_MS - monotonicMs : 0;
    if (waitMs > 0) return waitMs;
    this.progress = this.revivers.map(({ progress }) => progress);
    this.recorded = { atMs: monotonicMs, revived };
    return Infinity;
  }
}

interface ReviveDeps {
  readonly store: MessageStore;
  readonly topics: { get(topic: string): { readonly readQueueNums: number } | undefined };
  readonly offsets: GroupOffsets;
  readonly role: { readonly isMaster: boolean };
  readonly compile: (expressionType: string, expression: string) => MessageFilter | undefined;
}

type ReviveMachine = StateMachine<ReviveOffsets, undefined, ReviveLeader>;

/** The state machine of the revive topic. Its only replicated state is the progress. */
export function reviveMachine(
  { store, topics, offsets, role, compile }: ReviveDeps,
  topic: string,
  lead: NonNullable<ReviveMachine['lead']>,
): ReviveMachine {
  const queueIds = (): number[] => Array.from({ length: topics.get(topic)?.readQueueNums ?? 0 }, (_, id) => id);

  /**
   * The commit log offset from which retention must keep a revive queue. Acks after the last checkpoint do not count. A
   * Java master commits its progress only up to its last checkpoint, so those acks would keep the log from expiring
   * until the next pop.
   */
  const firstCheckpoint = (queueId: number, from: number): number => {
    const onlyPoints = compile('TAG', POINT_TAG);
    for (let at = from; ;) {
      const { count, nextBeginOffset } = store.scan(topic, queueId, at, 1, 1, onlyPoints);
      if (count > 0 || nextBeginOffset <= at) return store.logOffsetOf(topic, queueId, at);
      at = nextBeginOffset;
    }
  };

  /** Java's consumer offset names the last record that was processed. */
  const imported = (endOf: (queueId: number) => number): ReviveOffsets | undefined => {
    const next = queueIds().map((id) => Math.min((offsets.query(topic, REVIVE_GROUP, id) ?? -1) + 1, endOf(id)));
    return next.some((offset) => offset > 0) ? next : undefined;
  };

  return {
    name: 'pop-revive',
    neededFrom: (progress) => Math.min(...queueIds().map((id) => firstCheckpoint(id, progress?.[id] ?? 0))),
    lead,
    java: {
      importFiles: () => imported((queueId) => store.recoveredEndOfQueue(topic, queueId)),
      importPolled: () => imported(() => Infinity),
      prepareExport:
        (progress = []) =>
        () => {
          // Only the master exports the progress as consumer offsets. Slaves copy those offsets from the master.
          if (!role.isMaster) return;
          for (const [id, next] of progress.entries()) if (next > 0) offsets.commit(topic, REVIVE_GROUP, id, next - 1);
        },
    },
  };
}
