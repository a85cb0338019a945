import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseSync, Visitor } from 'oxc-parser';

/** Creates the directory in which Stryker works: a copy of one package, with links to what its specs may read. */
export function createSandbox(sandbox, name) {
  rmSync(sandbox, { recursive: true, force: true });
  mkdirSync(join(sandbox, 'packages'), { recursive: true });
  const others = readdirSync('packages').filter((other) => other !== name);
  for (const path of ['docs', ...others.map((other) => `packages/${other}`)]) {
    symlinkSync(resolve(path), join(sandbox, path));
  }

  const copy = join(sandbox, 'packages', name);
  cpSync(`packages/${name}`, copy, { recursive: true, filter: (path) => basename(path) !== 'out-tsc' });
  for (const file of readdirSync(join(copy, 'src'), { recursive: true, encoding: 'utf8' })) {
    if (!file.endsWith('.ts') || file.endsWith('.spec.ts')) continue;
    const path = join(copy, 'src', file);
    writeFileSync(path, withRemovableStatements(readFileSync(path, 'utf8')));
  }
}

/**
 * Puts `await file.sync();` and `this.offset = end;` into braces. Stryker empties blocks, but it does not remove such
 * statements, although forgetting one is the typical bug of a shell. Line numbers do not change.
 */
export function withRemovableStatements(source) {
  const braces = [];
  const visitor = new Visitor({
    BlockStatement({ body }) {
      if (body.length < 2) return;
      for (const { start, end } of body.filter(isAwaitOrAssignment)) braces.push([start, '{'], [end, '}']);
    },
  });
  visitor.visit(parseSync('source.ts', source).program);

  braces.sort(([a], [b]) => b - a);
  return braces.reduce((text, [at, brace]) => text.slice(0, at) + brace + text.slice(at), source);
}

function isAwaitOrAssignment(statement) {
  return ['AwaitExpression', 'AssignmentExpression'].includes(statement.expression?.type);
}
