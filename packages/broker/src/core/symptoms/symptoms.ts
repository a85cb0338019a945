import type { Cancel, Host } from '@batonmq/host';
import { expiringCertificateMs } from '@batonmq/host/internals';
import type { Metric, MetricRegistry } from '@batonmq/metrics';
import { diagnosticsField, symptomsField, watchRejections } from '@batonmq/protocol';
import type { RequestRouter } from '@batonmq/remoting';
import { differingTopics } from '../clients/differing-topics';
import type { RuntimeInfo } from '../metrics/runtime-info';
import type { Queues } from '../read/queues';
import type { BrokerRole } from '../role/role';
import type { BrokerSettings } from '../settings';
import type { AckWaiter } from '../write/ack-waiter';
import { ConsumerWaits, type ConsumerWaitDeps } from './consumer-waits';
import { ExpiredUnread } from './expired-unread';
import { OffsetWait } from './offset-wait';
import { ProxyRejections } from './proxy-rejections';
import { Redeliveries } from './redeliveries';
import { SendFailures } from './send-failures';
import { SendLatency, type SendLatencyDeps } from './send-latency';

const SAMPLE_MS = 1000;
/** A master that has accepted sends for this long is past its failover. */
const SETTLED_MS = 10_000;

interface SymptomDeps extends ConsumerWaitDeps, Pick<SendLatencyDeps, 'group'> {
  readonly host: Pick<Host, 'clock' | 'timers' | 'limits' | 'network' | 'diagnostics'>;
  readonly queues: Queues;
  readonly config: BrokerSettings;
  readonly role: BrokerRole;
  readonly acks: AckWaiter;
  readonly requests: RequestRouter;
  readonly runtimeInfo: RuntimeInfo;
  readonly metrics: MetricRegistry;
}

/**
 * Measures what clients suffer from, whatever the cause: requests that fail or are slow, and work that waits or is
 * repeated. `mqadmin doctor` reads the values from the runtime info, and the alert rules from the metrics.
 */
export class Symptoms {
  readonly consumers: ConsumerWaits;
  readonly sends: SendFailures;
  readonly redeliveries: Redeliveries;
  readonly proxyRejections: ProxyRejections;
  private readonly latency: SendLatency;
  private readonly expired: ExpiredUnread;
  private readonly acknowledgement = new OffsetWait();
  private readonly dispatch = new OffsetWait();
  private readonly waits = new Map<string, () => number>();
  /** Counted in samples, so that a pause of the whole process does not look like a wait for something else. */
  private nowMs = 0;
  private wasMaster = false;
  /** For how long this broker has accepted sends. */
  private acceptingMs = 0;
  private cancel: Cancel = () => {};

  constructor(private readonly deps: SymptomDeps) {
    this.consumers = new ConsumerWaits(deps);
    this.sends = new SendFailures(deps.requests.counts, () =>
      deps.host.limits
        .lastReached()
        .some(({ limit, agoMs }) => limit.startsWith('quota.sent') && agoMs < 2 * SAMPLE_MS),
    );
    this.redeliveries = new Redeliveries(deps.host.clock, deps.traffic);
    this.proxyRejections = new ProxyRejections(deps.host.clock);
    this.latency = new SendLatency(deps);
    watchRejections(deps.requests, deps.host.diagnostics, () => this.acceptingMs >= SETTLED_MS && this.acceptsSends());
    this.expired = new ExpiredUnread(deps);
    deps.store.onExpiry(() => this.expired.check());
    this.waits.set('sync', () => deps.store.syncingMs());
    this.addMasterWait('acknowledgement', () => this.acknowledgement.waitedMs);
    this.addMasterWait('dispatch', () => this.dispatch.waitedMs);
    deps.runtimeInfo.add(() => this.runtimeInfo());
    deps.metrics.add(...this.metrics());
  }

  /** Reports a kind of work that only the master does. @param waitedMs how long the oldest such work has waited */
  addMasterWait(name: string, waitedMs: () => number): void {
    this.waits.set(name, () => (this.deps.role.isMaster ? waitedMs() : 0));
  }

  start(): void {
    this.cancel = this.deps.host.timers.every(SAMPLE_MS, () => this.sample());
  }

