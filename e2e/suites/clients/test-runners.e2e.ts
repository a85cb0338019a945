import { execFile } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { cacheDirectory } from '../../harness/paths';

const run = promisify(execFile);
const LIMIT_MS = 200_000;
const EXAMPLES = join(dirname(require.resolve('@batonmq/testing/package.json')), 'examples');

/** A copy of the example project for a runner; the workspace's packages are found above it. */
function project(runner: string): string {
  const directory = cacheDirectory('test-runners', runner);
  cpSync(join(EXAMPLES, runner), directory, { recursive: true });
  return directory;
}

/** Vitest is not a workspace dependency; it is installed on first use and cached. */
async function vitest(): Promise<string> {
  const tools = cacheDirectory('test-runners');
  const entry = join(tools, 'node_modules/vitest/vitest.mjs');
  if (!existsSync(entry)) {
    const { devDependencies } = JSON.parse(readFileSync(join(EXAMPLES, 'vitest/package.json'), 'utf8')) as {
      devDependencies: Record<string, string>;
    };
    const wanted = `vitest@${devDependencies['vitest'] ?? ''}`;
    await run('npm', ['install', '--prefix', tools, '--no-save', '--no-package-lock', '--ignore-scripts', wanted]);
  }
  return entry;
}

describe('the example projects of @batonmq/testing', () => {
  const { NODE_OPTIONS: _own, JEST_WORKER_ID: _id, NODE_TEST_CONTEXT: _context, ...env } = process.env;
  const node = (cwd: string, ...argv: string[]) => run(process.execPath, argv, { cwd, env });

  it(
    'node:test',
    async () => {
      const { stdout } = await node(project('node-test'), '--test', '--test-reporter=tap');
      expect(stdout).toMatch(/# pass 2\n# fail 0/);
    },
    LIMIT_MS,
  );

  it.each([false, true])(
    'Jest, with fake timers before the imports: %s',
    async (enableGlobally) => {
      const config = JSON.stringify({ transform: {}, testMatch: ['**/*.test.cjs'], fakeTimers: { enableGlobally } });
      const flags = enableGlobally ? ['--config', config] : [];
      const { stderr } = await node(project('jest'), require.resolve('jest/bin/jest'), ...flags);
      expect(stderr).toMatch(/Tests: +2 passed, 2 total/);
    },
    LIMIT_MS,
  );

  it.each([false, true])(
    'Vitest, with fake timers before the imports: %s',
    async (isEarly) => {
      const directory = project('vitest');
      const config = { test: { setupFiles: isEarly ? ['./setup.mjs'] : [] } };
      writeFileSync(join(directory, 'setup.mjs'), "import { vi } from 'vitest'; vi.useFakeTimers();");
      writeFileSync(join(directory, 'vitest.config.mjs'), `export default ${JSON.stringify(config)};`);
      const { stdout } = await node(directory, await vitest(), 'run', '--no-color');
      expect(stdout).toMatch(/Tests +2 passed/);
    },
    LIMIT_MS,
  );
});
