import { textOf } from '@batonmq/host';
import { commandLine } from '../doctor/remedy-commands';

/** A topic, and the master to which it is brought. */
export interface Destination {
  readonly topic: string;
  readonly address: string;
}

const create = ({ address }: Destination, group: string): string =>
  `${commandLine(['updateSubGroup', '-b', address, '-g', group])} with the group's settings`;

const reset = ({ address, topic }: Destination, group: string): string =>
  commandLine(['resetOffsetByTime', '-b', address, '-g', group, '-t', topic, '-s', '0']);

const risk = ({ address, topic }: Destination, who: string, cause: unknown): string =>
  `${who} may skip messages of ${topic} at ${address} (${textOf(cause)})`;

/** What an operator must still do if a part of an expansion was not possible. */
export const remainingStep = {
  unknownGroups: (to: Destination, cause: unknown): string =>
    `${risk(to, 'consumer groups', cause)}: for each that has no offsets there, run ${create(to, 'GROUP')}, then ${reset(to, 'GROUP')}`,
  group: (to: Destination, group: string, cause: unknown): string =>
    `${risk(to, `the group ${group}`, cause)}: run ${create(to, group)}, then ${reset(to, group)}`,
  offsets: (to: Destination, group: string, cause: unknown): string =>
    `${risk(to, `the group ${group}`, cause)}: run ${reset(to, group)}`,
  order: ({ address }: Destination, group: string): string =>
    `the FIFO group ${group} already exists at ${address}, but is not ordered there: run ${commandLine(['updateSubGroup', '-b', address, '-g', group, '-o', 'true'])}`,
  open: ({ address, topic }: Destination, perm: number, cause: unknown): string =>
    `${topic} may be closed to producers at ${address} (${textOf(cause)}): run ${commandLine(['updateTopic', '-b', address, '-t', topic, '-p', String(perm)])}`,
};
