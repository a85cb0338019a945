import { IMAGE_NODE_VERSION } from '../support/image-node.mjs';
import { listSuites } from './suites.mjs';

/** The packages that use the parts of Node.js that change between its versions: sockets, TLS, HTTP/2 and processes. */
const PORTABILITY_PROJECTS = ['host', 'remoting', 'config', 'client', 'launcher', 'proxy-node'];

/** Shell commands that install npm packages for one step, and put `node_modules/<bin>` on its PATH. */
const installTools = (packages, bin) => [
  `prefix=$(mktemp -d) && trap 'rm -rf "$prefix"' EXIT`,
  `npm install --prefix "$prefix" --no-save --no-package-lock ${packages}`,
  `export PATH="$prefix/node_modules/${bin}:$PATH"`,
];

const packaging = (name, command) => ({ name, area: 'packaging', command, mayRepeat: true });

export const examples = packaging(
  'examples',
  [
    ...installTools('bun@1.5.0 deno@2.9.6', '.bin'),
    'bun --version && deno --version',
    'node --test tools/publishing/packed.test.mjs',
  ].join(' && '),
);

/** Runs the demo and some unit tests on a newer Node.js. Its version is exact, so that a run can be repeated. */
const newerNode = (version) => ({
  name: `Node.js ${Number.parseInt(version)}`,
  area: 'runtimes',
  command: [
    ...installTools(`--ignore-scripts node-linux-${process.arch}@${version}`, `node-linux-${process.arch}/bin`),
    `node --version | grep -Fx v${version}`,
    'node packages/batonmq/dist/cli.js demo --failovers 1',
    ...PORTABILITY_PROJECTS.map((name) => `(cd packages/${name} && npx jest --runInBand)`),
  ].join(' && '),
  mayRepeat: true,
});

export const node24 = newerNode(IMAGE_NODE_VERSION);

const emulated = (emulator) => ({
  name: `demo under ${emulator}`,
  area: 'runtimes',
  command: `bash .ci/install ${emulator} && bash tools/ci/emulated-demo.sh ${emulator}`,
  mayRepeat: true,
});

/** These need a build, and are independent of each other. Longest first. */
export const workspaceChecks = [
  { name: 'long tests', area: 'workspace', command: 'npm run test:long' },
  { name: 'lint', area: 'workspace', command: 'npm run lint' },
  { name: 'integration tests', area: 'workspace', command: 'npm run test:integration' },
  { name: 'types', area: 'workspace', command: 'npm run typecheck' },
];

/** Must run alone: it writes source files that violate the rules. */
export const lintRules = { name: 'lint rules', area: 'workspace', command: 'node tools/lint/check-boundaries.mjs' };

/** The steps of `npm run verify`. @returns {import('./runner.mjs').Step[]} */
export const listAllSteps = () => [
  { name: 'tests', area: 'workspace', command: 'npm test' },
  { name: 'demo', area: 'workspace', command: 'npm run demo' },
  ...workspaceChecks,
  { name: 'search', area: 'search', command: 'npm run search', hungMinutes: 300 },
  packaging('release', 'node --test tools/publishing/rehearsal.test.mjs'),
  packaging('installation', 'node tools/publishing/alone.test.mjs'),
  examples,
  packaging('site', 'npm run docs:build'),
  newerNode('22.24.0'),
  node24,
  newerNode('26.15.1'),
  emulated('wine'),
  emulated('qemu'),
  ...listSuites(),
  lintRules,
];

export const areasOf = (steps) => [...new Set(steps.map(({ area }) => area))].sort();
