import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const PAGE = new URL('../../docs/internals/architecture.md', import.meta.url);

test('each class or function that the page on the architecture links to is declared in that file', () => {
  const links = [...readFileSync(PAGE, 'utf8').matchAll(/\[`(\w+)(?:\.(\w+))?`\]\(([^)]+\.ts)\)/g)];
  assert.ok(links.length >= 16, `found only ${links.length} links`);

  const missing = links.filter(([, name, member, path]) => {
    const source = readFileSync(new URL(path, PAGE), 'utf8');
    const hasName = new RegExp(`^export (class|function) ${name}\\b`, 'm').test(source);
    const hasMember = new RegExp(`^  (private |async |readonly )*${member}(\\(| = )`, 'm').test(source);
    return !hasName || (member !== undefined && !hasMember);
  });

  assert.deepEqual(
    missing.map(([link]) => link),
    [],
  );
});
