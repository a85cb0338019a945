import type { Cancel } from '@batonmq/host';
import type { ConsumerData } from '@batonmq/protocol';
import { isPermanent } from '../session/events';
import type { Session } from '../session/session';
import { callSettingsOf } from './handler-call';
import { Membership } from './membership';
import { MemoryBudget, type Demand } from './memory-budget';
import { keyOf, type MessageQueue } from './message-queue';
import { BrokerOffsetStore, LocalOffsetStore } from './offset-store';
import { DEFAULT_BUFFERED_BYTES, type ConsumerOptions } from './options';
import { QueueReader, type ReaderDeps } from './queue-reader';

const COMMIT_INTERVAL_MS = 5000;
const CHECK_INTERVAL_MS = 1000;
/** How long the final commit of a revoked queue waits for running handlers. */
const REVOKE_TIMEOUT_MS = 10_000;

/** The queues assigned to this consumer, each with its reader. Updated on rebalance. */
export class AssignedQueues {
  readonly budget: MemoryBudget;
  private readonly membership: Membership;
  private readonly active = new Map<string, QueueReader>();
  /** Revoked readers that have not committed yet. */
  private readonly closing = new Map<QueueReader, Promise<void>>();
  private readonly deps: ReaderDeps;
  private readonly pollRouteMs: number;
  private cancels: (Cancel | undefined)[] = [];

  /** @param onReady called when a reader may have messages to take */
  constructor(
    private readonly session: Session,
    options: ConsumerOptions<unknown>,
    readonly data: ConsumerData,
    onReady: ReaderDeps['onReady'],
    demand: Demand,
  ) {
    const { group, broadcast, offsetFile } = options;
    this.pollRouteMs = options.pollRouteMs ?? 1000;
    this.membership = new Membership(
      session,
      data,
      this.pollRouteMs,
      (topic, queues) => this.assign(topic, queues),
      () => this.checkMasters(),
    );
    this.budget = new MemoryBudget(options.maxBufferedBytes ?? DEFAULT_BUFFERED_BYTES, demand);
    this.deps = {
      session,
      options,
      onReady,
      budget: this.budget,
      calls: callSettingsOf(session, options),
      offsets: broadcast ? new LocalOffsetStore(session.host.files, offsetFile) : new BrokerOffsetStore(session, group),
      renew: (queue) => this.membership.renew(queue),
    };
    session.remoting.onConnectionLost((address) => {
      for (const reader of [...this.closing.keys(), ...this.readers]) reader.connectionLost(address);
    });
  }

  get readers(): readonly QueueReader[] {
    return [...this.active.values()];
  }

  readerOf(queue: MessageQueue): QueueReader | undefined {
    return this.active.get(keyOf(queue));
  }

  /** Joins the group, and keeps the process alive until `stop`. */
  async start(): Promise<void> {
    this.deps.offsets.open?.();
    const { host, events } = this.session;
    let committing: Promise<void> | undefined;
    const commit = () =>
      this.commit().then(
        () => events.recovered('committing offsets'),
        (error) => events.failed('committing offsets', error),
      );
    this.cancels = [
      host.keepAlive?.(),
      host.timers.every(COMMIT_INTERVAL_MS, () => {
        committing ??= commit().finally(() => {
          committing = undefined;
        });
      }),
      // A lock also expires while the name servers do not respond.
      host.timers.every(this.pollRouteMs, () => this.checkMasters()),
      host.timers.every(CHECK_INTERVAL_MS, () => {
        for (const reader of this.active.values()) reader.checkQueue();
      }),
    ];
    await this.membership.start();
  }

  /** Commits the offsets of all queues, then throws the first failure, if any. */
  async commit(): Promise<void> {
    const results = await Promise.allSettled(this.readers.map((reader) => reader.commit()));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  /** @param timeoutMs how long to wait for running handlers */
  async stop(timeoutMs: number): Promise<void> {
    for (const cancel of this.cancels.splice(0)) cancel?.();
    for (const reader of [...this.closing.keys(), ...this.readers]) this.revoke(reader, timeoutMs);
    await this.membership.stop(Promise.all(this.closing.values()));
  }

  /** See `Client.status`. */
  async findProblems(): Promise<string[]> {
    const rejections = this.readers.flatMap(({ failure }) =>
      failure && isPermanent(failure) ? [failure.message] : [],
    );
    return [...(await this.membership.findProblems()), ...new Set(rejections)];
  }

  private checkMasters(): void {
    for (const reader of [...this.closing.keys(), ...this.readers]) reader.checkMaster();
  }

  private revoke(reader: QueueReader, timeoutMs: number): void {
    if (this.readerOf(reader.queue) === reader) this.active.delete(keyOf(reader.queue));
    this.closing.set(
      reader,
      reader.close(timeoutMs).finally(() => this.closing.delete(reader)),
    );
  }

  private assign(topic: string, queues: readonly MessageQueue[]): void {
    const subscription = this.data.subscriptionDataSet.find((one) => one.topic === topic);
    const wanted = new Set(queues.map(keyOf));
    const revoked = this.readers.filter(({ queue }) => queue.topic === topic && !wanted.has(keyOf(queue)));
    const assigned = queues.filter((queue) => !this.active.has(keyOf(queue)));
    if (subscription === undefined || revoked.length + assigned.length === 0) return;
    for (const reader of revoked) {
      // An ordered queue stays locked for as long as its handler runs.
      this.revoke(reader, this.deps.options.ordered ? Infinity : REVOKE_TIMEOUT_MS);
      reader.abortHandlers('QUEUE_LOST', 'the queue is no longer assigned to this consumer');
    }
    for (const queue of assigned) {
      const previous = [...this.closing].flatMap(([old, closed]) =>
        keyOf(old.queue) === keyOf(queue) ? [closed] : [],
      );
      const reader = new QueueReader(queue, subscription, this.deps);
      this.active.set(keyOf(queue), reader);
      void Promise.all(previous).then(() => reader.run());
    }
    this.budget.queueCount = Math.max(1, this.active.size);
    this.budget.grant();
    this.session.events.emit('rebalance', { topic, assigned, revoked: revoked.map(({ queue }) => queue) });
  }
}
