// Publishes the tarballs of release-pack, dependencies first. Arguments go to `npm publish`, such as --dry-run.
// It needs no installed package, so the job that may publish runs no third-party code.
import { spawnSync } from 'node:child_process';
import { OUT, readJson } from './workspace.mjs';

const { version, packages } = readJson(OUT, 'release.json');
const tag = version.includes('-') ? 'next' : 'latest';
const npm = (args, stdio) =>
  spawnSync('npm', args, { cwd: OUT, stdio, encoding: 'utf8', shell: process.platform === 'win32' });

/** Lets a second run continue after one that failed halfway. */
const isPublished = ({ name, integrity }) =>
  npm(['view', `${name}@${version}`, 'dist.integrity', '--prefer-online'], 'pipe').stdout.trim() === integrity;

for (const one of packages) {
  const args = ['publish', `./${one.file}`, `--tag=${tag}`, '--loglevel=warn', ...process.argv.slice(2)];
  if (npm(args, 'inherit').status === 0) continue;
  if (!isPublished(one)) {
    console.error(`${one.name}@${version} was not published, nor were the packages after it`);
    process.exit(1);
  }
  console.log(`${one.name}@${version} is already published with the same contents`);
}
