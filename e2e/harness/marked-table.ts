import { readFileSync, writeFileSync } from 'node:fs';

/** A generated Markdown table between `<!-- name -->` and `<!-- /name -->`. */
export class MarkedTable {
  constructor(
    private readonly page: string,
    private readonly name: string,
  ) {}

  /** @returns the cells of the page, without the padding that formatters add */
  read(): string[][] {
    const [, block = ''] = this.sections();
    const lines = block.split('\n').filter((line) => line.startsWith('|') && !/^\|[\s:|-]+$/.test(line));
    return lines.map((line) =>
      line
        .slice(1, line.lastIndexOf('|'))
        .split('|')
        .map((cell) => cell.trim()),
    );
  }

  write(rows: readonly (readonly string[])[]): void {
    const [before, , after] = this.sections();
    const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => (row[column] ?? '').length)));
    const line = (cells: readonly string[]): string =>
      `| ${cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |`;
    const [head = [], ...others] = rows;
    const lines = [line(head), line(widths.map((width) => '-'.repeat(width))), ...others.map(line)];
    writeFileSync(this.page, `${before}\n\n${lines.join('\n')}\n\n${after}`);
  }

  private sections(): [string, string, string] {
    const text = readFileSync(this.page, 'utf8');
    const open = `<!-- ${this.name} -->`;
    const close = `<!-- /${this.name} -->`;
    const from = text.indexOf(open) + open.length;
    const to = text.indexOf(close);
    if (from < open.length || to < from) throw new Error(`${this.page} has no ${open} … ${close}`);
    return [text.slice(0, from), text.slice(from, to), text.slice(to)];
  }
}
