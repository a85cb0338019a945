// Installs each published package in its own project, where it can load only the dependencies that it declares, and
// runs its README's example there. Needs a build. To test some packages: node tools/publishing/alone.test.mjs raft
// mqbroker
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { Consumer, Producer } from '@batonmq/client';
import { freePorts, startBroker } from 'batonmq';
import { transformSync } from 'esbuild';
import { ROOT, publicPackages, withDependencies } from '../release/workspace.mjs';
import { withPnpm } from './pnpm.mjs';
import { killServers, run, startServer, until } from './processes.mjs';
import { alsoNeededBy, examplesOf } from './readme-examples.mjs';
import { startTarballRegistry } from './tarball-registry.mjs';

const RECIPES = 'recipes';
const all = publicPackages();
const filter = process.argv.slice(2);
const known = [...all.map(({ shortName }) => shortName), RECIPES];
for (const name of filter) assert.ok(known.includes(name), `expected one of ${known.join(', ')}; found ${name}`);
const isSelected = (name) => filter.length === 0 || filter.includes(name);
const selected = all.filter(({ shortName }) => isSelected(shortName));

const directory = mkdtempSync(join(tmpdir(), 'batonmq-alone-'));
process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
let env;
let registry;
let broker;

/** The cluster that examples expect at 127.0.0.1:9876: the group `billing` has consumed from the topic `orders`. */
async function startExampleCluster() {
  const started = await startBroker({ directory: join(directory, 'cluster'), port: 0 });
  const { nameServers } = started;
  const producer = new Producer({ nameServers });
  await producer.send({ topic: 'orders', body: 'a book' });
  await producer.stop();
  let consumer;
  await new Promise((resolve, reject) => {
    consumer = new Consumer({ nameServers, group: 'billing', topic: 'orders' }, resolve);
    consumer.start().catch(reject);
  });
  await consumer.stop();
  return started;
}

/** An empty project that looks up `@batonmq/*` at `registryUrl`. It is also the home directory of its programs. */
function emptyProject(name, registryUrl) {
  const cwd = join(directory, 'projects', name);
  mkdirSync(cwd, { recursive: true });
  const write = (file, text) => writeFileSync(join(cwd, file), text);
  write('package.json', '{ "private": true }');
  write('.npmrc', `@batonmq:registry=${registryUrl}\n`);
  const PATH = join(cwd, 'node_modules/.bin') + delimiter + env.PATH;
  const options = { cwd, env: { ...process.env, PATH, HOME: cwd, NODE_PATH: '', NAMESRV_ADDR: broker.nameServers } };
  return {
    write,
    install: (script) => run('sh', ['-ec', script], { cwd, env: { ...env, BATONMQ: ROOT } }),
    /** Starts a server, and resolves to a function that kills it once it has printed `ready`. */
    start: (line, ready) => startServer('sh', ['-c', line], options, ready),
    /** Runs a command until it exits, or until it prints `ready`. */
    async check(line, { ready = undefined, prints = undefined, printedLines = [] } = {}) {
      if (ready !== undefined) return (await startServer('sh', ['-c', line], options, ready))();
      const output = await run('sh', ['-c', line], options);
      if (prints !== undefined) assert.match(output, prints);
      for (const text of printedLines) assert.ok(output.includes(text), `expected "${text}" in:\n${output}`);
    },
  };
}

/**
 * Returns a function that points an example at the test's cluster, and moves its own servers to free ports of loopback.
 */
