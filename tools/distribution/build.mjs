// Builds the distribution from the compiled workspace, without network access:
//   node tools/distribution/build.mjs [--out <directory>] [--skip-packages]
import { execSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { create } from 'tar';
import { copyPackages } from './runtime-packages.mjs';

const ROOT = resolve(import.meta.dirname, '../..');
const PROGRAMS = [
  'mqnamesrv',
  'mqcontroller',
  'mqbroker',
  'mqbrokercontainer',
  'mqproxy',
  'mqadmin',
  'console',
  'launcher',
  'broker-store',
];
const NOT_AT_RUNTIME = /\.(tsbuildinfo|map|d\.[cm]?ts)$/;

const { values: options } = parseArgs({
  options: { out: { type: 'string', default: join(ROOT, 'dist') }, 'skip-packages': { type: 'boolean' } },
});
const out = resolve(options.out);
const home = join(out, 'batonmq');
const manifestOf = (directory) => JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));

function writeScripts({ name, bin }) {
  const template = (file) => readFileSync(join(import.meta.dirname, 'templates', file), 'utf8');
  for (const [program, path] of Object.entries(bin)) {
    const entry = posix.join('lib/node_modules', name, path);
    writeFileSync(join(home, 'bin', program), template('launch.sh').replace('@ENTRY@', entry), { mode: 0o755 });
    const batch = template('launch.cmd').replace('@ENTRY@', entry.replaceAll('/', '\\'));
    writeFileSync(join(home, 'bin', `${program}.cmd`), batch.replace(/\r?\n/g, '\r\n'));
  }
}

// Only generated paths are replaced or archived: servers may have been run from this directory and stored data in it.
const COPIED = {
  conf: 'deploy/conf',
  systemd: 'deploy/systemd',
  // Errors and findings cite these pages by this path.
  docs: 'docs',
  LICENSE: 'LICENSE',
  'README.md': 'docs/deployment/distribution.md',
};
const contents = ['bin', 'lib', ...Object.keys(COPIED)];
for (const name of contents) rmSync(join(home, name), { recursive: true, force: true });
mkdirSync(join(home, 'bin'), { recursive: true });
const programs = PROGRAMS.map((name) => join(ROOT, 'node_modules/@batonmq', name));
copyPackages(
  PROGRAMS.map((name) => `@batonmq/${name}`),
  join(home, 'lib'),
  NOT_AT_RUNTIME,
);
for (const directory of programs) writeScripts(manifestOf(directory));
for (const [name, source] of Object.entries(COPIED)) cpSync(join(ROOT, source), join(home, name), { recursive: true });

// The version in the directory's name keeps an upgrade from overwriting a running installation.
const prefix = `batonmq-${manifestOf(programs[0]).version}`;
const tarball = join(out, `${prefix}.tar.gz`);
await create(
  {
    file: tarball,
    cwd: home,
    prefix,
    gzip: true,
    portable: true,
    filter: (path) => path === '.' || contents.includes(path.split('/')[1]),
    // Windows has no executable bit to copy.
    onWriteEntry: (entry) => {
      if (entry.path.startsWith('./bin/')) entry.mode |= 0o755;
    },
  },
  // Without an entry for the directory itself, a strict umask of root would close it to the services' user.
  ['.'],
);
console.log(`${home}\n${tarball}`);

if (!options['skip-packages']) {
  const packages = join(out, 'npm');
  rmSync(packages, { recursive: true, force: true });
  mkdirSync(packages);
  execSync(`npm pack --loglevel error --workspace packages --pack-destination "${packages}"`, { cwd: ROOT });
  console.log(packages);
}
