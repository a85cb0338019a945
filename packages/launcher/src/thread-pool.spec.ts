import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';

/** Opening a FIFO that has no writer occupies a thread, as a slow sync does. */
const SCRIPT = `
  const fs = require('node:fs');
  require('@batonmq/launcher').launch({ name: 'test', description: '' }, ['node', 'test', '--help']);
  for (let i = 0; i < 24; i++) fs.open(process.argv[1], 'r', () => {});
  fs.stat('.', () => fs.openSync(process.argv[1], 'w'));
`;

const hasFifos = process.platform !== 'win32' && spawnSync('mkfifo').error === undefined;

(hasFifos ? it : it.skip)('a program still does I/O while 24 calls wait for the disk (needs mkfifo)', () => {
  const directory = mkdtempSync(`${tmpdir()}/thread-pool-`);
  try {
    execFileSync('mkfifo', [`${directory}/fifo`]);
    const options = { cwd: __dirname, env: {}, timeout: 30_000, encoding: 'utf8' } as const;
    const { status, stderr } = spawnSync(process.execPath, ['-e', SCRIPT, `${directory}/fifo`], options);
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  } finally {
    rmSync(directory, { recursive: true });
  }
});
