import type { NeededLog } from '@batonmq/broker-store/internals';
import type { SpaceHolder } from '@batonmq/protocol';
import type { Need } from '../owed/needs';

/** Where a part of the commit log begins that is owed to somebody. */
export interface Owed {
  /** A commit log offset; Infinity if nothing is owed. */
  readonly offset: number;
  /** Undefined if an operator cannot give it up, or need not. */
  readonly holder?: SpaceHolder | undefined;
}

/** The result of a search of the log. */
export interface Release extends NeededLog {
  /** Who keeps the log from being deleted, if an operator should know. */
  readonly held: Owed;
}

export const NOTHING_OWED: Owed = { offset: Infinity };

export const older = (a: Owed, b: Owed): Owed => (b.offset < a.offset ? b : a);

/** The members of a broadcasting group are given up as a group. */
export function holderOf({ kind, group }: Pick<Need, 'kind' | 'group'>, topic: string): SpaceHolder {
  return { kind: kind === 'member' ? 'group' : kind, group, topic, work: '' };
}
