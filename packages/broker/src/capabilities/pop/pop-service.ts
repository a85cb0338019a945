import type { MessageStore } from '@batonmq/broker-store';
import type { Host, Scope } from '@batonmq/host';
import { originalTopic } from '@batonmq/protocol';
import type { Response } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { StateHandle } from '../../state/derived-state';
import type { LeaderLog } from '../../state/state-machine';
import type { Affected, GroupQueue } from './history';
import { CheckpointBuffer, type BufferLimits } from './in-flight/checkpoint-buffer';
import { CheckpointWriter, type PutRecord } from './in-flight/checkpoint-writer';
import { InFlightBatches, keyOf } from './in-flight/in-flight-batches';
import { InheritedInFlight } from './in-flight/inherited-in-flight';
import { RecentCheckpoints } from './in-flight/recent-checkpoints';
import { UnackedMessages } from './lag/unacked-messages';
import { UnackedRecovery } from './lag/unacked-recovery';
import { SuspendedPops, type LongPollingLimits } from './long-polling/suspended-pops';
import { OrderInfo, type OrderInfoDeps } from './ordered/order-info';
import { OrderedQueues } from './ordered/ordered-queues';
import { PopCounts } from './pop-metrics';
import { MessageReader } from './read/message-reader';
import { QueuePopper, type QueuePopperDeps, type QueuePopperSettings } from './read/queue-popper';
import { TopicPopper, type TopicPopperSettings, type PriorityFactor } from './read/topic-popper';
import { POINT_TAG, REVIVE_TAGS, reviveTopic } from './records/revive-message';
import { AckRequests } from './requests/ack-requests';
import { NotificationRequests } from './requests/notification-requests';
import { PopRequests, type PopRequestDeps } from './requests/pop-requests';
import { RequestValidator, type RequestValidatorDeps } from './requests/request-validator';
import { unfinishedPartOf } from './retention/unfinished-part';
import { FutureCheckpoints } from './revive/future-checkpoints';
import { Redelivery, type RedeliveryDeps, type RedeliverySettings } from './revive/redelivery';
import { RetryTopics, type RetryTopicDeps, type RetryTopicSettings } from './revive/retry-topics';
import { ReviveLeader, reviveMachine, type ReviveOffsets } from './revive/revive-state';
import { Reviver } from './revive/reviver';

/** The broker services that pop depends on. */
export interface PopDeps
  extends
    Pick<
      PopRequestDeps,
      'compile' | 'traffic' | 'consumeHooks' | 'whenConfirmed' | 'loadWaits' | 'beforePop' | 'whenStarted'
    >,
    Pick<RedeliveryDeps, 'redeliveries'>,
    Pick<OrderInfoDeps, 'state' | 'orderFile'> {
  readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'log' | 'checksums' | 'limits'>;
  readonly store: MessageStore;
  /** The consumer read path. */
  readonly queues: QueuePopperDeps['store'] & Pick<QueuePopperDeps, 'isCold'> & Pick<MessageStore, 'queueOffsetAt'>;
  readonly role: RequestValidatorDeps['role'];
  readonly popSubscriptions: RequestValidatorDeps['popSubscriptions'];
  readonly topics: RequestValidatorDeps['topics'] & RetryTopicDeps['topics'];
  readonly groups: RequestValidatorDeps['groups'] & RetryTopicDeps['groups'];
  readonly offsets: RedeliveryDeps['offsets'] & RetryTopicDeps['offsets'];
  readonly tenants: PopRequestDeps['tenants'];
  readonly budgets: PopRequestDeps['budgets'];
  readonly limits: PopRequestDeps['limits'];
  readonly pendingTimers: Pick<BrokerCore['pendingTimers'], 'oldestOffset' | 'earliestSlotMs' | 'addEarlyReader'>;
  readonly priorityFactor: PriorityFactor;
  readonly recordStarts: QueuePopperDeps['recordStarts'];
  /** Creates a topic if it does not exist. */
  readonly makeTopic: (name: string, queues: number) => void;
  /** Stores a message, through the timer if it is scheduled. */
  readonly put: PutRecord;
  readonly whenSafe: (logEnd: number) => Promise<Response>;
}

