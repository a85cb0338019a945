import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Starts `mqnamesrv` or `mqcontroller` in `directory`. It exits with this process.
 * @returns the child, once it is ready
 */
export async function startServer(program, directory, keys) {
  mkdirSync(directory, { recursive: true });
  const file = join(directory, 'conf');
  const lines = Object.entries({ bindAddress: '127.0.0.1', ...keys }).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(file, lines.join(''));
  const env = { ...process.env, HOME: directory, BATONMQ_LOG_LEVEL: 'error' };
  const cli = new URL(`../../../packages/${program}/dist/cli.js`, import.meta.url);
  const child = fork(cli, ['-c', file], { env, stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  const [event] = await Promise.race([once(child, 'message'), once(child, 'exit')]);
  if (event !== 'ready') throw new Error(`${program} exited with ${event}`);
  return child;
}

export async function stopServers(children) {
  await Promise.all(children.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
}
