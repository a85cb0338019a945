import type { SpaceHolder } from '@batonmq/protocol';

/** Where a part of the commit log begins that must not be deleted before it expires. */
export interface Owed {
  /** A commit log offset; Infinity if nothing is owed. */
  readonly offset: number;
  /** Undefined if an operator cannot give it up, or need not. */
  readonly holder?: SpaceHolder | undefined;
}

export const NOTHING_OWED: Owed = { offset: Infinity };

export const older = (a: Owed, b: Owed): Owed => (b.offset < a.offset ? b : a);

export function owedTo(offset: number, kind: SpaceHolder['kind'], names: Partial<SpaceHolder>): Owed {
  const { group = '', topic = '', work = '' } = names;
  return { offset, holder: { kind, group, topic, work } };
}
