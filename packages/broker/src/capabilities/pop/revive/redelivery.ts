import { NotCached, NotLoaded } from '@batonmq/broker-store/internals';
import type { MessageStore } from '@batonmq/broker-store';
import { textOf, type Host } from '@batonmq/host';
import { decodeMessage, withoutProperty, type StoredMessage } from '@batonmq/message';
import { originalTopic } from '@batonmq/protocol';
import type { BrokerCore } from '../../../core/core';
import { ifRoom } from '../../../core/limits/table-limits';
import { isForeignRetry } from '../../../core/read/retry-owner';
import type { LeaderLog } from '../../../state/state-machine';
import type { History } from '../history';
import type { CheckpointWriter } from '../in-flight/checkpoint-writer';
import type { GroupOffsets } from '../in-flight/in-flight-batches';
import type { PopCounts } from '../pop-metrics';
import type { MessagesRead, QueueReader } from '../read/message-reader';
import { reviveTime, type CheckPoint } from '../records/check-point';
import { toRetryMessage } from './retry-message';
import type { RetryTopicDeps, RetryTopics } from './retry-topics';

export interface RedeliveryDeps extends Pick<RetryTopicDeps, 'topics' | 'groups'> {
  readonly host: Pick<Host, 'log'>;
  readonly store: Pick<MessageStore, 'putDerived' | 'reads'>;
  /**
   * The sources of messages, tried in order. Both are needed: the log still has messages that compaction has removed,
   * and a compacted queue still has messages that retention has deleted from the log.
   */
  readonly readers: readonly QueueReader[];
  readonly offsets: GroupOffsets & History['offsets'];
  readonly limits: Pick<BrokerCore['limits'], 'of'>;
  readonly retryTopics: RetryTopics;
  readonly points: CheckpointWriter;
  /** Called when a checkpoint no longer covers a message. @param logEnd of the record that replaces it; 0 if none */
  readonly onRevived: (point: CheckPoint, offset: number, logEnd: number) => void;
  readonly counts: PopCounts;
  readonly redeliveries: Pick<BrokerCore['symptoms']['redeliveries'], 'add'>;
  /** Creates a topic, or adds queues to it. */
  readonly makeTopic: (name: string, queues: number) => void;
  /** Called when a message that `revive` was waiting for has been loaded, or has failed to load. */
  readonly onLoaded: () => void;
}

export interface RedeliverySettings {
  readonly skipWhenCKRePutReachMaxTimes: boolean;
  readonly timerMaxDelaySec: number;
  /** A retry keeps its queue id, and so its priority. */
  readonly useSeparateRetryQueue: boolean;
}

type Time = Pick<LeaderLog, 'now'>;

/** A checkpoint whose invisible time is over. */
export interface ExpiredCheckpoint {
  readonly point: CheckPoint;
  /** Commit log offset of its record. */
  readonly writtenAt: number;
}

/**
 * Backoff for a message that cannot be revived.
 * @source PopReviveService
 */
const BACKOFF_SECONDS = [10, 20, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1200, 1800, 3600, 7200] as const;

/** For this long after a failed load, archived messages are postponed, so that they do not block local ones. */
const ARCHIVE_BACKOFF_MS = 30_000;
/**
 * An archived message is also postponed if its checkpoint is this overdue. All groups share the revive queues, so one
 * group with many messages that each need a load from the archive would otherwise delay the retries of all the others.
 */
const MAX_ARCHIVE_DELAY_MS = 1000;

/**
 * The bytes that one tick may read. Counting checkpoints would not bound the work, because a small checkpoint can refer
 * to large messages, which are read even if they are then not copied.
 */
const BYTES_PER_TICK = 1 << 20;
/**
 * The time that one tick may take. It bounds work that reads few bytes, such as searching a compacted queue or creating
 * a topic.
 */
const MS_PER_TICK = 10;
/** What handling a checkpoint or a message costs besides its bytes. */
export const ENTRY_COST = 1024;

/** One user can make thousands of retries fail per second, which would flood the log without this limit. */
const WARNINGS_PER_SECOND = 20;

/** As many messages as one pop delivers. */
const SPLIT_AT_ONCE = 32;

/** Copies unacked messages to their retry topic. */
export class Redelivery {
  count = 0;
  private spentBytes = 0;
  private turnEndsMs = Infinity;
  /**
   * Messages that were read ahead for a checkpoint. In a batch queue one record holds many messages, and without this
   * cache the record would be read and split again for each of them.
   */
  private readonly split = new WeakMap<CheckPoint, StoredMessage[]>();
  private loadFailedMs = -Infinity;
  private warnings = { sinceMs: -Infinity, count: 0 };

