import { canRead } from '@batonmq/cluster-client';
import type { Cancel } from '@batonmq/host';
import * as v from 'valibot';
import type { MessageHandler } from '../consumer/consumer';
import { DEFAULT_HANDLER_TIMEOUT_MS } from '../consumer/handler-call';
import { PopRequests } from '../consumer/pop-requests';
import { backoffMs } from '../consumer/retry-policy';
import { ClientError } from '../errors';
import { batchContextOf, type BatchContext } from '../leases/batch-context';
import { BrokerPolls } from '../leases/broker-polls';
import { MAX_PER_POP } from '../leases/options';
import { Slots } from '../leases/slots';
import { Client } from '../session/client';
import { validate } from '../validation';
import { AckBatcher } from './ack-batcher';
import { jobPoll } from './job-poll';
import { workerOptions, type WorkerOptions } from './options';
import { RunningJobs } from './running-jobs';
import { withSharedTick } from './shared-tick';

const POLL_ROUTE_MS = 1000;
/** Each also keeps a request waiting at an idle broker. */
const MAX_CONCURRENT_POPS = 4;

/**
 * Runs jobs: pops as many messages as it has free slots, and keeps them invisible to the rest of its group while the
 * handler runs. Workers own no queues, so one that joins or leaves does not disturb the jobs of the others. A job runs
 * at least once. One that fails, or whose worker dies, is retried, and finally moved to `%DLQ%<group>`.
 * @example
 * const options = { nameServers, group: 'exports', topic: 'jobs', schema: json<Export>(), concurrency: 2 };
 * await new Worker(options, ({ value }, { signal }) => write(value, signal)).start();
 */
export class Worker<T = undefined> extends Client<'error' | 'warning' | 'connect' | 'disconnect' | 'deadLetter'> {
  private readonly topic: string;
  private readonly requests: PopRequests;
  private readonly slots: Slots;
  private readonly jobs: RunningJobs;
  private readonly polls: BrokerPolls;
  private cleanUps: Cancel[] | undefined;

  /** @throws ClientError BAD_OPTION, NO_NAME_SERVER */
  constructor(options: WorkerOptions<T>, handler: MessageHandler<T>) {
    super(options, workerOptions);
    validate('handler', v.function(), handler);

    const { session } = this;
    const { topic, concurrency = 1, retryDelayMs = backoffMs, handlerTimeoutMs = DEFAULT_HANDLER_TIMEOUT_MS } = options;
    const { slowHandlerMs = handlerTimeoutMs / 2 } = options;
    const settings = { ...options, retryDelayMs, slowHandlerMs, ordered: false };
    const shared = batchContextOf(session, settings, handler as BatchContext['handler']);
    const timers = withSharedTick(session.host.timers);
    const { acknowledge } = new AckBatcher({ clock: session.host.clock, timers }, shared.receipts, shared.invisibleMs);
    const context = { ...shared, acknowledge };

    this.topic = topic;
    this.requests = new PopRequests(session, options);
    this.slots = new Slots(timers, concurrency);
    this.jobs = new RunningJobs(context, concurrency);

    const length = Math.min(Math.ceil(concurrency / MAX_PER_POP), MAX_CONCURRENT_POPS);
    this.polls = new BrokerPolls(session, topic, (brokerName) => {
      const deps = { context, requests: this.requests, slots: this.slots, jobs: this.jobs, signal: this.polls.signal };
      return Array.from({ length }, () => jobPoll(deps, brokerName));
    });
  }

  /**
   * Starts taking jobs. If no server is reachable or the topic does not exist yet, it keeps retrying in the background
   * and emits `error`. The process stays alive until `stop`.
   * @throws ClientError REQUEST_FAILED if a broker rejects the group, filter or credentials, which also stops the
   *   worker; STOPPED after `stop`
   */
  start(): Promise<void> {
    return this.startOnce(() => this.begin());
  }

  protected async findProblems(): Promise<string[]> {
    return this.cleanUps === undefined ? ['the worker has not started'] : this.requests.findProblems();
  }

  protected async drain(): Promise<void> {
    for (const cleanUp of this.cleanUps ?? []) cleanUp();
    const popped = this.polls.stop();
    this.slots.close();
    await this.jobs.stop(this.stopTimeoutMs, popped);
    await this.requests.unregister();
  }

  private async begin(): Promise<void> {
    const { host } = this.session;
    await this.requests.verify();
    await this.followRoute();
    if (this.isStopping) return;
    this.cleanUps = [host.timers.every(POLL_ROUTE_MS, () => void this.followRoute()), host.keepAlive?.() ?? (() => {})];
  }

  private async followRoute(): Promise<void> {
    const { topic } = this;
    const { routes, events } = this.session;
    const operation = `looking up ${topic}`;
    try {
      const route = await routes.refresh(topic).catch(() => routes.of(topic));
      if (!route.queues.some(canRead)) throw new ClientError('NO_ROUTE', 'the topic has no readable queue');
      this.polls.follow(route);
      events.recovered(operation);
    } catch (error) {
      if (!this.isStopping) events.failed(operation, error);
    }
  }
}
