import { IMAGE_NODE_VERSION } from '../support/image-node.mjs';
import { OLDEST_NODE_VERSION } from './node-versions.mjs';
import { listSuites } from './suites.mjs';

/** The packages that use the parts of Node.js that change between its versions: sockets, TLS, HTTP/2 and processes. */
const PORTABILITY_PROJECTS = ['host', 'remoting', 'config', 'client', 'launcher', 'proxy-node'];

const packaging = (name, command) => ({ name, area: 'packaging', command, mayRepeat: true });

export const examples = packaging(
  'examples',
  [
    `prefix=$(mktemp -d) && trap 'rm -rf "$prefix"' EXIT`,
    'npm install --prefix "$prefix" --no-save --no-package-lock bun@1.5.0 deno@2.9.6',
    'export PATH="$prefix/node_modules/.bin:$PATH"',
    'bun --version && deno --version',
    'node --test tools/publishing/packed.test.mjs',
  ].join(' && '),
);

/** Git's scripts for submodules, which npm always runs, need the other programs. */
const fromGit = (node) => ({
  ...packaging(
    `installation from git on Node.js ${Number.parseInt(node)}`,
    "node tools/ci/ordinary-user.mjs --programs git,basename,dirname,sed,uname --command 'node tools/publishing/from-git.test.mjs'",
  ),
  node,
});

/** Runs the demo and the given test commands on one version of Node.js. */
const portability = (node, tests) => ({
  name: `Node.js ${Number.parseInt(node)}`,
  area: 'runtimes',
  node,
  command: [
    `node --version | grep -Fx v${node}`,
    'node packages/batonmq/dist/cli.js demo --failovers 1',
    ...tests,
  ].join(' && '),
  mayRepeat: true,
});

const allPortabilitySpecs = PORTABILITY_PROJECTS.map((name) => `(cd packages/${name} && npx jest --runInBand)`);

/** Has only the short specs, because CI runs the long and the integration tests on this version anyway. */
export const imageNode = portability(IMAGE_NODE_VERSION, [
  `npx jest --config tools/jest/short.config.cjs ${PORTABILITY_PROJECTS.map((name) => `packages/${name}/`).join(' ')}`,
]);

const onOldestNode = (step) => ({
  ...step,
  name: `${step.name} on Node.js ${Number.parseInt(OLDEST_NODE_VERSION)}`,
  area: 'runtimes',
  node: OLDEST_NODE_VERSION,
});

const emulated = (emulator) => ({
  name: `demo under ${emulator}`,
  area: 'runtimes',
  command: `bash .ci/install ${emulator} && bash tools/ci/emulated-demo.sh ${emulator}`,
  mayRepeat: true,
});

const workspace = (name, command) => ({ name, area: 'workspace', command });

export const longTests = workspace('long tests', 'npx nx run-many -t test-long');

/** These need a build, and are independent of each other. Longest first. */
export const workspaceChecks = [
  workspace('integration tests', 'npx nx test integration'),
  workspace('lint', 'npm run lint'),
  workspace('types', 'npm run typecheck'),
  workspace('tests of the tools', 'npx nx test tools'),
  workspace('lint rules', 'node tools/lint/check-boundaries.mjs'),
  workspace('same replay', 'node tools/ci/same-replay.mjs'),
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
  fromGit(OLDEST_NODE_VERSION),
  fromGit(IMAGE_NODE_VERSION),
  examples,
  packaging('site', 'npx nx docs-build tools'),
  onOldestNode({ name: 'simulation', command: 'cd e2e/simulation && npx jest' }),
  onOldestNode({ name: 'integration tests', command: 'npm test --workspace @batonmq/integration' }),
  onOldestNode(listSuites().find(({ name }) => name === 'deployment/controller-mode')),
  portability(OLDEST_NODE_VERSION, allPortabilitySpecs),
  portability('22.24.0', allPortabilitySpecs),
  portability('24.24.0', allPortabilitySpecs),
  imageNode,
  emulated('wine'),
  emulated('qemu'),
  ...listSuites(),
];

export const areasOf = (steps) => [...new Set(steps.map(({ area }) => area))].sort();
