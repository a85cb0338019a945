import { LiteSubscriptions, type TopicRoute, type InvokeBroker } from '@batonmq/cluster-client';
import type { Cancel } from '@batonmq/host';
import { Requests, poppedLiteMessages } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import * as v from 'valibot';
import { DEFAULT_BUFFERED_BYTES } from '../consumer/options';
import { succeeded } from '../errors';
import { batchContextOf, type BatchContext } from '../leases/batch-context';
import { BrokerPolls, type Poll } from '../leases/broker-polls';
import { LeasedBatch, type Leased } from '../leases/leased-batch';
import { MAX_PER_POP } from '../leases/options';
import { Slots, type Reservation } from '../leases/slots';
import { Client } from '../session/client';
import { HeartbeatSender } from '../session/heartbeat-sender';
import { REQUEST_TIMEOUT_MS } from '../session/session';
import { connectionProblems } from '../session/status';
import { liteTopicName, validate } from '../validation';
import {
  liteOptions,
  offsetOptionOf,
  subscribeOptions,
  type LiteConsumerOptions,
  type LiteHandler,
  type LiteSubscribeOptions,
} from './options';

const { PopLiteMessage } = Requests;

const POLL_MS = 10_000;
/** As in RocketMQ's clients. */
const REGISTER_MS = 30_000;

/**
 * Consumes lite topics of one parent topic: each in order, and different ones concurrently. Subscriptions can change at
 * any time, and are restored after a failover. Needs RocketMQ 5.5 or BatonMQ.
 * @example
 * const options = { nameServers, group: 'gateway', topic: 'replies' };
 * const consumer = new LiteConsumer(options, ({ liteTopic, body }) => show(liteTopic, body));
 * await consumer.start();
 * await consumer.subscribe('session-42');
 */
export class LiteConsumer<T = undefined> extends Client<
  'error' | 'warning' | 'connect' | 'disconnect' | 'deadLetter' | 'evicted'
