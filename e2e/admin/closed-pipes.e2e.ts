import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { E2E_ROOT } from '../harness/paths';

const PACKAGES = join(E2E_ROOT, '../packages');
const programs = new Map(
  readdirSync(PACKAGES).flatMap((folder) => {
    const { bin = {} } = JSON.parse(readFileSync(join(PACKAGES, folder, 'package.json'), 'utf8')) as {
      bin?: Record<string, string>;
    };
    return Object.entries(bin).map(([name, path]) => [name, join(PACKAGES, folder, path)] as const);
  }),
);

it.each([...[...programs.keys()].map((name) => `${name} --help`), 'mqnamesrv -p'])(
  '%s exits cleanly when its output pipe is closed',
  async (command) => {
    const [name = '', ...args] = command.split(' ');
    const child = spawn(process.execPath, [programs.get(name)!, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
    // Close the pipe before the first write.
    child.stdout.destroy();
    let error = '';
    child.stderr.on('data', (bytes: Buffer) => (error += String(bytes)));
    const [code] = (await once(child, 'close')) as [number];
    expect([code, error]).toEqual([0, '']);
  },
);
