import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';

const TOOL = fileURLToPath(new URL('api-report.mjs', import.meta.url));
const PUBLIC = `type Receipt = { id: string };
/** Sends. */
export declare function send(signal: AbortSignal): Receipt;
interface Core { size: number }
/** @internal */
export declare const core: Core;
export * as Codes from './codes';`;

/** Writes packages with these declaration files, and returns a function that runs the tool on them. */
function workspaceOf(t, packages) {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'api-report-')));
  t.after(() => rmSync(cwd, { recursive: true, force: true }));
  const write = (name, file, text) => writeFileSync(join(cwd, name, `${file}.d.ts`), text);
  const scope = join(cwd, 'node_modules/@batonmq');
  mkdirSync(scope, { recursive: true });

  for (const [name, files] of Object.entries(packages)) {
    const exports = { '.': { types: './index.d.ts' }, './internals': { types: './internals.d.ts' } };
    const manifest = { name: `@batonmq/${name}`, version: '1.0.0', exports };
    mkdirSync(join(cwd, name));
    symlinkSync(join(cwd, name), join(scope, name), 'junction');
    writeFileSync(join(cwd, name, 'package.json'), JSON.stringify(manifest));
    for (const [file, text] of Object.entries({ internals: 'export {};', ...files })) write(name, file, text);
  }

  const run = (...flags) =>
    spawnSync(process.execPath, [TOOL, ...flags, ...Object.keys(packages)], { cwd, encoding: 'utf8' });
  return { cwd, write, run };
}

const outdatedIn = (stderr) => stderr.match(/^[\w-]+(?=.api\.txt .* npm run fix$)/gm);

it('fails for a changed stable API, but not for changed comments or internals', (t) => {
  // Each package gets one change. All exports of these packages are stable.
  const harmless = {
    raft: ['index', PUBLIC.replace('/** Sends. */', '')],
    controller: ['internals', 'export declare const more: number;'],
    namesrv: ['index', PUBLIC.replace('size: number', 'size: string')],
  };
  const breaking = {
    remoting: ['index', `${PUBLIC}\nexport declare const more: number;`],
    client: ['codes', 'export declare const OK: 1;'],
    host: ['index', PUBLIC.replace('id: string', 'id: number')],
  };
  const changes = Object.entries({ ...harmless, ...breaking });
  const files = { index: PUBLIC, codes: 'export declare const OK: 0;' };
  const { write, run } = workspaceOf(t, Object.fromEntries(changes.map(([name]) => [name, files])));
  assert.equal(run('--write').status, 0);

  for (const [name, [file, text]] of changes) write(name, file, text);

  const { status, stderr } = run();
  assert.deepEqual([status, outdatedIn(stderr)], [1, Object.keys(breaking)]);
});

it('records only the stable exports, and the types of any package that they name', (t) => {
  const { cwd, run } = workspaceOf(t, {
    wire: { index: 'export interface Named { a: 1 }\nexport interface Unnamed { b: 1 }' },
    metrics: {
      index: `import type { Named, Unnamed } from '@batonmq/wire';
        export declare function prometheusText(named: Named): string;
        export declare function notPromised(unnamed: Unnamed): string;`,
    },
    unstable: { index: 'export declare const anything: number;' },
  });
  const fileOf = (name) => join(cwd, name, 'api.txt');
  const exportsOf = (name) => readFileSync(fileOf(name), 'utf8').match(/(?<=^export \w+ )\w+/gm);
  writeFileSync(fileOf('unstable'), 'left over');
  assert.deepEqual(outdatedIn(run().stderr), ['wire', 'metrics', 'unstable']);

  assert.equal(run('--write').status, 0);

  assert.deepEqual([exportsOf('metrics'), exportsOf('wire')], [['prometheusText'], ['Named']]);
  assert.equal(existsSync(fileOf('unstable')), false);
  assert.equal(run().status, 0);
});

it('fails if a stable export is missing, or needs a type that users cannot import', (t) => {
  const packages = {
    wire: {
      shapes: 'export interface Direct { a: 1 }\nexport interface Nested { b: 1 }\nexport interface Unused { c: 1 }',
      internals: "export type { Direct, Nested, Unused } from './shapes';",
      index: `import type { Nested, Unused } from './shapes';
        export interface Reply { nested: Nested }
        export interface Other { unused: Unused }`,
    },
    auth: {
      shapes: 'export interface Keys { f: 1 }\nexport interface Policy { g: 1 }',
      index: `import type { Keys, Policy } from './shapes';
        export declare function controllerAccess(keys: Keys): void;
        export declare function notPromised(policy: Policy): void;`,
    },
    client: {
      shapes: 'export interface Session { d: 1 }\nexport interface Shared { e: 1 }',
      internals: "export type { Session, Shared } from './shapes';",
      index: `import type { Reply } from '@batonmq/wire';
        import type { Direct } from '@batonmq/wire/internals';
        import type { Session, Shared } from './shapes';
        export type { Shared };
        export declare function send(session: Session, direct: Direct, shared: Shared): Reply;`,
    },
  };

  const { status, stderr } = workspaceOf(t, packages).run('--write');

  assert.deepEqual(
    [status, stderr.match(/\w+ of \w+/g)?.sort()],
    [1, ['Direct of wire', 'Keys of auth', 'Nested of wire', 'Session of client']],
  );
  assert.match(stderr, /nameServerAccess is promised/);
});
