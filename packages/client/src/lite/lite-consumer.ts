import { LiteSubscriptions, canRead, type TopicRoute, type InvokeBroker } from '@batonmq/cluster-client';
import type { Cancel } from '@batonmq/host';
import { Requests, poppedLiteMessages, releasePopped } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import * as v from 'valibot';
import { FailedMessages } from '../consumer/failed-messages';
import { callSettingsOf } from '../consumer/handler-call';
import { DEFAULT_BUFFERED_BYTES } from '../consumer/options';
import { succeeded } from '../errors';
import { Client } from '../session/client';
import { isPermanent } from '../session/events';
import { HeartbeatSender } from '../session/heartbeat-sender';
import { REQUEST_TIMEOUT_MS } from '../session/session';
import { connectionProblems } from '../session/status';
import { liteTopicName, validate } from '../validation';
import { LiteBatch, type BatchContext, type Leased } from './lite-batch';
import {
  liteOptions,
  offsetOptionOf,
  subscribeOptions,
  type LiteConsumerOptions,
  type LiteHandler,
  type LiteSubscribeOptions,
} from './options';

const { PopLiteMessage } = Requests;

const MAX_PER_REQUEST = 32;
const POLL_MS = 10_000;
/** As in RocketMQ's clients. */
const REGISTER_MS = 30_000;
const RETRY_MS = 100;
const PERMANENT_RETRY_MS = 3000;

/**
 * Consumes lite topics of one parent topic: each in order, and different ones concurrently. Subscriptions can change at
 * any time, and are restored after a failover. Needs RocketMQ 5.5 or BatonMQ.
 * @example
 * const options = { nameServers, group: 'gateway', topic: 'replies' };
 * const consumer = new LiteConsumer(options, ({ liteTopic, body }) => show(liteTopic, body));
 * await consumer.start();
 * await consumer.subscribe('session-42');
 */
export class LiteConsumer extends Client<'error' | 'warning' | 'connect' | 'disconnect' | 'deadLetter' | 'evicted'> {
  private readonly subscriptions: LiteSubscriptions;
  private readonly context: BatchContext;
  /** Only for `status`: a lite consumer registers through its subscriptions. */
  private readonly heartbeats = new HeartbeatSender(this.session, {});
  /** The latest batch of each lite topic that is being handled. */
  private readonly batches = new Map<string, { readonly batch: LiteBatch; readonly done: Promise<void> }>();
  /** For each pop in flight: the lite topics whose subscription has ended or moved since it was sent. */
  private readonly polls = new Set<Set<string>>();
  private readonly polledBrokers = new Set<string>();
  private readonly onBatchDone: (() => void)[] = [];
  private readonly aborted = new AbortController();
  private cleanUps: Cancel[] = [];
  private starting: Promise<void> | undefined;
  private attempts = 0;

  /** @throws ClientError BAD_OPTION, NO_NAME_SERVER */
  constructor(
    private readonly options: LiteConsumerOptions,
    handler: LiteHandler,
  ) {
    super(options, liteOptions);
    validate('handler', v.function(), handler);

    const { session } = this;
    const { group, topic, invisibleMs = 10_000, maxRetries = 16 } = options;
    const failures = new FailedMessages(session, { ...options, maxRetries, ordered: true });
    this.context = {
      session,
      failures,
      handler,
      group,
      topic,
      invisibleMs,
      maxRetries,
      calls: callSettingsOf(session, options),
      onSlotFreed: () => this.resumePolls(),
    };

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
    if (this.polledBrokers.size === 0) return ['the consumer has not started'];
    return connectionProblems(this.session, this.heartbeats, [this.options.topic]);
  }

  protected async drain(): Promise<void> {
    const { session } = this;
    this.aborted.abort();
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
    this.pollAll(route);
    const repeat = async (): Promise<void> => {
      const current = await this.session.routes.refresh(this.options.topic).catch(() => this.route());
      this.pollAll(current);
      await this.subscriptions.register(current, this.invoke);
      events.recovered('registering');
    };
    const cancel = host.timers.every(
      REGISTER_MS,
      () => void repeat().catch((error: unknown) => this.isStopping || events.failed('registering', error)),
    );
    this.cleanUps = [cancel, host.keepAlive?.() ?? (() => {})];
  }

  private pollAll({ queues }: TopicRoute): void {
    for (const { brokerName } of queues.filter(canRead)) {
      if (!this.polledBrokers.has(brokerName)) void this.poll(brokerName);
    }
  }

