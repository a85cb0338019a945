import { LiteSubscriptions, type InvokeBroker } from '@batonmq/cluster-client';
import type { Cancel, Host } from '@batonmq/host';
import { ChurnMap, yieldToEventLoop } from '@batonmq/host/internals';
import { ResponseCode } from '@batonmq/remoting';
import { Pool, entryBytes, type Reservation } from '@batonmq/remoting/internals';
import { withDeadline, type CallContext } from '../access/call-context';
import { userOf, type Call } from '../call';
import type { Session, Sessions } from '../clients/sessions';
import type { Brokers } from '../cluster/brokers';
import type { Routes } from '../cluster/routes';
import { StatusError, brokerError } from '../errors';

/** Clients send their full list every 30 s. */
const IDLE_MS = 180_000;
const SWEEP_MS = 30_000;
/** By then the next full list has come. */
const MAX_RETRY_MS = 30_000;
const UNREGISTER_MS = 3000;
/** A name of the maximum length in a set. */
const NAME_BYTES = 128;
const CHANGE_BYTES = 2048;

/** What this proxy knows of one lite consumer. */
export interface LiteConsumer {
  readonly topic: string;
  /** The sender of its first call, against whose share it counts. */
  readonly user: string | undefined;
  readonly subscriptions: LiteSubscriptions;
  /** Whether the client has sent its full list to this proxy. */
  isComplete: boolean;
  /** The monotonic times of its latest single changes, oldest first. */
  readonly changedMs: Map<string, number>;
  seenMs: number;
  /** The identity of its latest call. */
  caller: CallContext;
  reservation?: Reservation;
}

interface Deps {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  readonly brokers: Pick<Brokers, 'invoke'>;
  readonly routes: Pick<Routes, 'of'>;
  readonly sessions: Pick<Sessions, 'consumer'>;
  readonly memory: Pool;
}

const keyOf = (clientId: string, group: string): string => `${group} ${clientId}`;

/**
 * A copy of each lite consumer's subscriptions. Clients send them only every 30 s, so the proxy registers them with a
 * new master. Losing the copy loses nothing else.
 */
export class LiteConsumers {
  private readonly known = new ChurnMap<string, LiteConsumer>();
  private cancel: Cancel = () => {};

  constructor(private readonly deps: Deps) {}

  start(): void {
    const { clock, timers } = this.deps.host;
    this.cancel = timers.every(SWEEP_MS, () => {
      for (const [key, { seenMs }] of this.known) if (clock.monotonicMs() - seenMs > IDLE_MS) this.forget(key);
    });
  }

  stop(): void {
    this.cancel();
  }

  of(clientId: string, group: string): LiteConsumer | undefined {
    return this.known.get(keyOf(clientId, group));
  }

  /** Returns the consumer, adding it if it is new. @throws StatusError TOO_MANY_REQUESTS */
  touch(clientId: string, group: string, topic: string, context: CallContext): LiteConsumer {
    const current = { seenMs: this.deps.host.clock.monotonicMs(), caller: withDeadline(context, 0) };
    const known = this.of(clientId, group);
    if (known?.topic === topic) return Object.assign(known, current);
    const user = userOf(context);
    const payer = this.deps.memory.payer(user);
    const subscriptions = new LiteSubscriptions({ clientId, group, topic }, (count) =>
      payer.tryReserve(CHANGE_BYTES + NAME_BYTES * count),
    );
    const consumer = {
      topic,
      user,
      subscriptions,
      isComplete: false,
      changedMs: new ChurnMap<string, number>(),
      ...current,
    };
    this.forget(keyOf(clientId, group));
    this.known.set(keyOf(clientId, group), consumer);
    return consumer;
  }

  /**
   * Call after each change.
   * @throws StatusError TOO_MANY_REQUESTS if the copy exceeds the memory budget; it is then dropped
   */
  charge(call: Call, group: string): void {
    const key = keyOf(call.clientId, group);
    const consumer = this.known.get(key);
    if (consumer === undefined) return;
    const bytes = entryBytes(key) + NAME_BYTES * (consumer.subscriptions.names.size + consumer.changedMs.size);
    const reservation = this.deps.memory.payer(userOf(call)).tryReserve(bytes, consumer.reservation);
    if (reservation === undefined) {
      this.forget(key);
      throw new StatusError(
        'TOO_MANY_REQUESTS',
        `[LIMIT memory.state] there is no room for ${bytes} B of lite subscriptions`,
        {
          hint: 'add another proxy, or raise maxClientMemoryBytes',
        },
      );
    }
    consumer.reservation = reservation;
  }

  /** Makes the brokers forget a client that has shut down. Never rejects. */
  async remove({ clientId, group = '' }: Pick<Session, 'clientId' | 'group'>): Promise<void> {
    const consumer = this.of(clientId, group);
    if (consumer === undefined) return;
    this.forget(keyOf(clientId, group));
    const context = withDeadline(consumer.caller, this.deps.host.clock.monotonicMs() + UNREGISTER_MS);
    const route = await this.deps.routes.of(consumer.topic).catch(() => undefined);
    if (route !== undefined) await consumer.subscriptions.unregister(route, this.invoker(context));
  }

  /** Passes a broker's NOTIFY_UNSUBSCRIBE_LITE on to the client. */
  evicted({
    clientId,
    consumerGroup,
    liteTopic,
  }: {
    clientId: string;
    consumerGroup: string;
    liteTopic: string;
  }): void {
    this.of(clientId, consumerGroup)?.subscriptions.names.delete(liteTopic);
    const session = this.deps.sessions.consumer(consumerGroup, clientId);
    session?.channel?.send({ notifyUnsubscribeLiteCommand: { liteTopic } });
  }

  /** @param subscriptions if given, retries end when these are closed, because nobody is charged for them any longer */
  invoker(call: CallContext, subscriptions?: LiteSubscriptions): InvokeBroker {
    const deadlineMs = Math.min(call.deadlineMs, this.deps.host.clock.monotonicMs() + MAX_RETRY_MS);
    // A background change outlives its call, and must not keep that call's headers.
    const context = { ...withDeadline(call, deadlineMs), mayRetry: () => !subscriptions?.isClosed };
    return async (brokerName, request) => {
      const response = await this.deps.brokers.invoke(brokerName, request, context).catch(async (error: unknown) => {
        // Thousands of expired requests can be queued behind this one. Each serializes its list, and then fails without
        // any I/O.
        await yieldToEventLoop(this.deps.host.timers);
        throw error;
      });
      if (response.code !== ResponseCode.SUCCESS) throw brokerError(response, `lite subscriptions at ${brokerName}`);
    };
  }

  private forget(key: string): void {
    const consumer = this.known.get(key);
    if (consumer === undefined) return;
    // Pending calls and polls still refer to the consumer.
    consumer.subscriptions.close();
    consumer.changedMs.clear();
    consumer.reservation?.release();
    this.known.delete(key);
  }
}
