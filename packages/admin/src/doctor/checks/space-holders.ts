import { SPACE_HOLDER_KEY, decodeSpaceHolder } from '@batonmq/protocol';
import { finding, type Check, type Finding } from '../finding';

/** Reports what keeps the oldest log files on a filling disk. Replicas that name the same holder share one finding. */
export const spaceHolders: Check = ({ brokers }) => {
  const findings = new Map<string, Finding>();
  for (const { address, cluster, brokerName, status } of brokers) {
    const text = status?.get(SPACE_HOLDER_KEY);
    const holder = decodeSpaceHolder(text);
    const key = `holder of the log of ${brokerName}: ${text}`;
    if (holder === undefined || findings.has(key)) continue;
    const { kind, group, topic, work } = holder;
    findings.set(key, finding(`space-held-by-${kind}`, key, { address, cluster, group, topic, work }));
  }
  return [...findings.values()];
};
