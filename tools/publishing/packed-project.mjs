// An empty project with the packed tarballs installed, as a user would have it.
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** Only catches hangs. */
const TIMEOUT_MS = 300_000;

export async function packedProject() {
  const directory = mkdtempSync(join(tmpdir(), 'batonmq-packed-'));
  /** Rejects unless the exit code is 0. The promise has a `child` property. */
  const run = (command, args, cwd = directory) =>
    promisify(execFile)(command, args, { cwd, timeout: TIMEOUT_MS, killSignal: 'SIGKILL', maxBuffer: 1 << 26 });
  const write = (file, text) => {
    mkdirSync(join(directory, file, '..'), { recursive: true });
    writeFileSync(join(directory, file), text);
    return file;
  };
  write('package.json', '{ "private": true }');
  await run('npm', ['pack', '--silent', '-w', 'packages', '--pack-destination', directory], ROOT);
  const tarballs = readdirSync(directory).flatMap((name) => (name.endsWith('.tgz') ? [`./${name}`] : []));
  await run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', ...tarballs, 'zod@4', '@types/node@26']);
  return { directory, run, write, node: (...args) => run(process.execPath, args) };
}
