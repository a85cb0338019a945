import { mastersOf } from '@batonmq/cluster-client';
import type { Cancel } from '@batonmq/host';
import type { HeartbeatSender } from '../session/heartbeat-sender';
import type { Session } from '../session/session';

const CHECK_MS = 1000;

interface Waiting {
  requestCount: number;
  readonly cancelChecks: Cancel;
}

/**
 * Keeps a requester registered with the masters of its topics. A replier may send to any master, and only one that
 * knows the requester can push the reply (broker.md 16). The others reject it, and the replier tries another master, so
 * no request has to wait for these heartbeats.
 */
export class ReplyPaths {
  /** By topic, while it has requests without a reply. */
  private readonly waiting = new Map<string, Waiting>();

  constructor(
    private readonly session: Session,
    private readonly heartbeats: HeartbeatSender,
  ) {}

  /**
   * Begins to register with those masters of the topic that do not know this client.
   * @throws ClientError NO_NAME_SERVER, NO_ROUTE
   */
  async open(topic: string): Promise<void> {
    for (const address of mastersOf(await this.session.routeToSend(topic))) void this.heartbeats.register(address);
  }

  /** Follows failovers and lost connections during `exchange`. After its send, nothing else would notice them. */
  async keepOpen<T>(topic: string, exchange: () => Promise<T>): Promise<T> {
    const waiting = this.waiting.get(topic) ?? {
      requestCount: 0,
      cancelChecks: this.session.host.timers.every(CHECK_MS, () => void this.reopen(topic)),
    };
    this.waiting.set(topic, waiting);
    waiting.requestCount += 1;
    try {
      return await exchange();
    } finally {
      waiting.requestCount -= 1;
      if (waiting.requestCount === 0) {
        waiting.cancelChecks();
        this.waiting.delete(topic);
      }
    }
  }

  /** Without name servers, the cached route is used. A failure is repeated by the next check. */
  private async reopen(topic: string): Promise<void> {
    await Promise.allSettled([this.open(topic), this.session.routes.refresh(topic).then(() => this.open(topic))]);
  }
}
