import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { E2E_ROOT } from '../../harness/paths';
import { TestProcess } from '../../harness/test-process';

const PACKAGES = join(E2E_ROOT, '../packages');
const programs = new Map(
  readdirSync(PACKAGES, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name: folder }) => {
      const { bin = {} } = JSON.parse(readFileSync(join(PACKAGES, folder, 'package.json'), 'utf8')) as {
        bin?: Record<string, string>;
      };
      return Object.entries(bin).map(([name, path]) => [name, join(PACKAGES, folder, path)] as const);
    }),
);

it.each([...[...programs.keys()].map((name) => `${name} --help`), 'mqnamesrv -p', 'mqadmin help'])(
  '%s exits cleanly when its output pipe is closed',
  async (command) => {
    const [name = '', ...args] = command.split(' ');
    const program = new TestProcess([process.execPath, programs.get(name)!, ...args]);
    // Close the pipe before the first write.
    program.child.stdout?.destroy();
    expect([await program.closed, program.stderr]).toEqual([0, '']);
  },
);
