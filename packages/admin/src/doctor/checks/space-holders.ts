import { DELETED_OWED_PREFIX, SPACE_HOLDER_KEY, decodeSpaceHolder, releaseValuesOf } from '@batonmq/protocol';
import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import { RECENT_MS } from './losses';

/** Reports what keeps the oldest log files on a filling disk. Replicas that name the same holder share one finding. */
export const spaceHolders: Check = ({ brokers }) => {
  const findings = new Map<string, Finding>();
  for (const { address, brokerName, status } of brokers) {
    const text = status?.get(SPACE_HOLDER_KEY);
    const holder = decodeSpaceHolder(text);
    const key = `holder of the log of ${brokerName}: ${text}`;
    if (holder === undefined || findings.has(key)) continue;
    const values = { address, brokerName, work: holder.work, ...releaseValuesOf(holder) };
    findings.set(key, finding(`space-held-by-${holder.kind}`, key, values));
  }
  return [...findings.values()];
};

/** Reports whose messages a replica group has deleted for space. A former master still knows the losses of its time. */
export const deletedForSpace: Check = ({ brokers }) =>
  [...Map.groupBy(brokers, ({ brokerName }) => brokerName)].flatMap(([name, replicas]): Finding[] => {
    const counts = new Map<string, number>();
    for (const [key, value] of replicas.flatMap(({ status }) => [...(status ?? [])])) {
      if (!key.startsWith(DELETED_OWED_PREFIX)) continue;
      const holder = decodeSpaceHolder(key.slice(DELETED_OWED_PREFIX.length));
      const [count = 0, agoMs = 0] = value.split(' ').map(Number);
      if (holder === undefined || agoMs >= RECENT_MS) continue;
      const hasReader = holder.kind === 'group' || holder.kind === 'lite-group';
      const whose = hasReader ? `${holder.group} / ${holder.topic}` : holder.topic;
      counts.set(whose, (counts.get(whose) ?? 0) + count);
    }
    const losses = [...counts].sort(([, a], [, b]) => b - a).map(([whose, count]) => `${whose} (${count})`);
    return losses.length === 0
      ? []
      : [finding('owed-deleted', `deleted messages of ${name}`, { name, losses: shortList(losses) })];
  });
