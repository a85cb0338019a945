import { errorFields, type Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import type { OutgoingRequest, RemotingClient } from '@batonmq/remoting';
import { masterAddressOf, type ReplicaGroupState } from '../core/replica-group-state';
import { syncStateSetBody } from '../core/decision';

interface Notification {
  readonly brokerName: string;
  readonly masterEpoch: number;
  readonly request: OutgoingRequest;
}

/**
 * Reconnect if nothing was received for this long. Notifications are one-way, so a half-open connection could delay one
 * by up to a minute.
 */
const SILENT_MS = 3000;

/**
 * Sends NOTIFY_BROKER_ROLE_CHANGED (1008) concurrently. Per address, one is in flight and only the latest of each group
 * is queued. A lost notification only adds delay, because brokers also poll (controller.md 7).
 */
export class RoleNotifier {
  /** Queued notifications, for each address that has one in flight. */
  private readonly pending = new Map<string, Map<string, Notification>>();
  sentCount = 0;
  failedCount = 0;

  constructor(
    private readonly host: Pick<Host, 'log'>,
    private readonly client: Pick<RemotingClient, 'oneway' | 'closeIfIdle'>,
  ) {}

  /** @param addresses of the live replicas, the master included */
  notify(group: ReplicaGroupState, addresses: readonly string[]): void {
    const { brokerName, masterBrokerId, masterEpoch, syncStateSetEpoch } = group;
    const request = Requests.NotifyBrokerRoleChanged.request(
      {
        masterAddress: masterAddressOf(group),
        masterBrokerId,
        masterEpoch,
        syncStateSetEpoch,
      },
      syncStateSetBody(group),
    );
    for (const address of addresses) this.enqueue(address, { brokerName, masterEpoch, request });
  }

  private enqueue(address: string, notice: Notification): void {
    const waiting = this.pending.get(address);
    if (waiting === undefined) {
      this.pending.set(address, new Map());
      void this.send(address, notice);
      return;
    }
    const queued = waiting.get(notice.brokerName);
    if (queued === undefined || queued.masterEpoch < notice.masterEpoch) waiting.set(notice.brokerName, notice);
  }

  private async send(address: string, notice: Notification): Promise<void> {
    try {
      this.client.closeIfIdle(address, SILENT_MS);
      await this.client.oneway(address, notice.request);
      this.sentCount += 1;
    } catch (error) {
      this.failedCount += 1;
      this.host.log.warn(
        { address, brokerName: notice.brokerName, ...errorFields(error) },
        'Try notify broker that role changed: failed',
      );
    }
    const waiting = this.pending.get(address);
    const next = waiting?.values().next();
    if (next === undefined || next.done === true) {
      this.pending.delete(address);
      return;
    }
    waiting?.delete(next.value.brokerName);
    void this.send(address, next.value);
  }
}
