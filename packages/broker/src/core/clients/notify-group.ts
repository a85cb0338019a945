import type { Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { FanOutQueue } from '../limits/fan-out-queue';
import type { ConsumerGroupState } from './client-registry';

/** The settings that enable membership notifications. */
interface NotifyDeps {
  readonly config: { readonly notifyConsumerIdsChangedEnable: boolean };
  readonly groups: { get(name: string): { readonly notifyConsumerIdsChangedEnable: boolean } | undefined };
}

/** When all members leave at once, each is told of every other. Changes that have to wait share one notification. */
export function groupNotifier(
  host: Pick<Host, 'clock' | 'timers'>,
  deps: NotifyDeps,
): (group: ConsumerGroupState) => void {
  const fanOut = new FanOutQueue(host);
  return (group) => {
    const [member] = group.connections.values();
    if (member !== undefined) fanOut.run(member.peer.user, () => notifyGroup(deps, group), group.group);
  };
}

/** Tells a group's members to rebalance. Broadcasting groups are skipped, since every member reads all queues. */
function notifyGroup({ config, groups }: NotifyDeps, group: ConsumerGroupState): void {
  if (group.messageModel === 'BROADCASTING' || !config.notifyConsumerIdsChangedEnable) return;
  if (groups.get(group.group)?.notifyConsumerIdsChangedEnable === false) return;
  const request = Requests.NotifyConsumerIdsChanged.request({ consumerGroup: group.group });
  for (const member of group.connections.values()) member.peer.oneway(request);
}
