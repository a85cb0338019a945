import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import * as ts from 'typescript';
import type { Core } from './core';

const SOURCE = join(__dirname, '../../src');

/** A change to one place of the production source. */
export interface Mutant {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
  /** Elsewhere, as part of the same bug. */
  readonly also?: Omit<Mutant, 'also'>;
}

/**
 * Loads the core from source with one fragment replaced, so that production code needs no test switches. Throws unless
 * the fragment occurs exactly once, which detects outdated mutants.
 */
export function mutatedCore(mutant: Mutant): Core {
  const load = loader(mutant);
  return {
    step: load(join(SOURCE, 'core/step.ts'))['step'] as Core['step'],
    nextDeadlineMs: load(join(SOURCE, 'core/step.ts'))['nextDeadlineMs'] as Core['nextDeadlineMs'],
    createState: load(join(SOURCE, 'core/state.ts'))['createState'] as Core['createState'],
    WriteBatcher: load(join(SOURCE, 'write-batcher.ts'))['WriteBatcher'] as Core['WriteBatcher'],
  };
}

type Exports = Record<string, unknown>;

function loader(mutant: Mutant): (path: string) => Exports {
  const loaded = new Map<string, Exports>();
  const edits = mutant.also === undefined ? [mutant] : [mutant, mutant.also];
  const load = (path: string): Exports => {
    const before = loaded.get(path);
    if (before !== undefined) return before;
    const exports: Exports = {};
    loaded.set(path, exports);
    let text = readFileSync(path, 'utf8');
    for (const { file, find, replace } of edits) {
      if (path !== join(SOURCE, file)) continue;
      const pieces = text.split(find);
      if (pieces.length !== 2) throw new Error(`${file} has ${pieces.length - 1} times: ${find}`);
      text = pieces.join(replace);
    }
    const code = compiled(path, text);
    const outside = createRequire(path);
    const require = (name: string): unknown =>
      name.startsWith('.')
        ? load(`${join(dirname(path), name)}.ts`)
        : name === '@batonmq/host'
          ? host()
          : outside(name);
    new Function('require', 'exports', code)(require, exports);
    return exports;
  };
  return load;
}

const compiledBefore = new Map<string, { readonly text: string; readonly code: string }>();

/** Most files are the same for every bug. */
function compiled(path: string, text: string): string {
  const before = compiledBefore.get(path);
  if (before?.text === text) return before.code;
  const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ESNext };
  const code = ts.transpileModule(text, { compilerOptions }).outputText;
  compiledBefore.set(path, { text, code });
  return code;
}

/** The core imports only the error base class from host. */
function host(): Exports {
  class BatonError extends Error {
    constructor(
      readonly code: string,
      message: string,
    ) {
      super(message);
    }
  }
  return { BatonError };
}