export interface PopSettings
  extends
    BufferLimits,
    LongPollingLimits,
    TopicPopperSettings,
    QueuePopperSettings,
    RedeliverySettings,
    RetryTopicSettings {
  readonly brokerName: string;
  readonly brokerClusterName: string;
  readonly brokerPermission: number;
  readonly reviveQueueNum: number;
  /** ms */
  readonly reviveInterval: number;
  /** Maximum number of uncommitted pops per queue. */
  readonly popCkOffsetMaxQueueSize: number;
}

/** Interval for committing the offsets of durable checkpoints. */
const SETTLE_MS = 100;

/** Minimum interval between commit log flushes triggered by checkpoints. */
const SYNC_MS = 400;

/** Wires up the pop components of a broker and runs their background tasks while it is master. */
export class PopService {
  readonly reviveTopic: string;
  readonly suspended: SuspendedPops;
  readonly suspendedNotifications: SuspendedPops;
  readonly ordered: OrderedQueues;
  readonly orderInfo: OrderInfo;
  readonly retryTopics: RetryTopics;
  readonly inFlightBatches: InFlightBatches;
  readonly buffer: CheckpointBuffer;
  readonly unacked: UnackedMessages;
  readonly acks: AckRequests;
  readonly pops: PopRequests;
  readonly notifications: NotificationRequests;
  readonly counts: PopCounts;
  /** Updated while this broker is a slave. */
  readonly recent: RecentCheckpoints;
  private readonly out: InheritedInFlight;
  private readonly points: CheckpointWriter;
  private readonly redelivery: Redelivery;
  private readonly revival: StateHandle<ReviveOffsets, ReviveLeader>;
  private isSyncing = false;
  /** Set while this broker is master. */
  private scope: Scope | undefined;

  constructor(
    private readonly deps: PopDeps,
    private readonly settings: () => PopSettings,
  ) {
    const { host, store, topics, groups, role, offsets, compile, traffic, tenants, whenSafe, whenConfirmed } = deps;
    const queues = new MessageReader(deps.queues, host.checksums);
    const put: PutRecord = (message) => {
      this.revival.leader?.future.observe(message.bornTimestamp);
      return deps.put(message);
    };

    const { clock, random } = host;
    const { brokerName, brokerClusterName } = settings();
    this.reviveTopic = reviveTopic(brokerClusterName);
    this.inFlightBatches = new InFlightBatches(offsets, () => settings().popCkOffsetMaxQueueSize);
    this.buffer = new CheckpointBuffer(settings);
    this.unacked = new UnackedMessages(host.log);
    this.counts = new PopCounts(
      ({ topic, group }) => topics.get(topic) !== undefined && groups.get(group) !== undefined,
    );

    this.points = new CheckpointWriter(
      clock,
      this.reviveTopic,
      this.inFlightBatches,
      this.buffer,
      put,
      this.counts,
      this.unacked,
    );

    this.orderInfo = new OrderInfo(deps, () => this.ordered.restore());
    this.ordered = new OrderedQueues(host.clock, offsets, this.orderInfo);
    this.retryTopics = new RetryTopics({ ...deps, store: deps.queues }, settings);
    this.recent = new RecentCheckpoints(store, this.reviveTopic, deps);
    this.out = new InheritedInFlight(offsets);
    this.suspended = new SuspendedPops(host, settings);
    this.suspendedNotifications = new SuspendedPops(host, settings);
    const { inFlightBatches, out, points, ordered, suspended, suspendedNotifications, retryTopics, counts } = this;

    // Redelivery tries the plain log before the consumers' read path. In place of a message that compaction has
    // removed, a compacted queue returns the next one, which may be large and would be read in vain.
    const readers = [store, deps.queues].map((source) => new MessageReader(source, host.checksums, true));
    const onLoaded = (): void => this.revival.wake();
    // The retry counts as lag only once it is dispatched. Until then the original must, or the lag would drop to zero.
    const onRevived: RedeliveryDeps['onRevived'] = (point, offset, logEnd) => {
      const remove = (): void => this.unacked.remove(point, [offset]);
      store.whenDispatched(logEnd).then(remove, remove);
    };

    this.revival = deps.state.add(
      reviveMachine(deps, this.reviveTopic, (log, progress) => this.leadRevival(log, progress)),
    );
    deps.pendingTimers.addEarlyReader({
      finishedBelow: (logOffset, wallMs) =>
        this.unacked.isRecovered ? this.revival.leader?.future.finishedBelow(logOffset, wallMs) : undefined,
      partToMove: (record, wallMs) =>
        unfinishedPartOf(record, { reviveTopic: this.reviveTopic, unacked: this.unacked, wallMs }),
    });
    this.redelivery = new Redelivery({ ...deps, readers, retryTopics, points, counts, onLoaded, onRevived }, settings);

    const validator = new RequestValidator(
      { topics, groups, role, store, queues, popSubscriptions: deps.popSubscriptions },
      this.reviveTopic,
      settings,
    );

    const queuePopper = new QueuePopper(
      {
        store: queues,
        isCold: (...place) => deps.queues.isCold(...place),
        offsets,
        inFlightBatches,
        out,
        points,
        ordered,
        retryTopics,
        brokerName,
        recordStarts: deps.recordStarts,
      },
      settings,
    );

    const topicPopper = new TopicPopper(
      random,
      (topic) => topics.get(topic)?.readQueueNums,
      deps.priorityFactor,
      (topic, group) => retryTopics.of(topic, group),
      queuePopper,
      settings,
    );

    const freed = (topic: string, group: string, queueId: number): void => this.wake(topic, group, queueId);
    this.acks = new AckRequests({ clock, tenants, validator, points, ordered, freed, whenSafe, brokerName });

    const reviveQueues = (): number => settings().reviveQueueNum;
    this.pops = new PopRequests({
      clock,
      tenants,
      budgets: deps.budgets,
      limits: deps.limits,
      retryTopics,
      validator,
      topicPopper,
      suspended,
      wake: freed,
      compile,
      traffic,
      consumeHooks: deps.consumeHooks,
      reviveQueues,
      loadWaits: deps.loadWaits,
      ordered,
      orderInfo: this.orderInfo,
      whenConfirmed,
      beforePop: deps.beforePop,
      whenStarted: deps.whenStarted,
    });

    this.notifications = new NotificationRequests({
      clock,
      tenants,
      budgets: deps.budgets,
      limits: deps.limits,
      validator,
      topicPopper,
      queuePopper,
      ordered,
      compile,
      store: queues,
      retryTopics,
      suspendedNotifications,
      suspended,
    });
  }

