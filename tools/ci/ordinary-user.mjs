// Runs a shell command under the conditions of a new user:
//   node tools/ci/ordinary-user.mjs [options] --command 'npm ci && npm test'
// The command runs without privileges, in a copy of the sources that has no .git, in a path with a space and Chinese
// characters, in another time zone and locale, and with little more than Node.js on the PATH. Meanwhile a development
// cluster holds the default ports, so this clone must be built. Writing to the home directory fails the run.
//   --cache DIR     starts with a copy of this npm cache, so that the command needs no credentials for a registry
//   --skipped FILE  appends the specs that skipped a test to this file (see skipped-reporter.cjs)
//   --programs A,B  also puts these programs on the PATH
//   --keep          keeps the temporary directory
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { optionsOf } from '../support/options.mjs';
import { sourceFiles } from '../support/source-files.mjs';

const ROOT = join(import.meta.dirname, '../..');
const NOBODY = 65534;
/** npm needs these two programs. A test that needs any other must detect that it is missing. */
const SYSTEM_PROGRAMS = ['sh', 'env'];
const BUILD_CACHES = ['.npm', '.cache'];

const options = optionsOf(import.meta.url, {
  command: { type: 'string', default: 'npm ci && npm test' },
  cache: { type: 'string' },
  skipped: { type: 'string' },
  programs: { type: 'string' },
  keep: { type: 'boolean' },
});

const isRoot = process.getuid() === 0;
// Other users may be unable to enter root's own temporary directory.
const work = fs.realpathSync(fs.mkdtempSync(join(isRoot ? '/tmp' : tmpdir(), 'user-')));
const sources = join(work, '源代码 archive');
const home = join(work, '用户 home');
const temporary = join(work, '临时 tmp');
const bin = join(work, 'bin');
const skipped = join(work, 'skipped.jsonl');

function findProgram(name) {
  const candidates = process.env.PATH.split(delimiter).map((directory) => join(directory, name));
  const path = candidates.find((candidate) => fs.existsSync(candidate));
  if (path === undefined) throw new Error(`expected ${name} on the PATH, found none`);
  return path;
}

/** Root's Node.js may be in a directory that other users cannot read, so it is copied. */
function installPrograms() {
  const install = (from, to) =>
    isRoot ? fs.cpSync(from, to, { recursive: true, dereference: true }) : fs.symlinkSync(from, to);
  const npmCli = execFileSync('npm', ['exec', '--call', 'echo "$npm_execpath"'], { encoding: 'utf8' }).trim();
  install(process.execPath, join(bin, 'node'));
  install(join(npmCli, '../..'), join(work, 'npm'));
  for (const name of ['npm', 'npx']) fs.symlinkSync(join(work, `npm/bin/${name}-cli.js`), join(bin, name));
  const programs = [...SYSTEM_PROGRAMS, ...(options.programs?.split(',') ?? [])];
  for (const name of programs) fs.symlinkSync(findProgram(name), join(bin, name));
}

/** The variables with which npm reaches the same registry as it does for the caller. */
function registryVariables() {
  const setting = (key) => spawnSync('npm', ['config', 'get', key], { encoding: 'utf8' }).stdout.trim();
  const variables = Object.fromEntries(Object.entries(process.env).filter(([name]) => /_proxy$/i.test(name)));
  variables.npm_config_registry = setting('registry');
  const authorities = [setting('cafile'), process.env.NODE_EXTRA_CA_CERTS ?? ''].find((file) => fs.existsSync(file));
  if (authorities !== undefined) {
    variables.npm_config_cafile = join(work, 'authorities.pem');
    fs.copyFileSync(authorities, variables.npm_config_cafile);
  }
  return variables;
}

/** Fills the temporary directory. @returns the user's environment variables */
function prepare() {
  for (const directory of [home, temporary, bin]) fs.mkdirSync(directory);
  for (const file of sourceFiles()) fs.cpSync(join(ROOT, file), join(sources, file));
  if (options.cache !== undefined) fs.cpSync(options.cache, join(home, '.npm'), { recursive: true });
  fs.writeFileSync(skipped, '');
  installPrograms();
  const env = {
    ...registryVariables(),
    npm_config_prefer_offline: 'true',
    npm_config_update_notifier: 'false',
    PATH: bin,
    HOME: home,
    TMPDIR: temporary,
    // This zone is not a whole number of hours from UTC, and this locale has a decimal comma.
    TZ: 'Asia/Kathmandu',
    LANG: 'de_DE.UTF-8',
    BATONMQ_SKIPPED_FILE: skipped,
  };
  if (isRoot) execFileSync('chown', ['-hR', `${NOBODY}:${NOBODY}`, work]);
  return env;
}

/** Starts the cluster of `npm start`, unless its ports are in use already. @returns a function that stops it */
async function holdDefaultPorts() {
  const cluster = spawn(process.execPath, [join(ROOT, 'packages/batonmq/dist/cli.js'), 'up', '--temporary']);
  const closed = once(cluster, 'close');
  let output = '';
  const ready = new Promise((resolve) => {
    for (const stream of [cluster.stdout, cluster.stderr]) {
      stream.on('data', (text) => {
        output += text;
        if (output.includes('Next: ')) resolve(true);
      });
    }
  });
  const isUp = await Promise.race([ready, closed.then(() => false)]);
  if (!isUp && !output.includes('in use')) throw new Error(`the development cluster did not start:\n${output}`);
  console.log(isUp ? 'A development cluster holds the default ports.' : `Started no development cluster: ${output}`);
  return async () => {
    cluster.kill('SIGINT');
    await closed;
  };
}

try {
  const env = prepare();
  const stopCluster = await holdDefaultPorts();
  const user = isRoot ? { uid: NOBODY, gid: NOBODY } : {};
  console.log(`Running as user ${user.uid ?? process.getuid()} in ${sources}`);
  const child = spawn('sh', ['-c', options.command], { ...user, cwd: sources, env, stdio: 'inherit' });
  const [code] = await once(child, 'exit').finally(stopCluster);
  if (options.skipped !== undefined) fs.appendFileSync(options.skipped, fs.readFileSync(skipped));
  const written = fs.readdirSync(home).filter((name) => !BUILD_CACHES.includes(name));
  if (written.length > 0) {
    console.error(`expected only build caches in the home directory, found ${written.join(', ')}`);
  }
  process.exitCode = code === 0 && written.length === 0 ? 0 : 1;
} finally {
  if (!options.keep) fs.rmSync(work, { recursive: true, force: true, maxRetries: 5 });
}
