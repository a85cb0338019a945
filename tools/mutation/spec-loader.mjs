// Loads Jest specs into the current process, where the sources stay loaded between tests.
import { existsSync, readFileSync } from 'node:fs';
import module, { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { transformSync } from '@swc/core';
import { expect } from 'expect';
import { bind as eachOf } from 'jest-each';
import { ModuleMocker } from 'jest-mock';
import preset from '../../jest.preset.cjs';

const require = createRequire(import.meta.url);
const mocker = new ModuleMocker(globalThis);
const MIN_TABLE_TESTS = 25;
/** The tests of the specs that are not evaluated again, by file. */
const tables = new Map();
const HOOKS = ['beforeAll', 'beforeEach', 'afterEach', 'afterAll'];

/** Makes `require` compile TypeScript, and take the package in `directory` from the sandbox. */
export function requireFromSources(directory) {
  const original = new URL(`../../${directory}/`, import.meta.url).href;
  const sandbox = pathToFileURL(`${directory}/`).href;
  const [, swcOptions] = /** @type {any} */ (Object.values(preset.transform)[0]);
  const compiled = new Map();

  module.registerHooks({
    resolve(specifier, context, next) {
      const { url } = resolveTypeScript(specifier, context, next);
      return { url: url.includes('/node_modules/') ? url : url.replace(original, sandbox) };
    },
    load(url, context, next) {
      if (!url.endsWith('.ts')) return next(url, context);
      if (!compiled.has(url)) {
        const source = readFileSync(fileURLToPath(url), 'utf8');
        compiled.set(url, transformSync(source, { ...swcOptions, sourceMaps: false }).code);
      }
      return { format: 'commonjs', source: compiled.get(url), shortCircuit: true };
    },
  });
  require('fast-check').configureGlobal({ seed: 1 });
}

function resolveTypeScript(specifier, context, next) {
  const mayOmitExtension = specifier.startsWith('.') && context.parentURL?.endsWith('.ts');
  for (const suffix of mayOmitExtension ? ['.ts', '/index.ts'] : []) {
    const url = new URL(specifier + suffix, context.parentURL);
    if (existsSync(url)) return next(fileURLToPath(url), context);
  }
  return next(specifier, context);
}

/**
 * Evaluates a spec anew, so that no test sees the state that another one has left in it. A large table of cases is
 * evaluated only once, because that takes much longer than one of its tests.
 *
 * @param {string} file an absolute path
 * @returns {{ name: string, run: () => Promise<void> }[]} the tests; each runs with all the hooks that surround it
 */
export function loadTests(file) {
  mocker.restoreAllMocks();
  if (tables.has(file)) return tables.get(file);
  const tests = [];
  let blocks = [{ name: '', hooks: [] }];

  function describe(name, define) {
    const outer = blocks;
    blocks = [...outer, { name, hooks: [] }];
    define();
    blocks = outer;
  }
  function it(name, body) {
    const surrounding = blocks;
    const names = [...surrounding.slice(1).map((block) => block.name), name];
    tests.push({ name: names.join(' '), run: () => runWithHooks(surrounding, body) });
  }
  const skip = Object.assign(() => {}, { each: () => () => {} });
  Object.assign(describe, { skip, each: eachOf(describe, false) });
  Object.assign(it, { skip, each: eachOf(it, false) });

  const jest = {
    fn: mocker.fn.bind(mocker),
    spyOn: mocker.spyOn.bind(mocker),
    restoreAllMocks: mocker.restoreAllMocks.bind(mocker),
    requireActual: createRequire(file),
  };
  Object.assign(globalThis, { describe, it, test: it, expect, jest });
  for (const kind of HOOKS) globalThis[kind] = (run) => blocks.at(-1).hooks.push({ kind, run });

  delete require.cache[file];
  require(file);
  if (tests.length > MIN_TABLE_TESTS && !readFileSync(file, 'utf8').includes('beforeAll(')) tables.set(file, tests);
  return tests;
}

async function runWithHooks(blocks, body) {
  async function runHooks(kind, from) {
    for (const hook of from.flatMap((block) => block.hooks)) {
      if (hook.kind === kind) await hook.run();
    }
  }

  try {
    await runHooks('beforeAll', blocks);
    await runHooks('beforeEach', blocks);
    await body();
  } finally {
    await runHooks('afterEach', blocks.toReversed());
    await runHooks('afterAll', blocks.toReversed());
  }
}
