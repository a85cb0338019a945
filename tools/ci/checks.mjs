import { listSuites } from './suites.mjs';

const packaging = (name, command) => ({ name, area: 'packaging', command, mayRepeat: true });

/** Its tests of Bun and Deno are skipped unless they are on the PATH. */
export const examples = packaging('examples', 'node --test tools/publishing/packed.test.mjs');

const bunAndDeno = {
  name: 'Bun and Deno',
  area: 'runtimes',
  command: [
    `prefix=$(mktemp -d) && trap 'rm -rf "$prefix"' EXIT`,
    'npm install --prefix "$prefix" --no-save --no-package-lock bun@1.5.0 deno@2.9.11',
    'export PATH="$prefix/node_modules/.bin:$PATH"',
    'bun --version && deno --version',
    `node --test --test-name-pattern 'run on (bun|deno)' tools/publishing/packed.test.mjs`,
  ].join(' && '),
  mayRepeat: true,
};

/** Git's scripts for submodules, which npm always runs, need the other programs. */
const fromGit = packaging(
  'installation from git',
  "node tools/ci/ordinary-user.mjs --programs git,basename,dirname,sed,uname --command 'node tools/publishing/from-git.test.mjs'",
);

const arm64 = {
  name: 'demo on arm64',
  area: 'runtimes',
  command: 'bash .ci/install qemu && bash tools/ci/arm64-demo.sh',
  mayRepeat: true,
};

const workspace = (name, command) => ({ name, area: 'workspace', command });

export const longTests = workspace('long tests', 'npx nx run-many -t test-long');

/** These need a build, and are independent of each other. Longest first. */
export const workspaceChecks = [
  workspace('integration tests', 'npx nx test integration'),
  workspace('lint', 'npm run lint'),
  workspace('types', 'npm run typecheck'),
  workspace('tests of the tools', 'npx nx test tools'),
  workspace('lint rules', 'node tools/lint/check-boundaries.mjs'),
];

/** The steps of `npm run verify`. @returns {import('./runner.mjs').Step[]} */
export const listAllSteps = () => [
  workspace('tests', 'npm test'),
  workspace('demo', 'npm run demo'),
  longTests,
  ...workspaceChecks,
  workspace('all crash points', 'cd e2e/integration && BATONMQ_DEPTH=2 npx jest broker/state/conformance'),
  { name: 'search', area: 'search', command: 'npx nx search simulation', hungMinutes: 300 },
  packaging('release', 'node --test tools/publishing/rehearsal.test.mjs'),
  packaging('installation', 'node tools/publishing/alone.test.mjs'),
  fromGit,
  examples,
  packaging('site', 'npx nx docs-build tools'),
  bunAndDeno,
  arm64,
  ...listSuites(),
];

export const areasOf = (steps) => [...new Set(steps.map(({ area }) => area))].sort();
