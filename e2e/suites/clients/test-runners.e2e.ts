import { execFile } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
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

/** Vitest is not a workspace dependency. The example's version is installed above the projects. */
async function installVitest(): Promise<string> {
  const tools = cacheDirectory('test-runners');
  const { devDependencies } = JSON.parse(readFileSync(join(EXAMPLES, 'vitest/package.json'), 'utf8')) as {
    devDependencies: Record<string, string>;
  };
  const flags = ['--prefix', tools, '--no-save', '--no-package-lock', '--ignore-scripts', '--prefer-offline'];
  await run('npm', ['install', ...flags, `vitest@${devDependencies['vitest'] ?? ''}`]);
  return join(tools, 'node_modules/vitest/vitest.mjs');
}

const { NODE_OPTIONS: _own, JEST_WORKER_ID: _id, NODE_TEST_CONTEXT: _context, ...env } = process.env;
const node = (cwd: string, ...argv: string[]) => run(process.execPath, argv, { cwd, env });
const jestBin = require.resolve('jest/bin/jest');

let vitestBin: string;
beforeAll(async () => {
  vitestBin = await installVitest();
}, LIMIT_MS);

describe('the example projects of @batonmq/testing', () => {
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
      const { stderr } = await node(project('jest'), jestBin, ...flags);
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
      const { stdout } = await node(directory, vitestBin, 'run', '--no-color');
      expect(stdout).toMatch(/Tests +2 passed/);
    },
    LIMIT_MS,
  );
});

const ENTRY_POINTS = {
  batonmq: 'startBroker',
  'batonmq/admin': 'Admin',
  'batonmq/client': 'Producer',
  'batonmq/testing': 'startCluster',
  '@batonmq/client': 'PullConsumer',
  '@batonmq/testing': 'TestingError',
};

const USES_ALL = `
  test('uses each entry point', async () => {
    const directory = mkdtempSync('data-');
    const broker = await startBroker({ directory, port: 0 });
    const cluster = await startCluster();
    for (const { nameServers } of [broker, cluster]) {
      const producer = new Producer({ nameServers });
      const consumer = new PullConsumer({ nameServers, group: 'readers', topic: 'orders' });
      const admin = new Admin({ nameServers });
      await producer.send({ topic: 'orders', body: 'a book' });
      const [message] = await consumer.receive();
      equal(String(message.body), 'a book');
      ok((await admin.brokers.find()).length > 0);
      await Promise.all([producer.stop(), consumer.stop(), admin.stop()]);
    }
    await rejects(cluster.messages('orders', 2, { timeoutMs: 1 }), TestingError);
    await Promise.all([broker.stop(), cluster.stop()]);
    rmSync(directory, { recursive: true });
  });`;

const LOADERS = {
  require: { extension: 'cjs', load: (names: string, from: string) => `const { ${names} } = require('${from}');` },
  import: { extension: 'mjs', load: (names: string, from: string) => `import { ${names} } from '${from}';` },
};

describe.each(['require', 'import'] as const)('%s of the entry points', (syntax) => {
  /** Writes a project with one test file. @param more further modules and the names to take from them */
  function projectFor(runner: string, more: Record<string, string> = {}): string {
    const { extension, load } = LOADERS[syntax];
    const modules = { 'node:assert': 'equal, ok, rejects', 'node:fs': 'mkdtempSync, rmSync', ...ENTRY_POINTS, ...more };
    const loads = Object.entries(modules).map(([from, names]) => load(names, from));
    const directory = cacheDirectory('test-runners', `${runner}-${syntax}`);
    writeFileSync(join(directory, 'package.json'), '{}');
    writeFileSync(join(directory, `entry-points.test.${extension}`), [...loads, USES_ALL].join('\n'));
    return directory;
  }

  it(
    'node:test',
    async () => {
      const { stdout } = await node(projectFor('node-test', { 'node:test': 'test' }), '--test', '--test-reporter=tap');
      expect(stdout).toMatch(/# pass 1\n# fail 0/);
    },
    LIMIT_MS,
  );

  it(
    'Jest',
    async () => {
      // Jest runs no test file that is an ES module without this flag, whatever the file imports.
      const flags = syntax === 'import' ? ['--experimental-vm-modules'] : [];
      const config = JSON.stringify({ transform: {}, testMatch: ['**/*.test.?js'], testTimeout: LIMIT_MS });
      const { stderr } = await node(projectFor('jest'), ...flags, jestBin, '--config', config);
      expect(stderr).toMatch(/Tests: +1 passed, 1 total/);
    },
    LIMIT_MS,
  );

  it(
    'Vitest',
    async () => {
      const flags = ['--globals', '--no-color', `--testTimeout=${LIMIT_MS}`];
      const { stdout } = await node(projectFor('vitest'), vitestBin, 'run', ...flags);
      expect(stdout).toMatch(/Tests +1 passed/);
    },
    LIMIT_MS,
  );
});