  constructor(
    private readonly deps: RedeliveryDeps,
    private readonly settings: () => RedeliverySettings,
  ) {}

  /** Renews the budget. Each caller of `revive` does so once per tick. */
  beginTurn(time: Time): void {
    this.spentBytes = 0;
    this.turnEndsMs = time.now().monotonicMs + MS_PER_TICK;
  }

  get hasBudget(): boolean {
    return this.spentBytes < BYTES_PER_TICK;
  }

  spend(bytes: number): void {
    this.spentBytes += bytes;
  }

  /**
   * Revives one message. If only this message fails, it gets a new checkpoint and does not block those after it.
   * @returns the log end offset of what was written, 0 if nothing was; undefined if the store is rejecting writes,
   *   or the message is being loaded
   */
  revive(expired: ExpiredCheckpoint, offset: number, reviveQueueId: number, time: Time): number | undefined {
    const end = this.copyOrPostpone(expired, offset, reviveQueueId, time);
    if (end !== undefined) this.deps.onRevived(expired.point, offset, end);
    return end;
  }

  private copyOrPostpone(
    expired: ExpiredCheckpoint,
    offset: number,
    reviveQueueId: number,
    time: Time,
  ): number | undefined {
    this.spend(ENTRY_COST);
    if (this.isObsolete(expired, offset)) return 0;
    try {
      const outcome = this.copy(expired, offset);
      return typeof outcome === 'string' ? this.postpone(expired.point, offset, reviveQueueId, outcome, time) : outcome;
    } catch (error) {
      if (!(error instanceof NotLoaded)) {
        return this.postpone(expired.point, offset, reviveQueueId, textOf(error), time);
      }
      error.user = expired.point.user;
      if (this.waitsFor(error, expired.point, time)) return undefined;
      // Waiting for a load must not use up the last attempt, after which the message may be dropped. The delay can be
      // caused by another group's backlog.
      const rePutTimes = Math.min(expired.point.rePutTimes, BACKOFF_SECONDS.length - 1);
      return this.postpone({ ...expired.point, rePutTimes }, offset, reviveQueueId, error, time);
    } finally {
      if (time.now().monotonicMs >= this.turnEndsMs) this.spend(BYTES_PER_TICK);
    }
  }

  private waitsFor(load: NotLoaded, point: CheckPoint, time: Time): boolean {
    const { onLoaded } = this.deps;
    void load.loaded
      .catch(() => {
        this.loadFailedMs = time.now().monotonicMs;
      })
      .then(onLoaded);
    if (load instanceof NotCached) return true;
    if (time.now().wallMs - reviveTime(point) > MAX_ARCHIVE_DELAY_MS) return false;
    return time.now().monotonicMs - this.loadFailedMs > ARCHIVE_BACKOFF_MS;
  }

  /**
   * Whether a deletion or an offset reset after the pop has made the redelivery of this message unnecessary or wrong.
   */
  isObsolete({ point, writtenAt }: ExpiredCheckpoint, offset: number): boolean {
    const { topics, groups, offsets } = this.deps;
    const { topic, group, queueId } = point;
    const original = originalTopic(topic, group);
    if (topics.get(original) === undefined) return true;
    if (writtenAt < Math.max(topics.deletedAt(original) ?? 0, topics.deletedAt(topic) ?? 0)) return true;
    // A deleted group needs no retry, unless its offsets were kept. If such a group is created again, it resumes after
    // this message, so the retry is its only way to receive the message.
    const isGroupDeleted = groups.get(group) === undefined || writtenAt < (groups.deletedAt(group) ?? 0);
    if (isGroupDeleted && offsets.query(topic, group, queueId) === undefined) return true;
    // A reset to before the message redelivers it from its own queue.
    const reset = offsets.lastReset(topic, group, queueId);
    return reset !== undefined && writtenAt < reset.logOffset && offset >= reset.offset;
  }

