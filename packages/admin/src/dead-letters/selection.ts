import type { Delivery } from '@batonmq/client/internals';
import { ClientError } from '@batonmq/cluster-client';
import { DEAD_SINCE } from '@batonmq/message';

/** A message in a group's dead-letter queue. `topic` is the one from which the group received it. */
export interface DeadLetter extends Delivery {
  /** When it became a dead letter, in epoch ms. Its `storeTimestamp` is later if it has been appended again since. */
  readonly deadSinceMs: number;
}

/** Selects the dead letters that meet all given conditions. */
export interface DeadLetterSelection {
  /** Their `messageId` is one of these. */
  readonly ids?: readonly string[] | undefined;
  /** It is one of their `keys`, or their order key. */
  readonly key?: string | undefined;
  /** Their `failureReason` contains this text, in the same case. */
  readonly reason?: string | undefined;
  /** Bounds of `deadSinceMs`, both inclusive. */
  readonly beginMs?: number | undefined;
  readonly endMs?: number | undefined;
  /** They are among these. The time tells a letter from a later one of the same message. @internal */
  readonly letters?: readonly LetterIdentity[] | undefined;
}

/** What stays the same when a letter is appended again. */
export type LetterIdentity = Pick<DeadLetter, 'messageId' | 'deadSinceMs'>;

export const identityOf = ({ messageId, deadSinceMs }: LetterIdentity): string => `${deadSinceMs} ${messageId}`;

export function deadLetterOf(message: Delivery): DeadLetter {
  const sinceMs = Number(message.properties.get(DEAD_SINCE));
  return { ...message, deadSinceMs: sinceMs > 0 ? Math.min(sinceMs, message.storeTimestamp) : message.storeTimestamp };
}

export const hasCondition = ({ ids, letters, key, reason, beginMs, endMs }: DeadLetterSelection): boolean =>
  (ids ?? letters ?? key ?? reason ?? beginMs ?? endMs) !== undefined;

/** @throws ClientError BAD_OPTION, also for an empty text, which an unset variable would turn into "all" */
export function matcherOf(selection: DeadLetterSelection): (letter: DeadLetter) => boolean {
  const { ids, key, reason, beginMs = -Infinity, endMs = Infinity } = selection;
  const check = (name: string, isValid: boolean, expected: string, found: unknown): void => {
    if (isValid) return;
    const problem = `invalid ${name}: expected ${expected}, found ${JSON.stringify(found)}`;
    throw new ClientError('BAD_OPTION', problem, { hint: 'correct it, or leave it out' });
  };
  const isText = (value: unknown): boolean => typeof value === 'string' && value !== '';
  check('ids', ids === undefined || (Array.isArray(ids) && ids.length > 0 && ids.every(isText)), 'message ids', ids);
  check('key', key === undefined || isText(key), 'a text that is not empty', key);
  check('reason', reason === undefined || isText(reason), 'a text that is not empty', reason);
  const isPeriod = typeof beginMs === 'number' && typeof endMs === 'number' && beginMs <= endMs;
  check('period', isPeriod, 'a beginning that is not after the end, in epoch ms', [beginMs, endMs]);

  const wanted = ids && new Set(ids.flatMap((id) => [id, id.toUpperCase()]));
  const seen = selection.letters && new Set(selection.letters.map(identityOf));
  return ({ messageId, keys, properties, failureReason, deadSinceMs }) =>
    (wanted === undefined || wanted.has(messageId)) &&
    (seen === undefined || seen.has(identityOf({ messageId, deadSinceMs }))) &&
    (key === undefined || keys.includes(key) || properties.get('__SHARDINGKEY') === key) &&
    (reason === undefined || failureReason?.includes(reason) === true) &&
    deadSinceMs >= beginMs &&
    deadSinceMs <= endMs;
}

/** The ids of a selection that no letter has had so far. */
export class UnmatchedIds {
  private readonly byUpperCase: Map<string, string>;

  constructor(ids: readonly string[] = []) {
    this.byUpperCase = new Map(ids.map((id) => [id.toUpperCase(), id]));
  }

  get left(): string[] {
    return [...this.byUpperCase.values()];
  }

  found({ messageId }: DeadLetter): void {
    this.byUpperCase.delete(messageId.toUpperCase());
  }
}
