import { writeAll, type TextSink } from './chunked-writer';
import { printable } from './printable';
import type { StreamedView, View } from './view';

export interface PrintOptions {
  readonly asJson: boolean;
  /** Whether the JSON is one line, so that the results of a repeated command can be told apart. */
  readonly isCompact: boolean;
  readonly isTerminal: boolean;
}

/** Prints a subcommand's result. After a failure, a JSON array stays unclosed, so that no parser takes it as whole. */
export const printView = (view: View | StreamedView, options: PrintOptions, sink: TextSink): Promise<void> =>
  writeAll(options.asJson ? jsonTexts(view.json, options) : lineTexts(view.lines, options), sink);

async function* lineTexts(lines: (View | StreamedView)['lines'], options: PrintOptions): AsyncGenerator<string> {
  for await (const line of lines) yield `${printable(line, options.isTerminal)}\n`;
}

async function* jsonTexts(json: unknown, { isCompact }: PrintOptions): AsyncGenerator<string> {
  const textOf = (value: unknown, newline: string): string =>
    JSON.stringify(value ?? null, plain, isCompact ? undefined : 2)
      .split('\n')
      .map((line) => printable(line))
      .join(newline);
  if (!isAsyncIterable(json)) return yield `${textOf(json, '\n')}\n`;

  const newline = isCompact ? '' : '\n  ';
  let isEmpty = true;
  for await (const item of json) {
    yield `${isEmpty ? '[' : ','}${newline}${textOf(item, newline)}`;
    isEmpty = false;
  }
  if (isEmpty) yield '[]\n';
  else yield isCompact ? ']\n' : '\n]\n';
}

const isAsyncIterable = (value: unknown): value is AsyncIterable<unknown> =>
  typeof value === 'object' && value !== null && Symbol.asyncIterator in value;

/** JSON replacer that writes Maps as objects and Buffers as UTF-8 text. */
const plain = (_key: string, value: unknown): unknown => {
  if (value instanceof Map) {
    return Object.fromEntries(
      [...value].map(([key, item]) => [typeof key === 'object' ? JSON.stringify(key) : key, item]),
    );
  }
  const buffer = value as { type?: unknown; data?: unknown } | null;
  return buffer !== null && typeof buffer === 'object' && buffer.type === 'Buffer' && Array.isArray(buffer.data)
    ? Buffer.from(buffer.data as number[]).toString('utf8')
    : value;
};
