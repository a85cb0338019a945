import type { Cancel, Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { FanOutQueue } from '../limits/fan-out-queue';
import type { ConsumerGroupState } from './client-registry';

/** The settings that enable membership notifications. */
interface NotifyDeps {
  readonly config: { readonly notifyConsumerIdsChangedEnable: boolean };
  readonly groups: { get(name: string): { readonly notifyConsumerIdsChangedEnable: boolean } | undefined };
}

/** Each notified member fetches the list of all members, so the pause after a notification grows with the group. */
const PAUSE_PER_MEMBER_MS = 2;
const MAX_PAUSE_MS = 2000;

interface Pause {
  readonly untilMs: number;
  /** Set while a notification waits for the end of the pause. */
  cancel?: Cancel;
}

/** Notifies a group of a change at once. The changes during the pause that follows share one notification. */
export function groupNotifier(
  host: Pick<Host, 'clock' | 'timers'>,
  deps: NotifyDeps,
): (group: ConsumerGroupState) => void {
  const fanOut = new FanOutQueue(host);
  const pauses = new WeakMap<ConsumerGroupState, Pause>();
  const notify = (group: ConsumerGroupState): void => {
    const pauseMs = Math.min(MAX_PAUSE_MS, PAUSE_PER_MEMBER_MS * group.connections.size);
    pauses.set(group, { untilMs: host.clock.monotonicMs() + pauseMs });
    notifyGroup(deps, group);
  };

  return (group) => {
    const [member] = group.connections.values();
    const pause = pauses.get(group);
    if (member === undefined) return pause?.cancel?.();
    if (pause?.cancel !== undefined) return;
    const leftMs = (pause?.untilMs ?? -Infinity) - host.clock.monotonicMs();
    if (pause !== undefined && leftMs > 0) pause.cancel = fanOut.after(member.peer.user, leftMs, () => notify(group));
    else fanOut.run(member.peer.user, () => notify(group), group.group);
  };
}

/** Tells a group's members to rebalance. Broadcasting groups are skipped, since every member reads all queues. */
function notifyGroup({ config, groups }: NotifyDeps, group: ConsumerGroupState): void {
  if (group.messageModel === 'BROADCASTING' || !config.notifyConsumerIdsChangedEnable) return;
  if (groups.get(group.group)?.notifyConsumerIdsChangedEnable === false) return;
  const request = Requests.NotifyConsumerIdsChanged.request({ consumerGroup: group.group });
  for (const member of group.connections.values()) member.peer.oneway(request);
}
