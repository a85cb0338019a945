import { readFileSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

const SOURCE = join(__dirname, '../src');

/** The files that each source file imports, by their paths below `src`. */
function readImports(): Map<string, string[]> {
  const files = readdirSync(SOURCE, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  const importsOf = (file: string): string[] =>
    [...readFileSync(join(SOURCE, file), 'utf8').matchAll(/from '(\.[^']*)'/g)].map(([, path]) =>
      join(dirname(file), `${path}.ts`),
    );
  return new Map(files.map((file) => [file, importsOf(file)]));
}

function findCycle(imports: ReadonlyMap<string, readonly string[]>): string[] | undefined {
  const visited = new Set<string>();
  const search = (files: Iterable<string>, path: readonly string[]): string[] | undefined => {
    for (const file of files) {
      if (path.includes(file)) return [...path.slice(path.indexOf(file)), file];
      if (visited.has(file)) continue;
      visited.add(file);
      const cycle = search(imports.get(file) ?? [], [...path, file]);
      if (cycle !== undefined) return cycle;
    }
    return undefined;
  };
  return search(imports.keys(), []);
}

// Knip ignores imports of types. A component that `BrokerCore` creates must name the types of its dependencies itself.
it('the source has no import cycle, not even through types', () => {
  expect(findCycle(readImports())).toBeUndefined();
});

it('a component of the core that imports the core is a cycle', () => {
  const core = join('core', 'core.ts');
  const role = join('core', 'role', 'role.ts');
  expect(findCycle(readImports().set(role, [core]))).toEqual(expect.arrayContaining([core, role]));
});