  stop(): void {
    this.cancel();
    this.latency.stop();
    this.expired.stop();
  }

  private acceptsSends(): boolean {
    return this.deps.role.isMaster && this.deps.acks.rejection() === undefined;
  }

  private sample(): void {
    const { isMaster } = this.deps.role;
    const { log } = this.deps.store;
    this.nowMs += SAMPLE_MS;
    this.sends.sample(this.nowMs);
    this.latency.sample();
    this.acceptingMs = this.acceptsSends() ? this.acceptingMs + SAMPLE_MS : 0;
    if (this.acceptingMs === SAMPLE_MS) this.deps.host.diagnostics.rejections.forgetTransient();
    if (isMaster !== this.wasMaster) {
      this.wasMaster = isMaster;
      this.sends.streak = undefined;
      this.latency.slow.clear();
      this.consumers.clear();
    }
    this.acknowledgement.sample(this.nowMs, log.confirmOffset(), isMaster ? log.maxOffset() : -1);
    this.dispatch.sample(this.nowMs, log.dispatchedOffset(), isMaster ? log.confirmOffset() : -1);
    if (isMaster) this.consumers.sample(this.nowMs);
    // A promotion, and the expiry of archived messages, remove no log file.
    this.expired.check();
  }

  private runtimeInfo(): Record<string, string> {
    const { host, role, acks, store } = this.deps;
    const expiresMs = expiringCertificateMs(host);
    const waits = Array.from(this.waits, ([name, waitedMs]) => [`waitedMs_${name}`, waitedMs().toFixed(0)] as const);
    const own = host.diagnostics.report();
    const symptoms = { slowSends: this.latency.slow.report(), redeliveries: this.redeliveries.report() };
    return {
      ...Object.fromEntries(waits),
      ...this.expired.runtimeInfo(),
      ...diagnosticsField({ ...own, rejections: [...own.rejections, ...this.proxyRejections.recent()] }),
      ...(role.isMaster && symptomsField(symptoms)),
      ...(expiresMs !== undefined && { certificateExpiresMs: String(expiresMs) }),
      sendsFailingMs: String(this.sends.failingMs),
      sendsFailedCount: String(this.sends.streak?.count ?? 0),
      sendsFailedCode: this.sends.streak?.code ?? '',
      sendRejection: role.isMaster ? (acks.rejection()?.remark ?? '') : '',
      storeFailure: store.log.failure()?.message ?? '',
    };
  }

  private metrics(): Metric[] {
    const { role, clients, config } = this.deps;
    const ofGroups: Metric[] = [
      {
        name: 'batonmq_consumer_stalled',
        kind: 'gauge',
        unit: 'milliseconds',
        help: "longest time for which an online group's offset has not moved in a queue with a backlog",
        read: () =>
          Array.from(this.consumers.longest(), ([consumer_group, value]) => ({ labels: { consumer_group }, value })),
      },
      {
        name: 'batonmq_consumer_differing_topics',
        kind: 'gauge',
        help: 'topics in which the members of a group have different subscriptions',
        *read() {
          for (const state of clients.consumerGroups()) {
            yield { labels: { consumer_group: state.group }, value: differingTopics(state).length };
          }
        },
      },
    ];
    return [
      {
        name: 'batonmq_sends_failing',
        kind: 'gauge',
        unit: 'milliseconds',
        help: "time for which at least half of the sends have failed for the broker's reasons",
        read: () => this.sends.failingMs,
      },
      {
        name: 'batonmq_oldest_wait',
        kind: 'gauge',
        unit: 'milliseconds',
        help: 'time for which the oldest pending work of each kind has waited',
        prepare: () => this.deps.store.reads.forEach(this.waits.values(), (waitedMs) => waitedMs()),
        read: () => Array.from(this.waits, ([work, waitedMs]) => ({ labels: { work }, value: waitedMs() })),
      },
      {
        name: 'batonmq_broker_has_role',
        kind: 'gauge',
        help: '0 while this broker is neither master nor slave',
        read: () => (role.current === 'none' ? 0 : 1),
      },
      ...(config.enableLagAndDlqMetrics ? ofGroups : []),
    ];
  }
}
