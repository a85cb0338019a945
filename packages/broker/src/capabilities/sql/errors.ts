import { BatonError } from '@batonmq/host';

/**
 * - SYNTAX: the expression cannot be parsed
 * - MEANING: it parses, but an operand is invalid for its operator
 * - TOO_LARGE: it exceeds 16,384 characters, 100 nesting levels or 64 scans of the properties
 */
export type SqlErrorCode = 'SYNTAX' | 'MEANING' | 'TOO_LARGE';

/** An invalid filter expression. The message includes the position and an excerpt. */
export class SqlError extends BatonError<SqlErrorCode> {
  constructor(
    code: SqlErrorCode,
    what: string,
    text: string,
    /** Zero-based position of the error, in characters. */
    readonly at: number,
  ) {
    super(code, `${what}, at character ${at + 1}: ${excerpt(text, at)}`);
  }
}

const AROUND = 30;

/** Returns the text around the position, which is marked with `▸`. */
function excerpt(text: string, at: number): string {
  const before = text.slice(Math.max(0, at - AROUND), at);
  const behind = text.slice(at, at + AROUND);
  const line = `${at > AROUND ? '…' : ''}${before}▸${behind}${text.length > at + AROUND ? '…' : ''}`;
  return line.replace(/\s+/g, ' ');
}
