import { TRANS_CHECK_MAX_TIME_TOPIC, splitTopicGroup } from '@batonmq/message';
import type { AdminApis } from '../../admin-apis';
import { mapLimited } from '../../concurrency';
import type { TopicStatus } from '../../topics';
import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import type { BrokerSnapshot, DiscardedTransactions, GroupSnapshot, Snapshot } from '../snapshot';

/** Nothing undoes a loss, so it is a problem only for this long. Otherwise it would hide later problems for days. */
export const RECENT_MS = 86_400_000;
const CLOCK_SKEW_MS = 60_000;

/** Reads the topic to which brokers move the transactions that they give up. */
export async function findDiscardedTransactions(
  admin: AdminApis,
  masters: readonly BrokerSnapshot[],
  nowMs: number,
): Promise<DiscardedTransactions[]> {
  const withTopic = masters.filter(({ topics }) => topics?.some((one) => one.topicName === TRANS_CHECK_MAX_TIME_TOPIC));
  const found = await mapLimited(withTopic, async ({ address, brokerName }) => {
    const { queues } = await admin.topics.statusAt(address, TRANS_CHECK_MAX_TIME_TOPIC);
    const count = queues.reduce((sum, { minOffset, maxOffset }) => sum + maxOffset - minOffset, 0);
    const times = await Promise.all(queues.map((queue) => lastDiscardMs(admin, queue, nowMs)));
    return { brokerName, count, lastMs: times.reduce((a, b) => Math.max(a, b), 0) };
  });
  return found.filter(({ count }) => count > 0);
}

/**
 * The store time of a queue's last message. While store times are ahead of the clock (decision 17), that time would not
 * age, so the time at which the producer sent the message takes its place.
 */
async function lastDiscardMs(admin: AdminApis, queue: TopicStatus['queues'][number], nowMs: number): Promise<number> {
  const { maxOffset, lastUpdateTimestamp } = queue;
  if (lastUpdateTimestamp <= nowMs + CLOCK_SKEW_MS) return lastUpdateTimestamp;
  for await (const last of admin.messages.read(queue, maxOffset - 1, maxOffset)) return last.bornTimestamp;
  return lastUpdateTimestamp;
}

function discarded({ discardedTransactions = [], atMs }: Snapshot, isRecent: boolean): Finding[] {
  return discardedTransactions
    .filter(({ lastMs }) => atMs - lastMs < RECENT_MS === isRecent)
    .map(({ brokerName: name, count }) =>
      finding('transactions-discarded', `discarded transactions of ${name}`, { name, count }),
    );
}

/** What one replica group has deleted of a topic before a consumer group read it. */
interface Expiry {
  readonly brokerName: string;
  readonly topic: string;
  readonly group: string;
  readonly count: number;
  readonly agoMs: number;
}

/** By consumer group. A former master still knows the losses of its time, and the latest report counts. */
function expiriesOf({ brokers }: Snapshot): Map<string, Expiry[]> {
  const reported = brokers.flatMap(({ brokerName, status = new Map<string, string>() }) =>
    [...status].flatMap(([key, value]) => {
      const [, pair] = /^expiredUnread_(.+)/.exec(key) ?? [];
      const [count = 0, agoMs = 0] = value.split(' ').map(Number);
      return pair === undefined ? [] : { brokerName, ...splitTopicGroup(pair), count, agoMs };
    }),
  );
  const byGroup = new Map<string, Expiry[]>();
  for (const expiry of reported.sort((a, b) => a.agoMs - b.agoMs)) {
    const known = byGroup.getOrInsert(expiry.group, []);
    if (!known.some((one) => isSamePlace(one, expiry))) known.push(expiry);
  }
  return byGroup;
}

type Place = Pick<Expiry, 'brokerName' | 'topic'>;

const isSamePlace = (a: Place, b: Place): boolean => a.brokerName === b.brokerName && a.topic === b.topic;

const withExpired = ({ queues }: GroupSnapshot) => queues.filter(({ backlog }) => (backlog?.expired ?? 0) > 0);

/** Reports the groups that have moved past expired messages. Until they do, their offsets show the loss. */
function skipped(cluster: Snapshot): Finding[] {
  const expiries = expiriesOf(cluster);
  return cluster.groups.flatMap((one): Finding[] => {
    const { group, connection, queues } = one;
    // Broadcasting members keep their own offsets.
    if (connection?.messageModel === 'BROADCASTING') return [];
    const pending = withExpired(one);
    const passed = (expiries.get(group) ?? []).filter(
      (expiry) =>
        expiry.agoMs < RECENT_MS &&
        queues.some((queue) => isSamePlace(queue, expiry)) &&
        !pending.some((queue) => isSamePlace(queue, expiry)),
    );
    if (passed.length === 0) return [];
    const count = passed.reduce((sum, expiry) => sum + expiry.count, 0);
    const topics = shortList([...new Set(passed.map(({ topic }) => topic))]);
    return [finding('messages-skipped', `skipped messages of ${group}`, { group, count, topics })];
  });
}

/** Reports the losses of the last day. */
export const recentLosses: Check = (cluster) => [...discarded(cluster, true), ...skipped(cluster)];

/** Discarded transactions can be read until retention deletes them, so they remain a warning. */
export const olderDiscards: Check = (cluster) => discarded(cluster, false);

/** Recognizes a finding about expired messages that a group has not moved past, if all expired over a day ago. */
export function pastLossesIn(cluster: Snapshot): (one: Finding) => boolean {
  const expiries = expiriesOf(cluster);
  const isOld = (group: string, queue: Place): boolean =>
    expiries.get(group)?.some((expiry) => isSamePlace(queue, expiry) && expiry.agoMs >= RECENT_MS) === true;
  const past = cluster.groups.filter((one) => withExpired(one).every((queue) => isOld(one.group, queue)));
  const names = new Set<unknown>(past.map(({ group }) => group));
  return ({ kind, values }) => kind === 'messages-expired' && names.has(values['group']);
}
