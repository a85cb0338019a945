// Runs tools/**/*.test.mjs. Node.js 20 does not expand glob patterns, and neither does cmd.exe.
// The tests in publishing/ install packages, and run with `npm run test:install`, `test:packages` and `test:release`.
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const files = readdirSync('tools', { recursive: true, encoding: 'utf8' }).filter(
  (file) => file.endsWith('.test.mjs') && !file.startsWith('publishing'),
);
const args = ['--test', '--test-reporter=spec', ...files.map((file) => join('tools', file))];
process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
