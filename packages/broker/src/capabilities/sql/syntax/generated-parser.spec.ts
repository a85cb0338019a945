import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const read = (name: string): string => readFileSync(join(__dirname, name), 'utf8');

it('the generated parser is up to date with the grammar', async () => {
  const { generate } = await import('peggy');
  const made = generate(read('sql.peggy'), { output: 'source', format: 'es', grammarSource: 'sql.peggy' }) as string;
  expect(read('sql.gen.ts')).toContain(made.slice(made.indexOf('class peg$SyntaxError')).trim());
});