async function relocation() {
  const [port, ...others] = await freePorts(5, [-2, 0, 1]);
  const moved = new Map();
  const move = (usual) => moved.get(usual) ?? moved.set(usual, others.pop()).get(usual);
  return (text) =>
    text
      .replaceAll('127.0.0.1:9876', broker.nameServers)
      .replace(/\b(987\d|10911)\b/g, move)
      .replaceAll("'0.0.0.0', port", "'127.0.0.1', port")
      .replace(/\bstart(Broker|Console)\(\{/g, '$& port: 0,')
      .replaceAll('$PORT', String(port));
}

async function runProgram(project, program) {
  const relocate = program.source.includes('@batonmq/simulator') ? String : await relocation();
  project.write('example.mjs', transformSync(relocate(program.source), { loader: 'ts', target: 'node26' }).code);
  await project.check('node example.mjs', program);
}

async function runCommand(project, command) {
  const relocate = await relocation();
  if (command.configFile !== undefined) project.write(command.configFile, relocate(command.config));
  await project.check(relocate(command.line), command);
}

/** Loads each entry point both ways. An ES module sees only the exports that Node.js finds without running the code. */
const loadAll = ({ name, exports }) => `
  import { createRequire } from 'node:module';
  for (const path of ${JSON.stringify(Object.keys(exports).filter((path) => exports[path].default !== undefined))}) {
    const specifier = '${name}' + path.slice(1);
    const imported = await import(specifier);
    for (const key of Object.keys(createRequire(import.meta.url)(specifier)))
      if (!(key in imported)) throw new Error('import of ' + specifier + ' lacks ' + key);
  }`;

async function testAlone(one) {
  const { name, bin = {} } = one.manifest;
  const alsoNeeded = alsoNeededBy(one);
  const { command, program } = examplesOf(one);
  assert.ok(alsoNeeded, 'the README has no install line');
  assert.ok(command ?? program, 'the README has no example');
  const others = [...new Set(program?.imports)].filter((other) => other !== name);
  assert.deepEqual(alsoNeeded.toSorted(), others.toSorted(), "the install line must name the example's other imports");

  const project = emptyProject(one.shortName, registry.url);
  // By default, pnpm lets a package load any other package in the project. No install script is needed.
  project.write('pnpm-workspace.yaml', 'hoist: false\npublicHoistPattern: []\nignoreScripts: true\n');
  const add = (names) => project.install(`pnpm add --prefer-offline ${names.map(registry.specOf).join(' ')}`);
  await add([name]);
  project.write('load.mjs', loadAll(one.manifest));
  await project.check('node load.mjs');
  for (const program of Object.keys(bin)) await project.check(`${program} --help`, { prints: new RegExp(program) });
  if (command !== undefined) await runCommand(project, command);
  // Only now, because a package can also load what the project itself depends on.
  if (others.length > 0) await add(others);
  if (program !== undefined) await runProgram(project, program);
}

/** Runs the commands of docs/start/install.md, with a registry that has no packages. */
async function testRecipe(manager) {
  const page = readFileSync(join(ROOT, 'docs/start/install.md'), 'utf8');
  const blocks = [...page.matchAll(/^```sh\n([^]*?)^```/gm)].map(([, script]) => script);
  const recipe = [/tarballs\.mjs/, new RegExp(`^${manager} .*vendor`, 'm')].map((step) =>
    blocks.find((one) => step.test(one)),
  );
  const empty = await startTarballRegistry(directory, []);
  const project = emptyProject(manager, empty.url);
  // The name server has optional peers in the scope, which a package manager might look up too.
  await project.install(recipe.join('').replace(/(?<=tarballs\.mjs"? ).*/, 'broker-store mqnamesrv'));
  await project.install(`rm -r node_modules && ${manager} install`);
  const [store, nameServer] = ['broker-store', 'mqnamesrv'].map((name) =>
    examplesOf(all.find(({ shortName }) => shortName === name)),
  );
  await runProgram(project, store.program);
  await runCommand(project, nameServer.command);
  assert.deepEqual(empty.requests, []);
}

/** Follows the page on running a controller, with a registry that has no packages. */
async function testControllersOfGuide() {
  const page = readFileSync(join(ROOT, 'docs/start/run-a-controller.md'), 'utf8');
  const blocks = [...page.matchAll(/^```\w+\n([^]*?)^```/gm)].map(([, code]) => code);
  const [install, config, commands, program] = blocks;
  const empty = await startTarballRegistry(directory, []);
  const project = emptyProject('readme', empty.url);
  await project.install(install);
  project.write('.npmrc', `registry=${empty.url}\nupdate-notifier=false\n`);

  const [nameServerPort, controllerPort] = await freePorts(2);
  const relocate = (text) => text.replace('9876', String(nameServerPort)).replace('9878', String(controllerPort));
  const mqadmin = (...args) => run(process.execPath, [join(ROOT, 'packages/mqadmin/dist/cli.js'), ...args]);
  const hasLeader = async () =>
    /ControllerLeaderId\s+n0/.test(await mqadmin('getControllerMetaData', '-a', `127.0.0.1:${controllerPort}`));
  async function checkServer(line, ready, hasNameServer) {
    const kill = await project.start(line, ready);
    await until(`a controller leads after: ${line}`, hasLeader);
    if (hasNameServer) assert.match(await mqadmin('getNamesrvConfig', '-n', `127.0.0.1:${nameServerPort}`), /kvConfig/);
    await kill();
  }

  const [embedded, alone] = commands.match(/^npx .*/gm);
  project.write('controller.conf', relocate(config));
  await checkServer(`${embedded} --property listenPort=${nameServerPort}`, /boot success/, true);
  await checkServer(alone, /boot success/, false);
  assert.equal(blocks.length, 4);
  project.write('server.mjs', `${relocate(program)}console.log('program started');`);
  await checkServer('node server.mjs', /program started/, true);
  assert.deepEqual(empty.requests, []);
}

/** The example projects of @batonmq/testing depend on two packages by version. */
async function testProjectWithDependencies(manager) {
  const empty = await startTarballRegistry(directory, []);
  const project = emptyProject(`${manager}-dependent`, empty.url);
  project.write('package.json', '{ "private": true, "devDependencies": { "@batonmq/message": "^0.1.0" } }');
  const tarballs = 'node "$BATONMQ/tools/release/tarballs.mjs"';
  await assert.rejects(project.install(`${tarballs} host`), /add these names: message/);
  await project.install(`${tarballs} message && ${manager} add --ignore-scripts ./vendor/batonmq/*.tgz`);
  assert.deepEqual(empty.requests, []);
}

describe('installation', { skip: process.platform === 'win32' && 'needs process groups' }, () => {
  before(async () => {
    const names = selected.flatMap((one) => [one.manifest.name, ...(alsoNeededBy(one) ?? [])]);
    const needed = all.filter(({ manifest }) => names.includes(manifest.name));
    registry = await startTarballRegistry(directory, withDependencies(needed, all));
    [env, broker] = await Promise.all([withPnpm(join(directory, 'pnpm')), startExampleCluster()]);
  });
  after(() => Promise.all([killServers(), broker?.stop()]));

  describe("of one package runs its README's example", { concurrency: Math.min(4, availableParallelism()) }, () => {
    for (const one of selected) it(one.manifest.name, () => testAlone(one));
  });

  describe('from tarballs asks no registry for a BatonMQ package', { skip: !isSelected(RECIPES) }, () => {
    for (const manager of ['npm', 'pnpm']) {
      it(manager, () => testRecipe(manager));
      it(`${manager}, in a project that names a package by version`, () => testProjectWithDependencies(manager));
    }
    it('npm and npx, for the controllers of the guide', testControllersOfGuide);
  });
});