  /** A message has become visible. */
  arrived(topic: string, queueId: number, maxOffset: number, tagsCode: number): void {
    if (topic === this.reviveTopic) this.revival.wake();
    this.suspended.arrived(topic, queueId, maxOffset, tagsCode);
    this.suspendedNotifications.arrived(topic, queueId, maxOffset, tagsCode);
  }

  offsetReset({ topic, group, queueId, offset }: GroupQueue & { readonly offset: number }): void {
    const key = keyOf(topic, group, queueId);
    // The reset delivers these messages again from their queue. `Redelivery` ignores checkpoints that precede the reset
    // in the log, but a buffered checkpoint would be written after it, and would deliver the messages a second time.
    this.buffer.forgetFrom(key, offset);
    this.unacked.forgetFrom({ topic, group, queueId }, offset);
    for (const state of [this.inFlightBatches, this.out, this.ordered]) state.forgetQueue(key);
    // Wake the pops in a later tick. A woken pop writes a checkpoint, and a listener for resets must not write to the
    // log.
    this.scope?.timers.after(0, () => this.wake(originalTopic(topic, group), group, queueId));
  }

  topicDeleted(topic: string): void {
    this.buffer.forget((point) => point.topic === topic || originalTopic(point.topic, point.group) === topic);
    this.forget((queue) => queue.topic === topic);
    this.counts.forgetTopic(topic);
  }

  groupDeleted(group: string): void {
    this.buffer.forget((point) => point.group === group);
    this.forget((queue) => queue.group === group);
    this.counts.forgetGroup(group);
  }

  private forget(isAffected: Affected): void {
    for (const state of [this.inFlightBatches, this.out, this.ordered, this.unacked]) state.forget(isAffected);
  }

  beforeLead(scope: Scope): Promise<void> {
    return this.recent.load(this.deps.compile('TAG', POINT_TAG), scope);
  }