> {
  private readonly subscriptions: LiteSubscriptions;
  private readonly context: BatchContext;
  /** Only for `status`: a lite consumer registers through its subscriptions. */
  private readonly heartbeats = new HeartbeatSender(this.session, {});
  /** The latest batch of each lite topic that is being handled. */
  private readonly batches = new Map<string, { readonly batch: LeasedBatch; readonly done: Promise<void> }>();
  /** For each pop in flight: the lite topics whose subscription has ended or moved since it was sent. */
  private readonly pops = new Set<Set<string>>();
  private readonly slots: Slots;
  private readonly polls: BrokerPolls;
  private cleanUps: Cancel[] = [];
  private starting: Promise<void> | undefined;
  private attempts = 0;

  /** @throws ClientError BAD_OPTION, NO_NAME_SERVER */
  constructor(
    private readonly options: LiteConsumerOptions<T>,
    handler: LiteHandler<T>,
  ) {
    super(options, liteOptions);
    validate('handler', v.function(), handler);

    const { session } = this;
    const { group, topic, concurrency = 100 } = options;
    this.context = batchContextOf(session, { ...options, ordered: true }, handler as BatchContext['handler']);
    this.slots = new Slots(session.host.timers, concurrency, () => this.hasMemory());
    this.polls = new BrokerPolls(session, topic, (brokerName) => [this.pollOf(brokerName)]);

    this.subscriptions = new LiteSubscriptions({ clientId: session.clientId, group, topic });
    session.remoting.handle(Requests.NotifyUnsubscribeLite, ({ header: { liteTopic } }) => {
      this.interrupt(liteTopic);
      this.batches.get(liteTopic)?.batch.abort('QUEUE_LOST', `another consumer has subscribed to ${liteTopic}`);
      if (this.subscriptions.names.delete(liteTopic)) session.events.emit('evicted', { liteTopic });
      return undefined;
    });
  }

  /** The current subscriptions. */
  get liteTopics(): readonly string[] {
    return [...this.subscriptions.names];
  }

  /**
   * Checks the group and credentials with the brokers, and starts consuming. `subscribe` does the same.
   * @throws ClientError NO_ROUTE, REQUEST_FAILED, STOPPED; RemotingError
   */
  start(): Promise<void> {
    return this.track(() => {
      this.starting ??= this.begin().catch((error: unknown) => {
        this.starting = undefined;
        throw error;
      });
      return this.starting;
    });
  }

  /**
   * Subscribes to a lite topic, which need not exist yet. In an exclusive group its previous subscriber gets the event
   * `evicted`.
   * @throws ClientError BAD_OPTION, STOPPED; REQUEST_FAILED, with the `responseCode` 2018 if a quota is exceeded;
   * RemotingError
   */
  subscribe(liteTopic: string, options: LiteSubscribeOptions = {}): Promise<void> {
    return this.track(async () => {
      validate('liteTopic', liteTopicName, liteTopic);
      validate('options', subscribeOptions, options);
      await this.start();
      const isMoved = options.from !== undefined && this.subscriptions.names.has(liteTopic);
      await this.subscriptions.add(await this.route(), [liteTopic], offsetOptionOf(options), this.invoke);
      if (isMoved) this.interrupt(liteTopic);
    });
  }

  /** Once it resolves, the handler is not called for the lite topic again. @throws as `subscribe` */
  unsubscribe(liteTopic: string): Promise<void> {
    return this.track(async () => {
      validate('liteTopic', liteTopicName, liteTopic);
      await this.start();
      await this.subscriptions.remove(await this.route(), [liteTopic], this.invoke);
      this.interrupt(liteTopic);
    });
  }

  protected async findProblems(): Promise<string[]> {
    if (!this.polls.hasStarted) return ['the consumer has not started'];
    return connectionProblems(this.session, this.heartbeats, [this.options.topic]);
  }

  protected async drain(): Promise<void> {
    const { session } = this;
    void this.polls.stop();
    this.slots.close();
    for (const cleanUp of this.cleanUps) cleanUp();
    for (const { batch } of this.batches.values()) batch.isInterrupted = true;
    const running = [...this.pending, ...[...this.batches.values()].map(({ done }) => done)];
    await session.within(this.stopTimeoutMs, Promise.allSettled(running));
    for (const { batch } of this.batches.values()) {
      batch.abort('STOPPED', 'the consumer no longer waits for this handler');
    }
    const route = session.routes.cached(this.options.topic);
    if (route !== undefined) {
      await session.within(REQUEST_TIMEOUT_MS, this.subscriptions.unregister(route, this.invoke));
    }
  }

  private readonly invoke: InvokeBroker = async (brokerName, request) =>
    succeeded(
      await this.session.invokeMaster({ topic: this.options.topic, brokerName }, request),
      'changing lite subscriptions',
    );

  private route(): Promise<TopicRoute> {
    return this.session.routes.of(this.options.topic);
  }

  private async begin(): Promise<void> {
    const { host, events } = this.session;
    const route = await this.route();
    await this.subscriptions.register(route, this.invoke);
    if (this.isStopping) return;
    this.polls.follow(route);
    const repeat = async (): Promise<void> => {
      const current = await this.session.routes.refresh(this.options.topic).catch(() => this.route());
      this.polls.follow(current);
      await this.subscriptions.register(current, this.invoke);
      events.recovered('registering');
    };
    const cancel = host.timers.every(
      REGISTER_MS,
      () => void repeat().catch((error: unknown) => this.isStopping || events.failed('registering', error)),
    );
    this.cleanUps = [cancel, host.keepAlive?.() ?? (() => {})];
  }

  /**
   * A long poll reserves no slots, because it would keep them from the other replica groups. If those have taken the
   * slots when its response arrives, the replica group gets its turn with pops that do reserve them, and do not wait.
   */
  private pollOf(brokerName: string): Poll {
    // It changes only after a response, so that a retry gets the messages of a lost one.
    let attempt = ++this.attempts;
    let needsTurn = false;

    return async () => {
      // Each message can be of another lite topic, and so need a slot.
      const reservation = await this.slots.reserve(MAX_PER_POP);
      const pollTime = needsTurn ? 0 : POLL_MS;
      if (!needsTurn) reservation.release();
      needsTurn = false;
      const attemptId = `${this.session.clientId}-${attempt}`;
      const outcome = await this.pop(brokerName, attemptId, pollTime, reservation).finally(reservation.release);
      needsTurn = outcome === 'surplus' || (pollTime === 0 && outcome === 'started');
      attempt = ++this.attempts;
    };
  }

  private hasMemory(): boolean {
    const { maxBufferedBytes = DEFAULT_BUFFERED_BYTES } = this.options;
    const active = [...this.batches.values()].filter(({ batch }) => !batch.hasTimedOut);
    return active.reduce((sum, { batch }) => sum + Math.min(batch.bytes, maxBufferedBytes / 4), 0) < maxBufferedBytes;
  }

  private async pop(
    brokerName: string,
    attemptId: string,
    pollTime: number,
    reservation: Reservation,
  ): Promise<'empty' | 'started' | 'surplus'> {
    const { session, receipts, group, topic, invisibleMs } = this.context;
    const request = PopLiteMessage.request({
      clientId: session.clientId,
      consumerGroup: group,
      topic,
      bname: brokerName,
      attemptId,
      maxMsgNum: reservation.count,
      invisibleTime: invisibleMs,
      pollTime,
      bornTime: 0,
      hasSubscriptions: true,
    });
    const interrupted = new Set<string>();
    this.pops.add(interrupted);
    try {
      const response = await session.invokeMaster({ topic, brokerName }, request, {
        deadlineMs: session.host.clock.monotonicMs() + pollTime + REQUEST_TIMEOUT_MS,
        attemptTimeoutMs: undefined,
        signal: this.polls.signal,
        onLateResponse: (sent, late) => receipts.releaseLate(brokerName, sent, late),
      });
      reservation.release();
      if (PopLiteMessage.response.header.field(response, 'needsSubscriptions')) {
        await this.subscriptions.register(await this.route(), this.invoke, [brokerName]);
        return 'empty';
      }
      if (response.code === ResponseCode.POLLING_TIMEOUT) return 'empty';
      return this.dispatch(succeeded(response, `popping ${topic}`), brokerName, interrupted);
    } finally {
      this.pops.delete(interrupted);
    }
  }

  /** @returns `surplus` if it has returned a lite topic for lack of a slot */
  private dispatch(
    response: RemotingCommand,
    brokerName: string,
    interrupted: ReadonlySet<string>,
  ): 'started' | 'surplus' {
    const byLiteTopic = new Map<string, Leased[]>();
    for (const { message, handle, reconsumeTimes, liteTopic } of poppedLiteMessages(response, brokerName)) {
      const stored = { ...message, reconsumeTimes, brokerName, extra: { liteTopic } };
      byLiteTopic.getOrInsertComputed(liteTopic, () => []).push({ message: stored, brokerName, handle, liteTopic });
    }

    let hasSurplus = false;
    for (const [liteTopic, leased] of byLiteTopic) {
      const batch = new LeasedBatch(this.context, leased, this.slots.take());
      hasSurplus ||= !batch.hasSlot;
      batch.isInterrupted ||= this.isStopping || interrupted.has(liteTopic);
      // A broker delivers the next batch only when the previous one has ended there.
      const previous = this.batches.get(liteTopic);
      previous?.batch.abort('QUEUE_LOST', `the broker has delivered ${liteTopic} again`);
      const done = batch.run(previous?.done).then(() => {
        if (this.batches.get(liteTopic)?.batch === batch) this.batches.delete(liteTopic);
        this.slots.recheck();
      });
      this.batches.set(liteTopic, { batch, done });
    }
    return hasSurplus ? 'surplus' : 'started';
  }

  private interrupt(liteTopic: string): void {
    for (const interrupted of this.pops) interrupted.add(liteTopic);
    const { batch } = this.batches.get(liteTopic) ?? {};
    if (batch !== undefined) batch.isInterrupted = true;
  }
}
