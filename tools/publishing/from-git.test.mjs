// Follows "From git" in docs/start/install.md, with a new repository of these sources. `npm run verify` runs it through
// tools/ci/ordinary-user.mjs, where the sources have no node_modules, so it imports only modules of Node.js.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { ROOT, publicPackages, readJson } from '../release/workspace.mjs';
import { withPnpm } from './pnpm.mjs';
import { killServers, run, startServer } from './processes.mjs';

const page = readFileSync(join(ROOT, 'docs/start/install.md'), 'utf8');
const blocks = [...page.matchAll(/^```\w+\n([^]*?)^```/gm)].map(([, code]) => code);
const blockWith = (pattern) => blocks.find((code) => pattern.test(code)) ?? assert.fail(`no block has ${pattern}`);

const directory = mkdtempSync(join(tmpdir(), 'from-git-'));
const repository = join(directory, 'repository.git');
const BATONMQ_URL = `git+${pathToFileURL(repository).href}`;
const git = (...args) => run('git', ['--git-dir', repository, ...args], { cwd: ROOT });

/** An empty directory outside the clone, and a shell in it. */
function emptyProject(name, env = process.env) {
  const cwd = join(directory, name);
  mkdirSync(cwd);
  const options = { cwd, env: { ...env, BATONMQ_URL } };
  return { cwd, options, sh: (script) => run('sh', ['-ec', script], options) };
}

/** Uses the entry points that the page's program does not. */
const CLUSTER_PROGRAM = `
  import { Admin } from 'batonmq/admin';
  import { startCluster } from 'batonmq/testing';

  const cluster = await startCluster({ brokers: 2 });
  const admin = new Admin({ nameServers: cluster.nameServers });
  console.log(String((await admin.brokers.find()).length > 0));
  await admin.stop();
  await cluster.stop();
`;

/** Checks the types of the page's program and of the one above, and runs them. */
async function checkProgram({ cwd, sh }, add) {
  const program = blockWith(/batonmq\/client/);
  writeFileSync(join(cwd, 'hello.mjs'), program);
  assert.equal(await sh('node hello.mjs'), 'hello\n');
  writeFileSync(join(cwd, 'cluster.mjs'), CLUSTER_PROGRAM);
  assert.equal(await sh('node cluster.mjs'), 'true\n');

  const { devDependencies } = readJson(ROOT, 'package.json');
  await sh(`${add} typescript@${devDependencies.typescript} '@types/node@${devDependencies['@types/node']}'`);
  // Missing types would be `any`, which this line would not notice without the directive.
  writeFileSync(join(cwd, 'hello.mts'), `${program}\n// @ts-expect-error\nawait producer.send({ topic: 1 });\n`);
  const wrongCalls = ['admin.unknown();', 'cluster.unknown();'].map((call) => `// @ts-expect-error\n${call}\n`);
  writeFileSync(join(cwd, 'cluster.mts'), CLUSTER_PROGRAM + wrongCalls.join(''));
  await sh(
    'node node_modules/typescript/bin/tsc --strict --noEmit --module nodenext --types node hello.mts cluster.mts',
  );
}

/** Starts a name server and a supervised broker by their commands, and sends with mqadmin. */
async function checkServers({ cwd, options, sh }) {
  const { freePorts } = createRequire(join(cwd, 'package.json'))('batonmq');
  const [nameServerPort, brokerPort] = await freePorts(2, [-2, 0, 1]);
  const nameServer = `127.0.0.1:${nameServerPort}`;
  const start = (command, ...keys) => {
    const args = [...keys, 'bindAddress=127.0.0.1'].flatMap((key) => ['--property', key]);
    return startServer(
      join(cwd, 'node_modules/.bin', command),
      args,
      { cwd, env: { ...options.env, HOME: cwd } },
      /boot success/,
    );
  };
  await start('mqnamesrv', `listenPort=${nameServerPort}`);
  await start(
    'mqbroker',
    `listenPort=${brokerPort}`,
    `namesrvAddr=${nameServer}`,
    'brokerIP1=127.0.0.1',
    'keepAddress=true',
  );
  await sh(`node_modules/.bin/mqadmin updateTopic -n ${nameServer} -b 127.0.0.1:${brokerPort} -t orders`);
  assert.match(await sh(`node_modules/.bin/mqadmin sendMessage -n ${nameServer} -t orders -p hello`), /SEND_OK/);
  await killServers();
}

before(async () => {
  await git('init', '--quiet', '--bare');
  await git('--work-tree', ROOT, 'add', '--all');
  await git(
    '--work-tree',
    ROOT,
    '-c',
    'user.name=test',
    '-c',
    'user.email=test@localhost',
    'commit',
    '--no-gpg-sign',
    '-qm',
    'test',
  );
});

after(async () => {
  await killServers();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
});

test('npx runs the demo, and suggests no command that fetches a package by name', async () => {
  const output = await emptyProject('npx').sh(blockWith(/^npx .* demo$/m));
  assert.match(output, /lost 0/);
  assert.doesNotMatch(output, /npx batonmq/);
});

test('npm installs every command, the servers and the libraries', async () => {
  const project = emptyProject('npm');
  await project.sh(blockWith(/^npm install "\$BATONMQ_URL"/m));
  const commands = publicPackages().flatMap(({ manifest }) => Object.keys(manifest.bin ?? {}));
  assert.deepEqual(readdirSync(join(project.cwd, 'node_modules/.bin')).sort(), commands.sort());
  for (const command of commands) {
    assert.match(await project.sh(`npx --no -- ${command} --help`), new RegExp(`${command} `));
  }
  await checkServers(project);
  await checkProgram(project, 'npm install --save-dev');
});

test('pnpm installs it once its build is allowed', async () => {
  const project = emptyProject('pnpm', await withPnpm(join(directory, 'tools')));
  const commit = (await git('rev-parse', 'HEAD')).trim();
  await project.sh(`COMMIT=${commit}\nnpm init -y\n${blockWith(/^pnpm add .*BATONMQ_URL/m)}`);
  await checkServers(project);
  await checkProgram(project, 'pnpm add --save-dev');
});