  /**
   * Runs until the consumer stops. A broker without a master can be missing from the route, so that does not end it.
   */
  private async poll(brokerName: string): Promise<void> {
    const { session } = this;
    const operation = `receiving from ${brokerName}`;
    this.polledBrokers.add(brokerName);
    // It changes only after a response, so that a retry gets the messages of a lost one.
    let attempt = ++this.attempts;
    while (!this.isStopping) {
      try {
        if (this.isFull()) {
          await new Promise<void>((resolve) => this.onBatchDone.push(resolve));
        } else {
          await this.pop(brokerName, `${session.clientId}-${attempt}`);
          attempt = ++this.attempts;
        }
        session.events.recovered(operation);
      } catch (error) {
        if (this.isStopping) return;
        session.events.failed(operation, error);
        await session.pause(isPermanent(error) ? PERMANENT_RETRY_MS : RETRY_MS);
        await session.routes.refresh(this.options.topic).catch(() => {});
      }
    }
  }

  private isFull(): boolean {
    const { concurrency = 100, maxBufferedBytes = DEFAULT_BUFFERED_BYTES } = this.options;
    const active = [...this.batches.values()].filter(({ batch }) => !batch.hasTimedOut);
    const bytes = active.reduce((sum, { batch }) => sum + Math.min(batch.bytes, maxBufferedBytes / 4), 0);
    return active.length >= concurrency || bytes >= maxBufferedBytes;
  }

  private resumePolls(): void {
    for (const resume of this.onBatchDone.splice(0)) resume();
  }

  private async pop(brokerName: string, attemptId: string): Promise<void> {
    const { session, group, topic, invisibleMs } = this.context;
    const request = PopLiteMessage.request({
      clientId: session.clientId,
      consumerGroup: group,
      topic,
      bname: brokerName,
      attemptId,
      maxMsgNum: MAX_PER_REQUEST,
      invisibleTime: invisibleMs,
      pollTime: POLL_MS,
      bornTime: 0,
      hasSubscriptions: true,
    });
    const interrupted = new Set<string>();
    this.polls.add(interrupted);
    try {
      const response = await session.invokeMaster({ topic, brokerName }, request, {
        deadlineMs: session.host.clock.monotonicMs() + POLL_MS + REQUEST_TIMEOUT_MS,
        attemptTimeoutMs: undefined,
        signal: this.aborted.signal,
        onLateResponse: (sent, late) => this.release(brokerName, sent, late),
      });
      if (PopLiteMessage.response.header.field(response, 'needsSubscriptions')) {
        await this.subscriptions.register(await this.route(), this.invoke, [brokerName]);
      } else if (response.code !== ResponseCode.POLLING_TIMEOUT) {
        this.dispatch(succeeded(response, `popping ${topic}`), brokerName, interrupted);
      }
    } finally {
      this.polls.delete(interrupted);
    }
  }

  private dispatch(response: RemotingCommand, brokerName: string, interrupted: ReadonlySet<string>): void {
    const byLiteTopic = new Map<string, Leased[]>();
    for (const { message, handle, reconsumeTimes, liteTopic } of poppedLiteMessages(response, brokerName)) {
      const stored = { ...message, reconsumeTimes, brokerName, liteTopic };
      byLiteTopic.set(liteTopic, [...(byLiteTopic.get(liteTopic) ?? []), { message: stored, handle }]);
    }
    for (const [liteTopic, leased] of byLiteTopic) {
      const batch = new LiteBatch(this.context, leased);
      batch.isInterrupted = this.isStopping || interrupted.has(liteTopic);
      // A broker delivers the next batch only when the previous one has ended there.
      const previous = this.batches.get(liteTopic);
      previous?.batch.abort('QUEUE_LOST', `the broker has delivered ${liteTopic} again`);
      const done = batch.run(previous?.done).then(() => {
        if (this.batches.get(liteTopic)?.batch === batch) this.batches.delete(liteTopic);
        this.resumePolls();
      });
      this.batches.set(liteTopic, { batch, done });
    }
  }

  private interrupt(liteTopic: string): void {
    for (const interrupted of this.polls) interrupted.add(liteTopic);
    const { batch } = this.batches.get(liteTopic) ?? {};
    if (batch !== undefined) batch.isInterrupted = true;
  }

  /** Best effort: otherwise the messages reappear after their invisible time. */
  private release(brokerName: string, request: OutgoingRequest, response: RemotingCommand): void {
    releasePopped(request, response, brokerName, (one) => this.invoke(brokerName, one)).catch(() => {});
  }
}
