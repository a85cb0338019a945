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

/** See `Requests.ReleaseLog`. */
export interface ReleaseQuery {
  readonly wantedOffset: number;
  readonly keptFrom?: number;
  readonly logStart?: number;
}

/** The result of a search of the log. */
export interface Release extends NeededLog {
  /** Who keeps the log from being deleted, if an operator should know. */
  readonly held: Owed;
}

export const NOTHING_OWED: Owed = { offset: Infinity };

export const older = (a: Owed, b: Owed): Owed => (b.offset < a.offset ? b : a);

/** Says how a need is given up: that of a broadcasting member with its group, and what has no reader with its topic. */
export function holderOf({ kind, group }: Pick<Need, 'kind' | 'group'>, topic: string): SpaceHolder {
  const isOfTopic = kind === 'values' || kind === 'discarded';
  return { kind: isOfTopic ? 'topic' : kind === 'member' ? 'group' : kind, group, topic, work: '' };
}
