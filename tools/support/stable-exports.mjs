import { readFileSync } from 'node:fs';

const namesIn = (cell) => [...cell.matchAll(/`([\w-]+)`/g)].map(([, name]) => name);

/**
 * Reads the table in docs/operations/stability.md, which is the only definition of the stable API.
 * @returns {Map<string, 'all' | string[]>} the stable exports, by the folder of their package
 */
export function stableExports() {
  const page = readFileSync(new URL('../../docs/operations/stability.md', import.meta.url), 'utf8');
  const table = /^\| Packages +\| Stable exports .*(?:\r?\n\|.*)+/m.exec(page);
  if (table === null) {
    throw new Error('expected a table with the column "Stable exports" in docs/operations/stability.md');
  }

  const stable = new Map();
  for (const row of table[0].split('\n').slice(2)) {
    const [, packages, exports] = row.split('|');
    for (const folder of namesIn(packages)) stable.set(folder, exports.trim() === 'all' ? 'all' : namesIn(exports));
  }
  return stable;
}
