import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { DemoResult } from 'batonmq/internals';
import { withTemporaryDirectory } from '../harness/paths';
import { runCommand } from '../harness/run-command';

const CLI = join(dirname(require.resolve('batonmq/package.json')), 'dist', 'cli.js');

it('real processes: the master is killed under traffic, a successor serves, nothing acknowledged is lost', () =>
  withTemporaryDirectory('failover', async (directory) => {
    const env = { ...process.env, TMPDIR: directory };
    const demo = await runCommand(process.execPath, [CLI, 'demo', '--failovers', '1', '--json'], {
      env,
      limitMs: 600_000,
    });
    expect({ code: demo.code, said: demo.code === 0 ? '' : demo.stderr.slice(-3000) }).toEqual({ code: 0, said: '' });
    const result = JSON.parse(demo.stdout) as DemoResult;
    expect(result).toMatchObject({ lost: 0 });
    expect(result.failovers.map(({ epoch }) => epoch)).toEqual([2]);
    expect(result.acknowledged).toBeGreaterThan(100);
    expect(readdirSync(directory)).toEqual([]);
  }));
