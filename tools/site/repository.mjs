import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sourceFiles } from '../support/source-files.mjs';
import { ROOT } from './paths.mjs';

/** The source files, with paths relative to the repository's root. */
export const repository = {
  files: sourceFiles(),
  read: (file) => readFileSync(join(ROOT, file)),
};
