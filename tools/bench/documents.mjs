// Writes results, and the generated parts of docs/evaluation/benchmarks.md.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import { join } from 'node:path';
import { formatted } from '../support/formatted.mjs';

export const ROOT = join(import.meta.dirname, '..', '..');
export const DOCS = join(ROOT, 'docs');

export const number = (value) => value.toLocaleString('en', { maximumSignificantDigits: 3 });

/** A Markdown table. The first `textColumns` are aligned left, the others right. */
export function table(head, rows, textColumns = 1) {
  const rule = head.map((_, column) => (column < textColumns ? '--' : '--:'));
  return [head, rule, ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** Markdown that a reader opens by clicking the summary. */
export const folded = (summary, text) => `<details>\n<summary>${summary}</summary>\n\n${text}\n\n</details>`;

/** Replaces what is between `<!-- name -->` and `<!-- /name -->`. @throws Error if a marker is missing */
export function withSection(page, name, text) {
  const open = `<!-- ${name} -->`;
  const close = `<!-- /${name} -->`;
  const from = page.indexOf(open);
  const to = page.indexOf(close);
  if (from < 0 || to < from) throw new Error(`expected ${open} and ${close} in the page`);
  return `${page.slice(0, from)}${open}\n\n${text}\n\n${page.slice(to)}`;
}

const writeFormatted = async (path, text) => writeFileSync(path, await formatted(path, text));

/** Writes JSON with four significant digits. */
export function writeResults(path, results) {
  const rounded = (_, value) => (typeof value === 'number' && value % 1 !== 0 ? Number(value.toPrecision(4)) : value);
  return writeFormatted(path, JSON.stringify(results, rounded));
}

/** @param directory has evaluation/benchmarks.md and images/ @param images SVG text by file name */
export async function writeSection(directory, name, text, images) {
  const page = join(directory, 'evaluation/benchmarks.md');
  await writeFormatted(page, withSection(readFileSync(page, 'utf8'), name, text));
  for (const [file, svg] of Object.entries(images)) writeFileSync(join(directory, 'images', file), svg);
}

/** What a reader needs to know about the machine and the code. */
export function environment() {
  const commit = execFileSync('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: ROOT, encoding: 'utf8' }).trim();
  return { commit, cores: cpus().length, cpu: cpus()[0].model, memoryGb: Math.round(totalmem() / 2 ** 30) };
}
