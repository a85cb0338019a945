import { finding, type Finding } from '../finding';
import type { GroupSnapshot } from '../snapshot';

/** As for the queues of other groups. */
const OLD_MS = 60_000;

/** The warning about a lite group's backlog. It names the oldest lite topic, because each waits by itself. */
export function liteBacklogWarnings({ group, lite }: GroupSnapshot): Finding[] {
  if (lite?.lag === undefined || lite.lag === 0) return [];
  const { parent: topic, lag, clients, oldest } = lite;
  // RocketMQ's brokers report neither consumers nor ages.
  if (oldest?.lagMs === undefined || oldest.offset === undefined) return [];
  if (clients.length === 0) return [finding('no-consumers', `consumers of ${group}`, { group, lag, topics: topic })];
  if (oldest.lagMs <= OLD_MS) return [];

  const { liteTopic, brokerName, offset, lagMs } = oldest;
  const seconds = Math.round(lagMs / 1000);
  const values = { group, topic, lag, liteTopic, brokerName, seconds, nextOffset: offset + 1 };
  return [finding('lite-topic-waits', `lag of ${group}`, values)];
}

export function liteBacklogGaps({ group, lite }: GroupSnapshot): Finding[] {
  const isKnown = lite === undefined || lite.lag === 0 || (lite.lag !== undefined && lite.oldest?.offset !== undefined);
  return isKnown ? [] : [finding('lite-unknown', `lag of ${group}`, { group })];
}
