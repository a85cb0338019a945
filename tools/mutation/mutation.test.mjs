import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reportText } from './report.mjs';
import { withRemovableStatements } from './sandbox.mjs';

test('awaits and assignments get a block of their own, and declarations keep their scope', () => {
  assert.equal(
    withRemovableStatements('async function f() { const a = "→"; await sync(); end = a; }'),
    'async function f() { const a = "→"; {await sync();} {end = a;} }',
  );
});

test('a mutant without coverage is a survivor, and one that was not tried is not caught', () => {
  const location = { start: { line: 1, column: 5 }, end: { line: 1, column: 10 } };
  const statuses = ['Killed', 'NoCoverage', 'RuntimeError', 'Ignored'];
  const mutants = statuses.map((status) => ({ status, location, replacement: 'true' }));
  assert.equal(
    reportText({ files: { 'a.ts': { source: 'if (a < b) stop();', mutants } } }),
    'a.ts\n  1: a < b → true (0 of 0 tests)\n2 mutants tried, 1 caught; 1 not tried\n',
  );
});
