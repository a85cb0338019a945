import { mastersOf } from '@batonmq/cluster-client';
import { ClientError } from '../errors';
import { failureOf, isPermanent } from '../session/events';
import type { HeartbeatSender } from '../session/heartbeat-sender';
import type { Session } from '../session/session';

const RETRY_MS = 1000;

/**
 * Registers a producer with the masters of topics that it has not sent to, so that it gets their transaction checks.
 */
export class Registrations {
  private readonly retrying = new Set<string>();

  constructor(
    private readonly session: Session,
    private readonly heartbeats: HeartbeatSender,
    private readonly group: string,
  ) {}

  /**
   * Tries once, then continues in the background, because the cluster may still be starting.
   * @throws ClientError REQUEST_FAILED if retries would fail until the configuration is changed
   */
  async add(topic: string): Promise<void> {
    const operation = `registering the producer group ${this.group} for ${topic}`;
    this.heartbeats.watch(topic);
    try {
      await this.register(topic);
    } catch (error) {
      if (isPermanent(error)) throw failureOf(operation, error);
      if (!this.retrying.has(topic)) void this.retry(topic, operation);
    }
  }

  private async retry(topic: string, operation: string): Promise<void> {
    const { session } = this;
    this.retrying.add(topic);
    while (this.retrying.has(topic)) {
      await session.pause(RETRY_MS);
      try {
        session.checkRunning();
        await session.routes.refresh(topic).catch(() => {});
        await this.register(topic);
        this.retrying.delete(topic);
        session.events.recovered(operation);
      } catch (error) {
        if (session.stopped) return;
        session.events.failed(operation, error);
      }
    }
  }

  private async register(topic: string): Promise<void> {
    const masters = mastersOf(await this.session.routeToSend(topic));
    if (masters.length === 0) throw new ClientError('NO_ROUTE', `${topic} has no master now`);
    await Promise.all(masters.map((address) => this.heartbeats.sendTo(address)));
  }
}
