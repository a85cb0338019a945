import { SqlError } from '../errors';
import type { Expression } from './expression';
import { SyntaxError as ParserError, parse as parseSql } from './sql.gen';

/** Maximum expression length, in characters. */
const MAX_LENGTH = 16_384;
/** Maximum nesting depth of parentheses, NOT and unary signs. */
const MAX_DEPTH = 100;

interface Expected {
  readonly type: 'literal' | 'class' | 'any' | 'end' | 'other';
  readonly text?: string;
  readonly description?: string;
}

/** @throws SqlError SYNTAX, TOO_LARGE */
export function parse(text: string): Expression {
  if (text.length > MAX_LENGTH) {
    throw new SqlError(
      'TOO_LARGE',
      `an expression has at most ${MAX_LENGTH} characters, not ${text.length}`,
      text,
      MAX_LENGTH,
    );
  }
  try {
    return (parseSql as (text: string, options: object) => Expression)(text, { maxDepth: MAX_DEPTH });
  } catch (error) {
    if (!(error instanceof ParserError)) throw error;
    const { expected, found, location, message } = error as unknown as {
      readonly expected: readonly Expected[] | null;
      readonly found: string | null;
      readonly location: { readonly start: { readonly offset: number } };
      readonly message: string;
    };
    const at = location.start.offset;
    if (expected === null) throw new SqlError('TOO_LARGE', message, text, at);
    const what = found === null ? 'the expression ends too early' : 'the expression cannot be read';
    throw new SqlError('SYNTAX', `${what}: expected ${listed(expected)}`, text, at);
  }
}

function listed(expected: readonly Expected[]): string {
  const names = expected.flatMap(({ type, text, description }) => {
    if (type === 'end') return ['its end'];
    if (type === 'literal') return [`"${text}"`];
    return type === 'other' && description !== 'space' ? [description as string] : [];
  });
  const unique = [...new Set(names)].sort();
  return unique.length > 1 ? `${unique.slice(0, -1).join(', ')} or ${unique.at(-1)}` : (unique[0] ?? 'nothing more');
}
