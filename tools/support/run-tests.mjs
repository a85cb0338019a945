// Runs tools/**/*.test.mjs. Node.js 20 does not expand glob patterns, and neither does cmd.exe.
// The tests in publishing/ install packages, and have targets of their own (tools/project.json).
import { spawnSync } from 'node:child_process';
import { sourceFiles } from './source-files.mjs';

const files = sourceFiles().filter((file) => /^tools\/(?!publishing\/).*\.test\.mjs$/.test(file));
const args = ['--test', '--test-reporter=spec', ...files];
process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
