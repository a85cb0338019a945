import { textOf, type Cancel, type Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { mapInWindows } from '../batches';
import type { Brokers } from '../cluster/brokers';
import type { Sessions } from './sessions';

/** Brokers keep a report for a minute. */
const REPORT_MS = 20_000;
const CALL_MS = 3000;
/** Groups and topics in one request. */
const MAX_NAMES = 1000;

interface Subscription {
  readonly group: string;
  readonly topics: string[];
}

interface ReporterDeps {
  readonly host: Pick<Host, 'timers' | 'log'>;
  readonly brokers: Pick<Brokers, 'refresh' | 'cachedReplicas' | 'invokeAt'>;
  readonly sessions: Pick<Sessions, 'subscriptions'>;
}

/**
 * Tells the brokers what this proxy's consumer groups subscribe to, so that they count lag by subscription. It tells
 * all of them, because a topic that a group has dropped may be on any broker, and slaves export lag too. A consumer
 * heartbeat would not do: it would make the proxy a member, to which the group's remoting consumers would leave queues.
 */
export class SubscriptionReporter {
  private cancel: Cancel = () => {};
  private isReporting = false;
  /** The brokers whose rejection has been logged. */
  private rejecting = new Set<string>();

  constructor(private readonly deps: ReporterDeps) {}

  start(): void {
    this.cancel = this.deps.host.timers.every(REPORT_MS, () => void (this.isReporting || this.reportToAll()));
  }

  stop(): void {
    this.cancel();
  }

  private async reportToAll(): Promise<void> {
    const { brokers, sessions } = this.deps;
    const batches = inBatches(sessions.subscriptions());
    if (batches.length === 0) return;
    this.isReporting = true;
    // Without a name server, the cached addresses will do.
    await brokers.refresh().catch(() => {});
    const addresses = [...brokers.cachedReplicas.values()].flat();
    const rejected = await mapInWindows({}, addresses, (address) => this.isRejectedBy(address, batches));
    this.rejecting = new Set(addresses.filter((_, at) => rejected[at]));
    this.isReporting = false;
  }

  private async isRejectedBy(address: string, batches: readonly Subscription[][]): Promise<boolean> {
    const { brokers, host } = this.deps;
    const message = 'failed to report subscriptions; the broker may count the lag of dropped topics';
    try {
      for (const groups of batches) {
        const request = Requests.ReportSubscriptions.request({}, { groups });
        const { code, remark } = await brokers.invokeAt(address, request, CALL_MS);
        // A Java broker does not know the request.
        if (code === ResponseCode.REQUEST_CODE_NOT_SUPPORTED) return false;
        if (code === ResponseCode.SUCCESS) continue;
        if (!this.rejecting.has(address)) host.log.warn({ address, code, reason: remark }, message);
        return true;
      }
    } catch (error) {
      host.log.debug({ address, error: textOf(error) }, message);
    }
    return false;
  }
}

/** A group is never split, because a report replaces the previous one for its group. */
function inBatches(subscriptions: Iterable<Subscription>): Subscription[][] {
  const batches: Subscription[][] = [];
  let names = Infinity;
  for (const one of subscriptions) {
    names += 1 + one.topics.length;
    if (names <= MAX_NAMES) {
      batches.at(-1)?.push(one);
    } else {
      batches.push([one]);
      names = 1 + one.topics.length;
    }
  }
  return batches;
}