  /** @returns as `revive`, or why the store rejects this message */
  private copy({ point }: ExpiredCheckpoint, offset: number): number | string | undefined {
    const { store, host, topics, offsets, retryTopics, makeTopic, counts } = this.deps;
    const { topic, group, queueId } = point;
    const message = store.reads.attempt(() => this.read(point, offset));
    if (message === undefined) {
      host.log.warn({ topic, queueId, offset, group }, 'an unacked message is no longer in the store');
      return 0;
    }

    // Groups can share a retry topic, and a client can forge a receipt handle for any offset in it. Copying that
    // message would give this group another group's message.
    if (isForeignRetry(message, group)) return 0;

    const original = originalTopic(topic, group);
    const [retryTopic] = retryTopics.of(original, group);
    const queues = this.settings().useSeparateRetryQueue ? topics.get(original)?.writeQueueNums || 1 : 1;
    const retryQueueId = queueId < queues ? queueId : 0;
    makeTopic(retryTopic, queues);

    // If the limit on consumer offsets is reached, store the retry anyway. The group's next pop creates the offset.
    if (offsets.query(retryTopic, group, retryQueueId) === undefined) {
      ifRoom(() => {
        this.deps.limits.of().offset(retryTopic, group, retryQueueId);
        offsets.commit(retryTopic, group, retryQueueId, retryTopics.initialOffset(retryTopic, group, retryQueueId));
      });
    }

    const properties = withoutProperty(message.properties, 'POP_CK');
    const retry = toRetryMessage({ ...message, properties }, retryTopic, retryQueueId, point);
    let result = store.putDerived(retry);
    if (result.status === 'PROPERTIES_SIZE_EXCEEDED') {
      result = store.putDerived({ ...retry, properties: withoutProperty(retry.properties, '1ST_POP_TIME') });
    }
    const { status } = result;
    if (status === 'MESSAGE_ILLEGAL' || status === 'PROPERTIES_SIZE_EXCEEDED') return result.reason;
    if (status !== 'PUT_OK') return undefined;

    this.count++;
    counts.countReturned({ topic: original, group });
    // A suspended message was returned without having failed.
    if (point.suspend !== true) this.deps.redeliveries.add(original, group, retry.reconsumeTimes);
    return result.endOffset;
  }

  private read(point: CheckPoint, offset: number): StoredMessage | undefined {
    const { topic, queueId } = point;
    const known = this.split.get(point)?.find(({ queueOffset }) => queueOffset === offset);
    this.spend(known?.totalSize ?? 0);
    if (known !== undefined) return known;

    let count = 1;
    while (count < SPLIT_AT_ONCE && point.offsets.includes(offset + count)) count++;

    let isDamaged = false;
    for (const reader of this.deps.readers) {
      const { status, chunks, storedBytes }: MessagesRead = reader.getMessages(topic, queueId, offset, count, 1);
      isDamaged ||= status === 'DAMAGED';

      const [record, ...others] = chunks;
      if (others.length > 0) {
        this.split.set(
          point,
          others.map((bytes) => decodeMessage(bytes)),
        );
      }

      this.spend(storedBytes ?? record?.length ?? 0);
      const message = record && decodeMessage(record);
      if (message?.queueOffset === offset) return message;
    }

    if (isDamaged) throw new Error('the message is damaged and not repaired yet');
    return undefined;
  }

  private warn(fields: Record<string, string | number>, time: Time): void {
    const { monotonicMs } = time.now();
    const suppressed = Math.max(0, this.warnings.count - WARNINGS_PER_SECOND);
    if (monotonicMs - this.warnings.sinceMs >= 1000) this.warnings = { sinceMs: monotonicMs, count: 0 };
    if (++this.warnings.count <= WARNINGS_PER_SECOND) {
      this.deps.host.log.warn({ ...fields, suppressed }, 'failed to revive popped message');
    }
  }

  private postpone(
    point: CheckPoint,
    offset: number,
    reviveQueueId: number,
    cause: string | NotLoaded,
    time: Time,
  ): number | undefined {
    const { topic, queueId, group, rePutTimes } = point;
    const isLoading = cause instanceof NotLoaded;
    if (!isLoading || rePutTimes > 0) this.warn({ topic, queueId, offset, group, reason: textOf(cause) }, time);
    if (rePutTimes >= BACKOFF_SECONDS.length && this.settings().skipWhenCKRePutReachMaxTimes) return 0;
    const backoff = BACKOFF_SECONDS[Math.min(rePutTimes, BACKOFF_SECONDS.length - 1)] as number;
    // A load from the archive continues meanwhile and usually ends within a second, so its backoff starts at one
    // second.
    const seconds = Math.min(backoff, isLoading ? 2 ** rePutTimes : Infinity, this.settings().timerMaxDelaySec);
    const times = { popTime: time.now().wallMs, invisibleTime: seconds * 1000, rePutTimes: rePutTimes + 1 };
    const end = this.deps.points.putPoint(
      { ...point, ...times, startOffset: offset, offsets: [offset] },
      reviveQueueId,
    );
    return typeof end === 'string' ? undefined : end;
  }
}
