import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';

const TOOL = fileURLToPath(new URL('api-report.mjs', import.meta.url));
const PUBLIC = `interface Receipt { id: string }
/** Sends. */
export declare function send(signal: AbortSignal): Receipt;
interface Core { size: number }
/** @internal */
export declare const core: Core;
export * as Codes from './codes';`;

it('fails for a changed public API, but not for changed comments or internals', (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'api-report-'));
  t.after(() => rmSync(cwd, { recursive: true, force: true }));
  const changes = {
    comment: ['index', PUBLIC.replace('/** Sends. */', '')],
    internals: ['internals', 'export declare const more: number;'],
    marked: ['index', PUBLIC.replace('size: number', 'size: string')],
    added: ['index', `${PUBLIC}\nexport declare const more: number;`],
    namespace: ['codes', 'export declare const OK: 1;'],
    reachable: ['index', PUBLIC.replace('id: string', 'id: number')],
  };
  const names = Object.keys(changes);
  const run = (...flags) => spawnSync(process.execPath, [TOOL, ...flags, ...names], { cwd, encoding: 'utf8' });
  for (const name of names) {
    const exports = { '.': { types: './index.d.ts' }, './internals': { types: './internals.d.ts' } };
    mkdirSync(join(cwd, name));
    writeFileSync(join(cwd, name, 'package.json'), JSON.stringify({ name, version: '1.0.0', exports }));
    writeFileSync(join(cwd, name, 'index.d.ts'), PUBLIC);
    writeFileSync(join(cwd, name, 'codes.d.ts'), 'export declare const OK: 0;');
    writeFileSync(join(cwd, name, 'internals.d.ts'), 'export {};');
  }
  assert.equal(run('--write').status, 0);

  for (const [name, [entry, text]] of Object.entries(changes)) writeFileSync(join(cwd, name, `${entry}.d.ts`), text);
  const { status, stderr } = run();
  assert.deepEqual(
    [status, stderr.match(/^\w+(?=.api\.txt .* npm run api$)/gm)],
    [1, ['added', 'namespace', 'reachable']],
  );
});

it('fails if a stable export is missing, or needs a type that users cannot import', (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'api-report-'));
  t.after(() => rmSync(cwd, { recursive: true, force: true }));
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
      internals: 'export {};',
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
  const scope = join(cwd, 'node_modules/@batonmq');
  mkdirSync(scope, { recursive: true });
  for (const [name, files] of Object.entries(packages)) {
    const exports = { '.': { types: './index.d.ts' }, './internals': { types: './internals.d.ts' } };
    const manifest = { name: `@batonmq/${name}`, version: '1.0.0', exports };
    mkdirSync(join(cwd, name));
    symlinkSync(join(cwd, name), join(scope, name), 'junction');
    writeFileSync(join(cwd, name, 'package.json'), JSON.stringify(manifest));
    for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, name, `${file}.d.ts`), text);
  }

  const { status, stderr } = spawnSync(process.execPath, [TOOL, '--write', ...Object.keys(packages)], {
    cwd,
    encoding: 'utf8',
  });
  assert.deepEqual(
    [status, stderr.match(/\w+ of \w+/g)?.sort()],
    [1, ['Direct of wire', 'Keys of auth', 'Nested of wire', 'Session of client']],
  );
  assert.match(stderr, /nameServerAccess is promised/);
});