  lead(scope: Scope): void {
    this.clear();
    this.scope = scope;
    this.out.learn(this.recent.read(this.deps.compile('TAG', POINT_TAG)));
    this.deps.makeTopic(this.reviveTopic, this.settings().reviveQueueNum);
    scope.timers.every(SETTLE_MS, () => this.settle());
  }

  private leadRevival(log: LeaderLog, progress: ReviveOffsets | undefined): ReviveLeader {
    const { host, store, topics, offsets, pendingTimers, compile } = this.deps;
    const { points, counts, redelivery, unacked, reviveTopic: topic, settings } = this;

    const length = topics.get(topic)?.readQueueNums ?? settings().reviveQueueNum;
    const revivers = Array.from({ length }, (_, queueId) => {
      // Limit the progress to the end of the queue. A revive queue whose records have expired and whose files are lost
      // restarts at offset 0, and the old progress would skip its new checkpoints.
      const from = Math.min(progress?.[queueId] ?? 0, store.queueOffsetAt(topic, queueId, log.inheritedEnd));
      return new Reviver({ log, store, counts, redelivery }, topic, queueId, from);
    });

    const future = new FutureCheckpoints({ log, store, points, redelivery }, topic);
    const filter = compile('TAG', REVIVE_TAGS);
    const recovery = new UnackedRecovery(
      { log, store, offsets, pendingTimers, redelivery, unacked, points, filter },
      topic,
    );

    const timersPendingFrom = (logEnd: number): number | undefined => pendingTimers.earliestSlotMs(logEnd);
    const options = {
      intervalMs: () => settings().reviveInterval,
      revivedCount: () => redelivery.count,
      wake: () => this.revival.wake(),
    };
    return new ReviveLeader(
      { logger: host.log, log, timersPendingFrom, recovery, ...options },
      revivers,
      future,
      progress,
    );
  }

  /** Drops all master state. The next master redelivers the messages that have no durable checkpoint. */
  follow(): void {
    this.clear();
    this.recent.forget();
    this.unacked.clear();
  }

  private clear(): void {
    this.scope = undefined;
    this.inFlightBatches.clear();
    this.out.clear();
    this.buffer.clear();
    this.ordered.clear();
    this.suspended.wakeAll();
    this.suspendedNotifications.wakeAll();
  }

  /** The commit log offset of the oldest checkpoint that is not durably processed. */
  oldestUnprocessed(): number {
    return this.revival.neededFrom();
  }

  /** One for each revive queue, while this broker is master. */
  get queues(): readonly Reviver[] {
    return this.revival.leader?.revivers ?? [];
  }

  get uncommittedBatches(): number {
    return this.inFlightBatches.openCount;
  }

  get checkPoints(): number {
    return this.buffer.size;
  }

  /** The largest revive delay across all revive queues. */
  get reviveLagMs(): number {
    return Math.max(0, ...this.queues.map((reviver) => reviver.lagMs()));
  }

  get revivedCount(): number {
    return this.redelivery.count;
  }

  private wake(topic: string, group: string, queueId: number): void {
    if (!this.suspended.wakeOne(topic, group, -1)) this.suspended.wakeOne(topic, group, queueId);
    if (!this.suspendedNotifications.wakeOne(topic, group, -1)) {
      this.suspendedNotifications.wakeOne(topic, group, queueId);
    }
  }

  /** The offset up to which the commit log is both flushed and replicated. */
  private safeEnd(): number {
    const { store } = this.deps;
    return Math.min(store.status().flushedOffset, store.dispatchedOffset());
  }

  private settle(): void {
    const { clock } = this.deps.host;
    const startMs = clock.monotonicMs();
    this.points.flushExpired();
    this.counts.scans.record(clock.monotonicMs() - startMs);
    this.inFlightBatches.settle(this.safeEnd());
    // Offsets are committed only when their checkpoints are flushed. With ASYNC_FLUSH, an idle log can stay unflushed
    // for ten seconds, which would look like consumer lag.
    if (this.inFlightBatches.openCount > 0) this.sync();
  }

  /** Runs one flush at a time, followed by a pause. */
  private sync(): void {
    if (this.isSyncing) return;
    this.isSyncing = true;
    const { store, host } = this.deps;
    const done = (): void =>
      void host.timers.after(SYNC_MS, () => {
        this.isSyncing = false;
      });
    store.log.sync().then(done, done);
  }
}
