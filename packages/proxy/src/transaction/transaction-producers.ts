import { codeOf, errorFields, type Cancel, type Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import type { RemotingClient } from '@batonmq/remoting';
import { mapInWindows } from '../batches';
import type { Sessions } from '../clients/sessions';
import type { Brokers } from '../cluster/brokers';
import type { Routes } from '../cluster/routes';
import type { ProxySettings } from '../settings';

const CALL_MS = 3000;

interface ProducersDeps {
  readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'machine'>;
  readonly config: ProxySettings;
  readonly client: RemotingClient;
  readonly brokers: Brokers;
  readonly routes: Pick<Routes, 'of'>;
  readonly sessions: Pick<Sessions, 'producersOf'>;
}

/**
 * Sends producer heartbeats for transactional clients, so that brokers send their transaction checks to this proxy. The
 * producer group name is the topic name.
 */
export class TransactionProducers {
  private readonly topics = new Set<string>();
  private readonly clientID: string;
  /** The topics to register at the end of this tick. */
  private readonly scheduled = new Set<string>();
  private cancel: Cancel = () => {};

  constructor(private readonly deps: ProducersDeps) {
    const { hostName, pid } = deps.host.machine;
    this.clientID = `${hostName}@${pid}@proxy`;
    // A new master, or a broker whose connection was lost, has no producer registration.
    deps.brokers.onNewMaster(() => this.scheduleHeartbeats());
    deps.client.onConnectionLost(() => this.scheduleHeartbeats());
  }

  start(): void {
    const { host, config } = this.deps;
    this.cancel = host.timers.every(config.transactionHeartbeatPeriodSecond * 1000, () => this.scheduleHeartbeats());
  }

  stop(): void {
    this.cancel();
  }

  /** Registers a topic to which a client may send half messages. */
  add(topic: string): void {
    if (this.topics.has(topic)) return;
    this.topics.add(topic);
    this.scheduleHeartbeats([topic]);
  }

  private scheduleHeartbeats(topics: Iterable<string> = this.topics): void {
    for (const topic of topics) {
      if (this.scheduled.size === 0) this.deps.host.timers.endOfTick(() => void this.sendHeartbeats());
      this.scheduled.add(topic);
    }
  }

  /** A deleted topic or an unreachable broker does not affect the others. */
  private async sendHeartbeats(): Promise<void> {
    const { sessions, routes, host } = this.deps;
    const warn = (about: object) => (error: unknown) =>
      host.log.warn({ ...about, ...errorFields(error) }, 'failed to register as a transaction producer');

    const byBroker = new Map<string, Set<string>>();
    const locate = async (topic: string): Promise<void> => {
      if (sessions.producersOf(topic).length === 0) return void this.topics.delete(topic);
      const route = await routes.of(topic);
      for (const { brokerName } of route.queues) {
        byBroker.getOrInsertComputed(brokerName, () => new Set()).add(topic);
      }
    };

    const due = [...this.scheduled];
    this.scheduled.clear();
    await mapInWindows({}, due, (topic) =>
      locate(topic).catch((error: unknown) => {
        // A client can invent any number of topics. Its next settings or half message add this one again.
        if (codeOf(error) === 'TOPIC_NOT_FOUND') this.topics.delete(topic);
        else warn({ topic })(error);
      }),
    );

    await Promise.all(
      [...byBroker].map(([brokerName, topics]) =>
        this.sendHeartbeat(brokerName, [...topics]).catch(warn({ brokerName })),
      ),
    );
  }

  private async sendHeartbeat(brokerName: string, topics: readonly string[]): Promise<void> {
    const { transactionHeartbeatBatchNum: most } = this.deps.config;
    for (let first = 0; first < topics.length; first += most) {
      const producerDataSet = topics.slice(first, first + most).map((groupName) => ({ groupName }));
      const deadlineMs = this.deps.host.clock.monotonicMs() + CALL_MS;
      await this.deps.brokers.invoke(
        brokerName,
        Requests.Heartbeat.request(
          { confirmsChecks: true },
          { clientID: this.clientID, producerDataSet, consumerDataSet: [] },
        ),
        { deadlineMs },
      );
    }
  }
}
