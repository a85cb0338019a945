// Stryker's own runner for Jest loads all related specs again for each mutant, which takes seconds. This runner keeps
// the sources loaded, tries the most promising tests first, and stops at the first failure.
import { basename, resolve } from 'node:path';
import { loadTests, requireFromSources } from './spec-loader.mjs';

/** The values of Stryker's `TestStatus`. */
const PASSED = 0;
const SKIPPED = 2;
/** A mutant that runs more often in one test is in an endless loop. */
const MAX_HITS = 500_000;
/** So many tests are tried for a mutant even if they exceed its time. */
const MIN_TESTS = 2;
const FIRST_RUN_TIMEOUT_MS = 120_000;

globalThis.__stryker__ ??= {};
/** The instrumented sources read the active mutant from this object, and count their coverage in it. */
const instrumentation = globalThis.__stryker__;

class Runner {
  /** For each source file, the IDs of the tests that have caught its mutants. */
  #catchers = new Map();
  #failCurrentTest = (_error) => {};
  #settings;
  #logger;

  constructor(settings, logger) {
    this.#logger = logger;
    this.#settings = settings;
  }

  capabilities() {
    return { reloadEnvironment: false };
  }

  init() {
    requireFromSources(this.#settings.directory);
    process.removeAllListeners('unhandledRejection');
    process.on('uncaughtException', (error) => this.#failCurrentTest(error));
  }

  /** Runs each test without a mutant. A test's ID contains its duration, because other processes need it. */
  async dryRun() {
    const tests = [];
    const perTest = {};
    for (const file of this.#settings.specs) {
      for (const [index, { name }] of loadTests(resolve(file)).entries()) {
        const key = `${file} ${index}`;
        const started = performance.now();
        instrumentation.currentTestId = key;
        const failure = await this.#failureOf({ file, index }, FIRST_RUN_TIMEOUT_MS);
        instrumentation.currentTestId = undefined;

        const ms = Math.ceil(performance.now() - started);
        const id = JSON.stringify({ file, index, ms });
        tests.push({ id, name, timeSpentMs: ms, status: failure ? SKIPPED : PASSED });
        if (failure) this.#logger.warn(`leaving out a test that fails without a mutant: ${file}: ${name}: ${failure}`);
        else perTest[id] = instrumentation.mutantCoverage?.perTest[key] ?? {};
      }
    }

    // Stryker starts a new process for each mutant that runs both in a test and while a module loads.
    const onlyWhileLoading = { ...instrumentation.mutantCoverage?.static };
    for (const mutant of Object.values(perTest).flatMap(Object.keys)) delete onlyWhileLoading[mutant];
    return { status: 'complete', tests, mutantCoverage: { static: onlyWhileLoading, perTest } };
  }

  async mutantRun({ activeMutant, hitLimit = MAX_HITS, testFilter }) {
    if (Date.now() > this.#settings.deadline) return { status: 'error', errorMessage: 'the time limit was reached' };
    const catchers = this.#catchers.get(activeMutant.fileName) ?? [];
    this.#catchers.set(activeMutant.fileName, catchers);

    instrumentation.hitLimit = Math.min(hitLimit, MAX_HITS);

    let nrOfTests = 0;
    const started = performance.now();
    for (const test of mostPromisingFirst(testFilter, activeMutant.fileName, catchers)) {
      const expectedEndMs = performance.now() - started + test.ms;
      if (nrOfTests >= MIN_TESTS && expectedEndMs > this.#settings.mutantMs) continue;
      nrOfTests += 1;
      const failureMessage = await this.#failureCausedBy(activeMutant, test);
      if (failureMessage === undefined) continue;
      catchers.push(test.id);
      return { status: 'killed', killedBy: [test.id], failureMessage, nrOfTests };
    }
    return { status: 'survived', nrOfTests };
  }

  async #failureCausedBy(mutant, test) {
    const timeoutMs = 1000 + 5 * test.ms;
    Object.assign(instrumentation, { activeMutant: mutant.id, hitCount: 0 });
    const failure = await this.#failureOf(test, timeoutMs);
    instrumentation.activeMutant = undefined;
    if (failure === undefined) return undefined;

    // An earlier mutant may have damaged the process, so the test must pass again without this one.
    const failsAnyway = (await this.#failureOf(test, timeoutMs)) !== undefined;
    return failsAnyway ? undefined : failure;
  }

  /** @returns {Promise<string | undefined>} the error's text, or undefined if the test passes */
  async #failureOf({ file, index }, timeoutMs) {
    let timer;
    try {
      await new Promise((pass, fail) => {
        this.#failCurrentTest = fail;
        const test = loadTests(resolve(file))[index];
        timer = setTimeout(fail, timeoutMs, new Error('the test hangs'));
        test.run().then(pass, fail);
      });
      return undefined;
    } catch (error) {
      return String(error).slice(0, 200);
    } finally {
      clearTimeout(timer);
      // Late errors of this test must not fail the next one.
      await new Promise(setImmediate);
    }
  }
}

/** Orders tests by duration, with a discount for a file's own spec and for those that have caught its mutants. */
function mostPromisingFirst(ids, sourceFile, catchers) {
  const tests = ids.map((id) => {
    const test = JSON.parse(id);
    const isOwnSpec = basename(test.file, '.spec.ts') === basename(sourceFile, '.ts');
    const discount = isOwnSpec || catchers.includes(id) ? 10 : 1;
    return { ...test, id, cost: test.ms / discount };
  });
  return tests.sort((a, b) => a.cost - b.cost);
}

const createRunner = (options, logger) => new Runner(options.loadedSpecs, logger);
createRunner.inject = ['options', 'logger'];

/** Log lines and the texts of errors decide nothing. `path` is a path of Babel's syntax tree. */
function shouldIgnore(path) {
  const isLogCall = path.isExpressionStatement() && /^[\w.#]*\.(?:debug|info|warn|error)\(/.test(path.toString());
  const isErrorText = path.isNewExpression() && path.node.callee.name?.endsWith('Error');
  return isLogCall || isErrorText ? 'only a text' : undefined;
}

export const strykerPlugins = [
  { kind: 'TestRunner', name: 'loaded-specs', factory: createRunner },
  { kind: 'Ignore', name: 'texts', value: { shouldIgnore } },
];
