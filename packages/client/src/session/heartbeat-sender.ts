import { mastersOf } from '@batonmq/cluster-client';
import type { Cancel } from '@batonmq/host';
import { Requests, type ConsumerData } from '@batonmq/protocol';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { Session } from './session';

/** The groups reported in a heartbeat. */
interface Groups {
  readonly producerGroup?: string;
  readonly consumer?: ConsumerData;
}

const HEARTBEAT_MS = 30_000;
const UNREGISTER_TIMEOUT_MS = 500;
/** Maximum topics whose masters get periodic heartbeats. The least recently used is evicted first. */
const MAX_TOPICS = 100;

/** Registers a client with brokers by heartbeat, so that they can list it and send requests to it. */
export class HeartbeatSender {
  /** Brokers with a successful or pending heartbeat on the current connection, and the first such heartbeat. */
  private readonly registered = new Map<string, Promise<unknown>>();
  private readonly topics = new LRUCache<string, true>({ max: MAX_TOPICS });
  private cancel: Cancel | undefined;
  private stopped = false;

  constructor(
    private readonly session: Session,
    private readonly groups: Groups,
  ) {
    session.remoting.onConnectionLost((address) => this.registered.delete(address));
  }

  /** The topics given to `maintain` or `watch`. */
  get watchedTopics(): string[] {
    return [...this.topics.rkeys()];
  }

  /** Registers at `address` if necessary, and from now on periodically at all masters of `topic`. */
  maintain(topic: string, address: string): void {
    if (this.stopped) return;
    void this.register(address);
    this.watch(topic);
  }

  /**
   * Sends a heartbeat unless `address` has had one on the current connection, and from now on periodically.
   * @returns resolves when that heartbeat has succeeded or failed; the next call repeats a failed one
   */
  register(address: string): Promise<unknown> {
    if (!this.stopped) this.startTimer();
    return this.registered.get(address) ?? this.send([address]);
  }

  /** From now on, registers periodically at all masters of `topic`. */
  watch(topic: string): void {
    this.topics.set(topic, true);
    this.startTimer();
  }

  /** Sends one heartbeat to each address. Never rejects; the next round retries failures. */
  async send(addresses: readonly string[]): Promise<void> {
    await Promise.allSettled([...new Set(addresses)].map((address) => this.sendTo(address)));
  }

  /** @throws ClientError REQUEST_FAILED, RemotingError */
  async sendTo(address: string): Promise<void> {
    if (this.stopped) return;
    const { producerGroup, consumer } = this.groups;
    const body = {
      clientID: this.session.clientId,
      consumerDataSet: consumer === undefined ? [] : [consumer],
      heartbeatFingerprint: 0,
      producerDataSet: producerGroup === undefined ? [] : [{ groupName: producerGroup }],
      withoutSub: false,
    };
    const response = this.session.call(address, Requests.Heartbeat, {}, body);
    if (!this.registered.has(address)) this.registered.set(address, Promise.allSettled([response]));
    try {
      await response;
    } catch (error) {
      this.registered.delete(address);
      throw error;
    }
  }

  /** Stops the heartbeats and unregisters, so that the group rebalances immediately. */
  async unregister(): Promise<void> {
    this.stopped = true;
    this.cancel?.();
    const { session, groups } = this;
    const header = {
      clientID: session.clientId,
      producerGroup: groups.producerGroup,
      consumerGroup: groups.consumer?.groupName,
    };
    await Promise.allSettled(
      [...this.registered.keys()].map((address) =>
        session.invoke(address, Requests.UnregisterClient.request(header), UNREGISTER_TIMEOUT_MS),
      ),
    );
  }

  private startTimer(): void {
    this.cancel ??= this.session.host.timers.every(HEARTBEAT_MS, () => void this.sendToMasters());
  }

  /** An idle producer must also register with new masters, to receive transaction checks. */
  private async sendToMasters(): Promise<void> {
    const routes = await Promise.allSettled(this.watchedTopics.map((topic) => this.session.routes.refresh(topic)));
    await this.send([
      ...this.registered.keys(),
      ...routes.flatMap((one) => (one.status === 'fulfilled' ? mastersOf(one.value) : [])),
    ]);
  }
}
