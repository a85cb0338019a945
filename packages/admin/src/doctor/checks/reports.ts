import type { ConfigWarning } from '@batonmq/host';
import { describeLogLine, describeSetting } from '../evidence';
import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';

/** Files are usually copies of each other, so the servers with the same mistake share a finding. */
export const configWarnings: Check = ({ serverReports = [] }) => {
  const mistakes = new Map<string, { warning: ConfigWarning; servers: string[] }>();
  for (const { address, config } of serverReports) {
    for (const warning of config.filter(({ kind }) => kind === 'misspelt' || kind === 'doubtful')) {
      mistakes.getOrInsert(describeSetting(warning), { warning, servers: [] }).servers.push(address);
    }
  }
  return Array.from(mistakes, ([problem, { warning, servers }]) => {
    const { kind, key = '', line } = warning;
    const addresses = shortList(servers);
    if (kind === 'doubtful') return finding('setting-doubtful', problem, { addresses, problem });
    if (line === undefined) return finding('option-misspelt', problem, { addresses, key });
    return finding('key-misspelt', problem, { addresses, key, line });
  });
};

/** Warnings do not count, because every failover and every faulty client causes some. */
export const recurringErrors: Check = ({ serverReports = [] }) =>
  serverReports.flatMap(({ address, log }): Finding[] => {
    const recurring = log.filter(({ level, isRecurring }) => level === 'error' && isRecurring);
    if (recurring.length === 0) return [];
    const errors = shortList(recurring.map((one) => `${describeLogLine(one)} (${one.count}×)`));
    return [finding('errors-recurring', `errors of ${address}`, { addresses: address, errors })];
  });

/** Not a problem: a container's port may be bound to loopback, and other checks report brokers that are in no route. */
export const unknownReports: Check = ({ serverReports = [] }) => {
  const failed = serverReports.filter(({ problem }) => problem !== undefined);
  const problem = failed[0]?.problem;
  if (problem === undefined) return [];
  return [
    finding('reports-unknown', 'reports', { addresses: shortList(failed.map(({ address }) => address)), problem }),
  ];
};
