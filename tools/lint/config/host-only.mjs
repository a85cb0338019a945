// Bans direct access to time, randomness and I/O in code that runs in the simulator: docs/decisions/0001-host.md.
import { builtinModules } from 'node:module';
import { missingProperties } from './general.mjs';

const message = 'Only host and the apps may use Node.js built-ins; use the Host.';

/** Bans the built-in modules, with and without their prefix. @param patterns further imports to ban */
export const hostOnlyImports = (...patterns) => ({
  'no-restricted-imports': [
    'error',
    { paths: builtinModules.map((name) => ({ name, message })), patterns: [{ regex: '^node:', message }, ...patterns] },
  ],
});

export const hostOnlyProperties = [
  ...missingProperties,
  { object: 'Date', property: 'now', message: 'Use host.clock.' },
  { object: 'Temporal', property: 'Now', message: 'Use host.clock.' },
  { object: 'Math', property: 'random', message: 'Use host.random.' },
  { object: 'AbortSignal', property: 'timeout', message: 'A hidden timer: use host.timers.' },
];

export const hostOnlyRules = {
  ...hostOnlyImports(),
  'no-restricted-globals': [
    'error',
    'setTimeout',
    'setInterval',
    'setImmediate',
    'clearTimeout',
    'clearInterval',
    'clearImmediate',
    // Jest's fake timers replace it. A resolved promise does the same.
    'queueMicrotask',
    'performance',
    'fetch',
    'process',
    'crypto',
  ],
  'no-restricted-properties': ['error', ...hostOnlyProperties],
  'batonmq/no-host-bypass': 'error',
};
