// Tests the lint rules: writes one violation of each kind and fails unless all are reported. They are linted together,
// so they must not form a package cycle, which would produce a different error.
import { spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';

const violations = [
  {
    project: 'raft',
    rule: '@nx/enforce-module-boundaries',
    what: 'an engine imports a service',
    code: `import { NameServer } from '@batonmq/namesrv';\nexport const violation = NameServer;\n`,
  },
  {
    project: 'broker-ha',
    rule: '@nx/enforce-module-boundaries',
    what: 'an engine imports another engine',
    code: `import { MessageStore } from '@batonmq/broker-store';\nexport const violation = MessageStore;\n`,
  },
  {
    project: 'namesrv',
    rule: '@nx/enforce-module-boundaries',
    what: 'a service imports another service',
    code: `import { Broker } from '@batonmq/broker';\nexport const violation = Broker;\n`,
  },
  {
    project: 'console',
    rule: '@nx/enforce-module-boundaries',
    what: 'an app imports another app',
    code: `import { main } from '@batonmq/mqadmin';\nexport const violation = main;\n`,
  },
  {
    project: 'otlp',
    rule: '@nx/enforce-module-boundaries',
    what: 'a library imports an app',
    code: `import { main } from '@batonmq/mqadmin';\nexport const violation = main;\n`,
  },
  {
    project: 'controller',
    rule: 'no-restricted-imports',
    what: 'a node: module outside the host',
    code: `import { readFileSync } from 'node:fs';\nexport const violation = readFileSync;\n`,
  },
  {
    project: 'broker',
    rule: 'no-restricted-properties',
    what: 'the wall clock outside the host',
    code: `export const violation = (): number => Date.now();\n`,
  },
  {
    project: 'client',
    rule: 'no-restricted-globals',
    what: 'a timer outside the host',
    code: `export const violation = (): unknown => setTimeout(() => {}, 1);\n`,
  },
  {
    project: 'remoting',
    rule: 'no-restricted-syntax',
    what: 'a way around through globalThis',
    code: `export const violation = (): unknown => globalThis.queueMicrotask;\n`,
  },
  {
    project: 'broker-pop',
    rule: 'no-restricted-syntax',
    what: 'a truncation listener outside the runtime',
    code: `import type { BrokerCore } from '@batonmq/broker';\nexport const violation = (core: BrokerCore): unknown => core.store.onTruncate(() => {});\n`,
  },
  {
    project: 'broker-pop',
    folder: 'revive/',
    rule: 'no-restricted-properties',
    what: 'a leader reads a clock by itself',
    code: `import type { Host } from '@batonmq/host';\nexport const violation = (host: Host): number => host.clock.wallMs();\n`,
  },
  {
    project: 'broker-lite-topics',
    rule: 'no-restricted-syntax',
    what: 'a retention hold outside the runtime',
    code: `import type { BrokerCore } from '@batonmq/broker';\nexport const violation = (core: BrokerCore): unknown => core.store.retention.hold({ name: '', offset: () => 0 });\n`,
  },
  {
    project: 'broker',
    folder: 'capabilities/timer/',
    rule: 'no-restricted-imports',
    what: 'a capability imports another one',
    code: `import { delayHook } from '../delay/delay-hook';\nexport const violation = delayHook;\n`,
  },
  {
    project: 'broker',
    folder: 'core/',
    rule: 'no-restricted-imports',
    what: 'the core of the broker imports a capability',
    code: `import { timers } from '../capabilities/timer/timers';\nexport const violation = timers;\n`,
  },
  {
    project: 'console',
    folder: '../ui/',
    rule: '@typescript-eslint/no-restricted-imports',
    what: "the console's UI imports server code",
    code: `import { queries } from '../src/api/index';\nexport const violation = queries;\n`,
  },
  {
    project: 'console',
    folder: '../ui/',
    rule: 'no-restricted-syntax',
    what: "the console's UI renders data as HTML",
    code: `export const violation = (text: string): string => (document.body.innerHTML = text);\n`,
  },
  {
    project: 'raft',
    rule: '@typescript-eslint/no-floating-promises',
    what: 'a promise that nothing awaits',
    code: `export function violation(work: () => Promise<void>): void {\n  work();\n}\n`,
  },
  {
    project: 'raft',
    rule: '@typescript-eslint/no-misused-promises',
    what: 'an async function where its result is dropped',
    code: `export const violation = (work: () => Promise<void>): void => [1].forEach(work);\n`,
  },
  {
    project: 'raft',
    rule: '@typescript-eslint/switch-exhaustiveness-check',
    what: 'a switch that misses a case',
    code: `export function violation(kind: 'a' | 'b'): void {\n  switch (kind) {\n    case 'a':\n  }\n}\n`,
  },
].map((violation, index) => ({
  ...violation,
  file: posix.join('packages', violation.project, 'src', violation.folder ?? '', `lint-violation-${index}.ts`),
}));

let said = '';
try {
  for (const { file, code } of violations) writeFileSync(file, code);
  const args = ['tools/lint/lint.mjs', ...violations.map(({ file }) => file)];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  said = stdout + stderr;
} finally {
  for (const { file } of violations) rmSync(file, { force: true });
}

/** ESLint's output for one file: from its name to the next empty line. */
const about = (file) => said.split(file)[1]?.split(/\n\s*\n/)[0] ?? '';
const missed = violations.filter(({ file, rule }) => !about(file).includes(rule));
for (const violation of violations) {
  console.log(`${missed.includes(violation) ? 'MISSED' : 'caught'}: ${violation.what} (${violation.rule})`);
}
if (missed.length > 0) console.log(said.slice(-6000));
process.exit(missed.length === 0 ? 0 : 1);
