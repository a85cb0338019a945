import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { E2E_ROOT, cacheDirectory } from '../../harness/paths';

/**
 * Compiles the programs of a folder of examples/, and any further ones. Node.js 20 does not run TypeScript.
 * @returns the directory that has `<program>.mjs`
 */
export function buildExamples(folder: string, ...further: string[]): string {
  const outdir = cacheDirectory(folder);
  const entryPoints = [join(E2E_ROOT, '..', 'examples', folder, '*.ts'), ...further];
  const output = { outdir, entryNames: '[name]', format: 'esm', outExtension: { '.js': '.mjs' } } as const;
  buildSync({ entryPoints, bundle: true, packages: 'external', platform: 'node', ...output });
  return outdir;
}
