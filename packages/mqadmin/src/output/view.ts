/** One line of output. A line break in it is printed as an escape. A message body at its end is kept apart. */
export type Line = string | { readonly prefix: string; readonly body: string };

/** A subcommand's result, as JSON and as text. */
export interface View<L extends Line = Line> {
  /** Printed with --json. An entity has the same shape in all subcommands. */
  readonly json: unknown;
  readonly lines: readonly L[];
  /** Exit with 1: the command partly failed or found a problem. */
  readonly failed?: boolean;
}

/** A result of any size, which is read while it is printed. Only one of `json` and `lines` is read. */
export interface StreamedView extends Omit<View, 'lines'> {
  /** An async iterable is printed as an array. */
  readonly json: unknown;
  readonly lines: AsyncIterable<Line>;
}

/** One line, or one element of a JSON array, for each item. */
export const streamed = <T>(
  items: AsyncIterable<T> | Iterable<T>,
  jsonOf: (item: T) => unknown,
  lineOf: (item: T) => Line,
): StreamedView => ({ json: mapped(items, jsonOf), lines: mapped(items, lineOf) });

async function* mapped<T, R>(items: AsyncIterable<T> | Iterable<T>, convert: (item: T) => R): AsyncGenerator<R> {
  for await (const item of items) yield convert(item);
}

type Cell = string | number | undefined;
export type Columns<T> = Readonly<Record<string, (item: T) => Cell>>;

const cellOf = (value: Cell): string => (value === undefined ? '-' : String(value));
const isNumber = (text: string): boolean => /^-?[\d.,]+(ms|%)?$/.test(text) || text === '-';

/**
 * Formats rows as aligned columns, with numbers right-aligned.
 * @param width terminal width; rows more than twice as wide are printed vertically
 */
export function alignedLines(
  header: readonly string[],
  rows: readonly (readonly Cell[])[],
  width = process.stdout.columns ?? Infinity,
): string[] {
  const cells = rows.map((row) => row.map(cellOf));
  const widths = header.map((title, column) =>
    cells.reduce((widest, row) => Math.max(widest, row[column]?.length ?? 0), title.length),
  );
  const toTheRight = header.map((_, column) => cells.length > 0 && cells.every((row) => isNumber(row[column] ?? '')));
  const line = (row: readonly string[]): string =>
    row
      .map((cell, column) =>
        toTheRight[column] === true ? cell.padStart(widths[column] ?? 0) : cell.padEnd(widths[column] ?? 0),
      )
      .join('  ')
      .trimEnd();
  const isTooWide = widths.reduce((sum, one) => sum + one + 2, -2) > 2 * width;
  return isTooWide && cells.length > 0
    ? cells.flatMap((row) => cellByCell(header, row))
    : [line(header), ...cells.map(line)];
}

function cellByCell(header: readonly string[], row: readonly string[]): string[] {
  const width = Math.max(...header.map((title) => title.length));
  return [...header.map((title, column) => `${title.padEnd(width)}  ${row[column] ?? ''}`.trimEnd()), ''];
}

/** One row per item. */
export function table<T>(items: readonly T[], columns: Columns<T>): View<string> {
  const read = Object.values(columns);
  const rows = items.map((item) => read.map((cell) => cell(item)));
  return { json: items, lines: alignedLines(Object.keys(columns), rows) };
}

/** `key = value`, as RocketMQ's tool prints configurations. */
export const properties = (values: ReadonlyMap<string, string>): string[] =>
  [...values].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, value]) => `${key.padEnd(50)}=  ${value}`);

/** Indented JSON. */
export const jsonLines = (json: unknown): string[] => JSON.stringify(json, undefined, 2).split('\n');

/** A result that lists completed actions. */
export const done = (lines: readonly string[], json: unknown = { done: lines }): View => ({ json, lines });

/** Formats epoch ms as RocketMQ does: `yyyy-MM-dd HH:mm:ss,SSS` in local time. */
export function timeText(ms: number): string {
  if (ms <= 0) return '-';
  const date = new Date(ms);
  const two = (value: number): string => String(value).padStart(2, '0');
  const day = `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  const clock = `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
  return `${day} ${clock},${String(date.getMilliseconds()).padStart(3, '0')}`;
}
