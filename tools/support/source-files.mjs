import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import ignore from 'ignore';

/**
 * Lists the files that the top-level `.gitignore` does not exclude. It does not use git, so it also works in a source
 * archive.
 * @returns {string[]} sorted paths, relative to `root`, with `/` as the separator
 */
export function sourceFiles(root = join(import.meta.dirname, '../..')) {
  const rules = ignore()
    .add(readFileSync(join(root, '.gitignore'), 'utf8'))
    .add('.git');
  const filesIn = (prefix) =>
    readdirSync(join(root, prefix), { withFileTypes: true }).flatMap((entry) => {
      const path = prefix + entry.name;
      if (entry.isDirectory()) return rules.ignores(`${path}/`) ? [] : filesIn(`${path}/`);
      return entry.isFile() && !rules.ignores(path) ? [path] : [];
    });
  return filesIn('').sort();
}
