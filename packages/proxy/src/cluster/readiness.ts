import { Scope, textOf, type Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { StatusError } from '../errors';
import type { Brokers } from './brokers';

/** Longer than an ordinary failover takes, also if a new controller leader must first wait for the brokers. */
const MAX_SILENCE_MS = 20_000;
/**
 * From then on the reason begins with "cut off", at which our HAProxy files move the clients to a ready proxy. In the
 * 5 s before, the other proxies that have lost the same masters become unready too, so no client is moved in vain.
 */
const CUT_OFF_MS = 25_000;
const ASK_INTERVAL_MS = 1000;
const REQUEST_TIMEOUT_MS = 3000;
/**
 * Unlocks no queue. Like a send, it needs a master that serves: a former master forwards it, and one that is cut off
 * rejects it although it still serves reads.
 */
const QUESTION = Requests.UnlockBatchMq.request(
  {},
  { consumerGroup: 'TOOLS_CONSUMER', clientId: 'readiness', mqSet: [] },
);

/**
 * Decides whether a balancer should use this proxy. It is ready while any master has answered it in the last 20 s.
 * What the name servers say is not enough: a proxy that is cut off may still reach one that names a master.
 */
export class Readiness {
  private readonly scope: Scope;
  private isWatching = false;
  private isAsking = false;
  /** The group that answered last. It is asked first, so that an idle proxy does not connect to every master. */
  private lastGroup: string | undefined;
  private lastAnswerMs = -Infinity;
  private lastFailure = 'none has been asked yet';

  /** @param onlyCluster the cluster to which the proxy is limited, if any; only for the reason */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly brokers: Pick<Brokers, 'names' | 'refresh' | 'invoke' | 'lastStoredMs'>,
    private readonly onlyCluster?: string,
  ) {
    this.scope = new Scope(host, 'watching the masters');
  }

  /**
   * The reason why the proxy is not ready, or undefined if it is. The first call starts the periodic requests and waits
   * for the first of them. Later calls wait for nothing, because a balancer's check times out after a second.
   */
  async notReady(): Promise<string | undefined> {
    if (!this.isWatching) {
      this.isWatching = true;
      this.scope.timers.every(ASK_INTERVAL_MS, () => void this.ask());
      await this.ask();
    }
    const silentMs = this.silentMs();
    if (silentMs < MAX_SILENCE_MS) return undefined;
    const period = silentMs === Infinity ? 'yet' : `for ${Math.round(silentMs / 1000)} s`;
    const reason = `no master has answered ${period}: ${this.lastFailure}`;
    return silentMs < CUT_OFF_MS ? reason : `cut off: ${reason}`;
  }

  stop(): void {
    this.scope.end();
  }

  /** Never rejects. */
  private async ask(): Promise<void> {
    // In the background, because the cached masters remain usable while the name servers are down.
    this.brokers.refresh().catch(() => {});
    const isBusy = this.silentMs() < ASK_INTERVAL_MS / 2;
    if (isBusy || this.isAsking) return;

    this.isAsking = true;
    await this.askMasters().catch((error: unknown) => {
      this.lastFailure = textOf(error);
    });
    this.isAsking = false;
  }

  private async askMasters(): Promise<void> {
    const names = await this.brokers.names();
    const where = this.onlyCluster === undefined ? '' : ` in the cluster ${this.onlyCluster} (rocketMQClusterName)`;
    if (names.length === 0) this.lastFailure = `the name servers know no broker that is master${where}`;

    const last = names.filter((name) => name === this.lastGroup);
    const asked = last.length > 0 ? last : names;
    this.lastGroup = await Promise.any(asked.map((name) => this.askMasterOf(name))).catch(() => undefined);
  }

  private async askMasterOf(brokerName: string): Promise<string> {
    const deadlineMs = this.host.clock.monotonicMs() + REQUEST_TIMEOUT_MS;
    try {
      const { code, remark } = await this.brokers.invoke(brokerName, QUESTION, { deadlineMs, mayRetry: () => false });
      if (code === ResponseCode.SERVICE_NOT_AVAILABLE) {
        throw new StatusError('HA_NOT_AVAILABLE', `${brokerName}: ${remark}`);
      }
      this.lastAnswerMs = this.host.clock.monotonicMs();
      return brokerName;
    } catch (error) {
      this.lastFailure = textOf(error);
      throw error;
    }
  }

  private silentMs(): number {
    return this.host.clock.monotonicMs() - Math.max(this.lastAnswerMs, this.brokers.lastStoredMs);
  }
}
