import { Requests } from '@batonmq/protocol';
import type { AdminRpc } from './admin-rpc';
import { isUnsupported } from './errors';

/** The messages that wait for a timer or a delay level before they enter a topic. */
export interface DelayedCount {
  readonly count: number;
  /** If false, there may be more: a broker could not count them all. */
  readonly isComplete: boolean;
}

export const sumOfDelayed = (parts: readonly DelayedCount[]): DelayedCount => ({
  count: parts.reduce((sum, { count }) => sum + count, 0),
  isComplete: parts.every(({ isComplete }) => isComplete),
});

const NOT_COUNTED: DelayedCount = { count: 0, isComplete: false };

/** A request that fails makes the count incomplete, so that the rest of a topic's status is still shown. */
export async function countDelayed(rpc: AdminRpc, address: string, topic: string): Promise<DelayedCount> {
  // The broker tells the timers only to a user who may read the whole cluster.
  const timers = rpc.denials.orNarrower(
    'timers',
    () => countTimers(rpc, address, topic),
    async () => NOT_COUNTED,
  );
  const parts = [timers, countLevels(rpc, address, topic)];
  return sumOfDelayed(await Promise.all(parts.map((part) => part.catch(() => NOT_COUNTED))));
}

async function countTimers(rpc: AdminRpc, address: string, topic: string): Promise<DelayedCount> {
  const { timingCount } = await rpc.json(address, 'the timer messages', Requests.GetTimerMetrics, {});
  const byTopic = (timingCount ?? {}) as Record<string, { count?: number }>;
  return { count: Math.max(0, byTopic[topic]?.count ?? 0), isComplete: true };
}

async function countLevels(rpc: AdminRpc, address: string, topic: string): Promise<DelayedCount> {
  try {
    return await rpc.json(address, 'the delayed messages', Requests.CountDelayedMessages, { topic });
  } catch (error) {
    if (!isUnsupported(error)) throw error;
  }
  // RocketMQ reports only `delivered,end` for each level, over all topics.
  const { table } = await rpc.json(address, 'the status', Requests.GetBrokerRuntimeInfo, {});
  const levels = Object.entries(table).filter(([key]) => key.startsWith('scheduleMessageOffset_'));
  const offsets = levels.map(([, value]) => value.split(','));
  return { count: 0, isComplete: offsets.every(([delivered, end]) => delivered === end) };
}
