import type { AdminApis } from './admin-apis';
import type { Rate } from './brokers';
import { mapLimited } from './concurrency';
import { lagOf } from './lag';

/** Messages per second in the last minute, and messages in the last 24 hours. */
interface Throughput {
  readonly tps: number;
  readonly today: number;
}

/** Traffic of a topic and one of its consumer groups. `group` and `got` are undefined if it has none. */
export interface TopicTraffic {
  readonly topic: string;
  readonly group: string | undefined;
  /** In messages. */
  readonly lag: number;
  readonly sent: Throughput;
  readonly got: Throughput | undefined;
}

export interface TrafficOptions {
  /** Default: all except retry and dead-letter topics. */
  readonly topic?: string | undefined;
  /** Only topics with traffic in the last 24 hours. */
  readonly active?: boolean;
}

interface Rates {
  readonly statsMinute: Rate;
  readonly statsHour: Rate;
  readonly statsDay: Rate;
}

/**
 * Falls back to shorter periods, because a recently started broker has no daily or hourly statistics.
 * @source StatsAllSubCommand.compute24HourSum
 */
const countToday = ({ statsDay, statsHour, statsMinute }: Rates): number =>
  statsDay.sum || statsHour.sum || statsMinute.sum;

export async function trafficOf(admin: AdminApis, { topic, active }: TrafficOptions): Promise<TopicTraffic[]> {
  const masters = await admin.brokers.masters();
  /** Counts errors as 0: a broker has no statistic for a key without traffic since startup. */
  const rate = async (name: string, key: string): Promise<Throughput> => {
    const found = await Promise.all(
      masters.map(({ address }) => admin.brokers.stats(address, name, key).catch(() => undefined)),
    );
    const sum = (read: (rates: Rates) => number): number =>
      found.reduce((all, one) => all + (one === undefined ? 0 : read(one)), 0);
    return { tps: sum(({ statsMinute }) => statsMinute.tps), today: sum(countToday) };
  };
  const rowsOf = async (name: string): Promise<TopicTraffic[]> => {
    const sent = await rate('TOPIC_PUT_NUMS', name);
    const groups = await admin.topics.groupsOf(name);
    const holders = groups.length === 0 ? [] : await admin.brokers.masters({}, name);
    const rows: TopicTraffic[] = [];
    for (const group of groups.length === 0 ? [undefined] : groups) {
      const got = group === undefined ? undefined : await rate('GROUP_GET_NUMS', `${name}@${group}`);
      const header = group === undefined ? undefined : { consumerGroup: group, topic: name };
      const progress = header && (await admin.groups.progressAmong(holders, header));
      const lag = lagOf(progress?.queues ?? []);
      if (!active || sent.today > 0 || (got?.today ?? 0) > 0) rows.push({ topic: name, group, lag, sent, got });
    }
    return rows;
  };
  const names = topic === undefined ? await admin.topics.list() : [topic];
  const listed = names.filter((name) => !/^%(RETRY|DLQ)%/.test(name));
  return (await mapLimited(listed, rowsOf)).flat();
}
