import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const WATCHDOG = pathToFileURL(join(__dirname, '../../bin/stall-watchdog.mjs')).href;

it.each(['for (;;);', 'for (;;) await null;'])('ends a process that runs `%s`, and prints the last seed', (loop) => {
  const program = `
    import { startStallWatchdog } from ${JSON.stringify(WATCHDOG)};
    const setReport = startStallWatchdog(100);
    setReport('seed 1');
    setReport('seed 2');
    ${loop}`;
  const args = ['--input-type=module', '--eval', program];
  const { stdout, status, error } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 300_000 });
  expect({ stdout, error }).toEqual({ stdout: 'seed 2\n', error: undefined });
  expect(status).not.toBe(0);
});
