import { textOf, type Cancel, type Host } from '@batonmq/host';
import { Requests, type ConsumerConnection } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { mapInWindows } from '../batches';
import type { Brokers } from '../cluster/brokers';
import { connectionOf, consumeTypeOf, subscriptionsOf } from './member-info';
import type { Sessions } from './sessions';

/** Brokers keep a report for a minute. */
const REPORT_MS = 20_000;
/** The groups that change within this time are reported together. */
const CHANGES_MS = 1000;
/** Of one group: the members and subscriptions that admin tools show, and the characters of each filter. */
const MAX_SHOWN = 1000;
const CALL_MS = 3000;
/** Groups, topics and members in one request. */
const MAX_NAMES = 1000;

interface Subscription {
  readonly group: string;
  readonly topics: string[];
  readonly members?: ConsumerConnection;
}

interface ReporterDeps {
  readonly host: Pick<Host, 'timers' | 'log'>;
  readonly brokers: Pick<Brokers, 'refresh' | 'cachedReplicas' | 'invokeAt'>;
  readonly sessions: Pick<Sessions, 'groupNames' | 'consumersOf' | 'isDisconnected' | 'onGroupChanged'>;
}

/**
 * Tells the brokers about this proxy's consumers, so that they count lag by subscription and show the members to admin
 * tools. It tells all of them, because a topic that a group has dropped may be on any broker, and slaves export lag
 * too. A consumer heartbeat would not do: it would make the proxy a member, to which the group's remoting consumers
 * would leave queues.
 */
export class SubscriptionReporter {
  private cancel: Cancel = () => {};
  private cancelReport: Cancel | undefined;
  private isStopped = false;
  /** The groups of the next report. */
  private readonly due = new Set<string>();
  /** The brokers whose rejection has been logged. */
  private rejecting = new Set<string>();

  constructor(private readonly deps: ReporterDeps) {}

  start(): void {
    const { host, sessions } = this.deps;
    sessions.onGroupChanged((group) => this.schedule([group]));
    this.cancel = host.timers.every(REPORT_MS, () => this.schedule(sessions.groupNames()));
  }

  stop(): void {
    this.isStopped = true;
    this.cancel();
    this.cancelReport?.();
  }

  private schedule(groups: Iterable<string>): void {
    for (const group of groups) this.due.add(group);
    if (this.due.size === 0 || this.isStopped) return;
    this.cancelReport ??= this.deps.host.timers.after(CHANGES_MS, () => void this.reportToAll());
  }

  private async reportToAll(): Promise<void> {
    const { brokers } = this.deps;
    const batches = inBatches(Array.from(this.due, (group) => this.describe(group)));
    this.due.clear();
    // Without a name server, the cached addresses will do.
    await brokers.refresh().catch(() => {});
    const addresses = [...brokers.cachedReplicas.values()].flat();
    const rejected = await mapInWindows({}, addresses, (address) => this.isRejectedBy(address, batches));
    this.rejecting = new Set(addresses.filter((_, at) => rejected[at]));
    this.cancelReport = undefined;
    this.schedule([]);
  }

  private describe(group: string): Subscription {
    const { sessions } = this.deps;
    const all = sessions.consumersOf(group);
    const topics = [...new Set(all.flatMap((one) => one.topics))];
    const online = all.filter(({ key }) => !sessions.isDisconnected(key)).slice(-MAX_SHOWN);
    // As with heartbeats, the latest member's subscriptions are shown as the group's.
    const latest = online.at(-1);
    if (latest === undefined) return { group, topics };
    const subscriptions = subscriptionsOf(latest)
      .slice(0, MAX_SHOWN)
      .map((one) => [one.topic, { ...one, subString: one.subString.slice(0, MAX_SHOWN) }] as const);
    const members = {
      connectionSet: online.map(connectionOf),
      subscriptionTable: Object.fromEntries(subscriptions),
      consumeType: consumeTypeOf(latest),
      messageModel: 'CLUSTERING',
      consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET',
    };
    return { group, topics, members };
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
    const ownNames = 1 + one.topics.length + (one.members?.connectionSet.length ?? 0);
    names += ownNames;
    if (names <= MAX_NAMES) {
      batches.at(-1)?.push(one);
    } else {
      batches.push([one]);
      names = ownNames;
    }
  }
  return batches;
}
