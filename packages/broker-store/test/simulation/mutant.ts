import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import * as ts from 'typescript';
import type { Store } from './simulation';

const SOURCE = join(__dirname, '../../src');

/** A text replacement in a production source file. */
export interface Mutant {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

type Exports = Record<string, unknown>;
const translated = new Map<string, string>();

/**
 * Loads the store from source with mutations applied, so that production code needs no test switches. Throws unless
 * each search text occurs exactly once, which detects outdated mutants.
 */
export function mutatedStore(...mutants: readonly Mutant[]): Store {
  const loaded = new Map<string, Exports>();
  const load = (path: string): Exports => {
    const before = loaded.get(path);
    if (before !== undefined) return before;
    const exports: Exports = {};
    loaded.set(path, exports);
    const outside = createRequire(path);
    const inside = (name: string): unknown =>
      name.startsWith('.')
        ? load(`${join(dirname(path), name)}.ts`)
        : name.startsWith('@batonmq/')
          ? jest.requireActual(name)
          : outside(name);
    new Function(
      'require',
      'exports',
      codeOf(
        path,
        mutants.filter(({ file }) => path === join(SOURCE, file)),
      ),
    )(inside, exports);
    return exports;
  };
  return load(join(SOURCE, 'index.ts')) as unknown as Store;
}

function codeOf(path: string, mutants: readonly Mutant[]): string {
  if (mutants.length === 0) {
    const before = translated.get(path);
    if (before !== undefined) return before;
  }
  let text = readFileSync(path, 'utf8');
  for (const mutant of mutants) {
    const pieces = text.split(mutant.find);
    if (pieces.length !== 2) throw new Error(`${mutant.file} has ${pieces.length - 1} times: ${mutant.find}`);
    text = pieces.join(mutant.replace);
  }
  const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ESNext };
  const code = ts.transpileModule(text, { compilerOptions }).outputText;
  if (mutants.length === 0) translated.set(path, code);
  return code;
}
