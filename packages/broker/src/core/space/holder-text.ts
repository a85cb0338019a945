import { cleaningModeOf } from '@batonmq/broker-store/internals';
import { brokerAddresses } from '@batonmq/config';
import { RELEASE_COMMANDS, releaseValuesOf, type SpaceHolder } from '@batonmq/protocol';
import { adminCommand } from '../admin-command';
import type { BrokerSettings } from '../settings';

/** The command that gives up the holder's messages, for a POSIX shell. */
export function releaseCommand(config: BrokerSettings, holder: SpaceHolder): string {
  const values: Record<string, string> = { ...releaseValuesOf(holder), brokerName: config.brokerName };
  const fill = (word: string): string => word.replace(/\{(\w+)\}/, (_, name: string) => values[name] ?? '');
  return adminCommand(config, RELEASE_COMMANDS[holder.kind].split(' ').map(fill));
}

function describe({ kind, group, topic, work }: SpaceHolder): string {
  switch (kind) {
    case 'group':
    case 'lite-group':
      return `the group ${group} has not read the oldest messages of ${topic}; let it catch up`;
    case 'topic':
      return `no group has read the oldest messages of ${topic}; consume them`;
    case 'dead-letters':
      return `the dead letters of the group ${group} hold the oldest file; redrive them`;
    case 'retention':
      return `the reserve.time of ${topic} keeps its messages; shorten it`;
    case 'pending':
      return `pending ${work} hold the oldest file; wait for them`;
    default:
      return kind satisfies never;
  }
}

/** Tells a producer why a full disk stays full, and what an operator can do. */
export function explainFullDisk(config: BrokerSettings, holder: SpaceHolder | undefined): string {
  // The holder may belong to another user, and a producer need not know the servers.
  const isConfidential = config.authorizationEnabled || config.aclEnable;
  const doctor = isConfidential ? 'have an operator run mqadmin doctor' : `run ${adminCommand(config, ['doctor'])}`;
  if (cleaningModeOf(config) === 'never') {
    const { address } = brokerAddresses(config);
    const next = isConfidential ? doctor : `run ${adminCommand(config, ['deleteExpiredCommitLog', '-b', address])}`;
    return `unexpired files are kept; free space, or shorten fileReservedTime and ${next}`;
  }
  if (holder === undefined) return `no log file can be deleted now; free space on the volume, and ${doctor}`;
  if (isConfidential) {
    return 'unconsumed messages hold the oldest file; mqadmin doctor names them, and the command that gives them up';
  }
  return `${describe(holder)}, free space, or give them up with: ${releaseCommand(config, holder)}`;
}
