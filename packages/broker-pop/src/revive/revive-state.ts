import type { Leader, Now, StateMachine } from '@batonmq/broker';
import type { MessageFilter, MessageStore } from '@batonmq/broker-store';
import { textOf, type Logger } from '@batonmq/host';
import type { GroupOffsets } from '../in-flight/in-flight-batches';
import { POINT_TAG, REVIVE_GROUP } from '../records/revive-message';
import type { FutureCheckpoints } from './future-checkpoints';
import type { Reviver } from './reviver';

/** By revive queue: the offset below which all checkpoints are acked or revived. */
export type ReviveOffsets = readonly number[];

/** While a backlog is read and nothing is revived, progress is recorded this often. */
const PROGRESS_MS = 1000;

/** Runs the revivers of all queues on the master. */
export class ReviveLeader implements Leader<ReviveOffsets> {
  private recorded = { atMs: 0, revived: 0 };

  /** @param revivedCount how many messages have been revived since the start */
  constructor(
    private readonly log: Logger,
    readonly revivers: readonly Reviver[],
    readonly future: FutureCheckpoints,
    private readonly options: { intervalMs(): number; revivedCount(): number },
    public progress: ReviveOffsets | undefined,
  ) {}

  step(now: Now): number {
    const { monotonicMs } = now;
    let hasMore = false;
    for (const task of [...this.revivers, this.future]) {
      try {
        hasMore = task.run(now) || hasMore;
      } catch (error) {
        this.log.error({ error: textOf(error) }, 'failed to revive messages; retrying');
      }
    }
    const revived = this.options.revivedCount();
    const isDue = !hasMore || revived !== this.recorded.revived || monotonicMs - this.recorded.atMs >= PROGRESS_MS;
    if (isDue && this.revivers.some(({ progress }, queueId) => progress !== (this.progress?.[queueId] ?? 0))) {
      this.progress = this.revivers.map(({ progress }) => progress);
      this.recorded = { atMs: monotonicMs, revived };
    }
    return hasMore ? 0 : this.options.intervalMs();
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

  /** Acks do not count: a Java master commits only up to its last checkpoint, so they would hold the log until the next pop. */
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
          // A slave copies the offsets of its master.
          if (!role.isMaster) return;
          for (const [id, next] of progress.entries()) if (next > 0) offsets.commit(topic, REVIVE_GROUP, id, next - 1);
        },
    },
  };
}
