import type { Line } from './view';

/**
 * Control characters except the tab, Unicode's line and paragraph separators, and the characters that change the
 * direction of the text after them.
 */
const CONTROLS = /[^\P{Cc}\t]|[\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r' };

const escapeOf = (character: string): string =>
  SHORT_ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/**
 * Makes one line safe to print. Clients choose their ids, filters, keys and bodies, and servers quote them in errors,
 * so any line could otherwise clear the screen or forge another line. The escapes are those of JSON, so a line of JSON
 * keeps its value.
 * @param isTerminal if false, a message body stays exact, for the file or program that receives it
 */
export function printable(line: Line, isTerminal = true): string {
  if (typeof line === 'string') return line.replace(CONTROLS, escapeOf);
  return printable(line.prefix) + (isTerminal ? printable(line.body) : line.body);
}
