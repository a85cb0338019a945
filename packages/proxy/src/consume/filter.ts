import { copyString } from '@batonmq/host/internals';
import { MAX_EXPRESSION_LENGTH } from '@batonmq/protocol';
import { StatusError } from '../errors';
import { FilterType, type FilterExpression } from '../proto/messaging.gen';

export interface Filter {
  readonly type: 'TAG' | 'SQL92';
  readonly expression: string;
}

const ALL = '*';

/** @throws StatusError ILLEGAL_FILTER_EXPRESSION */
export function readFilter(filter: FilterExpression | null | undefined): Filter {
  const given = filter?.expression ?? '';
  const trimmed = given.trim();
  // A trimmed string keeps its padding alive, also in the caches of a broker in this process.
  const expression = trimmed.length === given.length ? given : copyString(trimmed);
  if (expression.length > MAX_EXPRESSION_LENGTH) {
    const text = `the expression has ${expression.length} characters, at most ${MAX_EXPRESSION_LENGTH} are allowed`;
    throw new StatusError('ILLEGAL_FILTER_EXPRESSION', text);
  }
  if (filter?.type === FilterType.SQL) {
    if (expression === '') throw new StatusError('ILLEGAL_FILTER_EXPRESSION', 'the SQL expression is empty');
    return { type: 'SQL92', expression };
  }
  if (expression === '' || expression === ALL) return { type: 'TAG', expression: ALL };
  if (tagsOf(expression).length === 0) {
    throw new StatusError('ILLEGAL_FILTER_EXPRESSION', `${JSON.stringify(expression.slice(0, 200))} names no tag`, {
      hint: 'a || b, or *',
    });
  }
  return { type: 'TAG', expression };
}

/** Returns an exact tag matcher. SQL filters are evaluated only by the broker. */
export function matcherOf({ type, expression }: Filter): (tag: string | undefined) => boolean {
  if (type === 'SQL92' || expression === ALL) return () => true;
  const tags = new Set(tagsOf(expression));
  return (tag) => tag !== undefined && tags.has(tag);
}

const tagsOf = (expression: string): string[] =>
  expression
    .split('||')
    .map((tag) => tag.trim())
    .filter(Boolean);
