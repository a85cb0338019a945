// `npm run fix`: formats the sources, applies the fixes of lint, and rewrites every generated table and page.
// It leaves alone what records behaviour: expected outputs, cost baselines and the fixtures of the stored formats.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { optionsOf } from '../support/options.mjs';

optionsOf(import.meta.url, {});

const ROOT = join(import.meta.dirname, '../..');

/** The arguments for Node.js that run one spec of a project. A spec that checks a page can also write it. */
const spec = (project, path) => [
  'node_modules/jest/bin/jest.js',
  `--config=${project}/jest.config.cjs`,
  '--runTestsByPath',
  `${project}/${path}`,
];

/** Runs Node.js, and shows the output only of a failure. @returns whether it succeeded */
function run(name, args) {
  const env = { ...process.env, REWRITE: '1' };
  const options = { cwd: ROOT, env, maxBuffer: Infinity };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  if (status === 0) {
    console.log(`ok: ${name}`);
    return true;
  }
  console.log(`FAILED: ${name}\n${stdout}${stderr}`);
  process.exitCode = 1;
  return false;
}

run('formatting and lint fixes', ['tools/lint/lint.mjs', '--fix']);
run('tests of the guarantees', ['tools/docs/promises.mjs']);
run('tables of keys', spec('packages/config', 'test/generated-pages.spec.ts'));
run('permissions of requests', spec('packages/auth', 'test/every-request.spec.ts'));

if (run('build', ['tools/build/tsc.mjs', 'build'])) {
  run('api.txt', ['tools/lint/api-report.mjs', '--write']);
  run('permissions by service', spec('e2e', 'suites/security/request-permissions.e2e.ts'));
} else {
  console.log('api.txt and the permissions by service were not rewritten, because they need a build');
}
