import { copyFileSync, mkdirSync, readdirSync, realpathSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { sourceFiles } from '../support/source-files.mjs';

const ROOT = join(import.meta.dirname, '../..');

/** Links the installed packages into the copy. The links to our own packages lead to their copies. */
function linkModules(directory, copy) {
  mkdirSync(join(copy, directory));
  for (const entry of readdirSync(join(ROOT, directory), { withFileTypes: true })) {
    // Among these are caches, which the copy must not share.
    if (entry.name.startsWith('.') && entry.name !== '.bin') continue;
    const path = join(directory, entry.name);
    if (entry.name === '@batonmq') {
      linkModules(path, copy);
      continue;
    }
    const original = realpathSync(join(ROOT, path));
    const target = entry.isSymbolicLink() ? join(copy, relative(ROOT, original)) : original;
    // Unlike a symbolic link, a junction needs no privileges on Windows.
    symlinkSync(target, join(copy, path), 'junction');
  }
}

/** Fills an empty directory with an installed, but unbuilt copy of the workspace. */
export function copyWorkspace(copy) {
  for (const file of sourceFiles()) {
    mkdirSync(dirname(join(copy, file)), { recursive: true });
    copyFileSync(join(ROOT, file), join(copy, file));
  }
  linkModules('node_modules', copy);
}
