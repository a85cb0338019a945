// Generates sql.gen.ts from sql.peggy, so that the parser has no runtime dependency. Usage: npm run generate
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import peggy from 'peggy';

const at = (name) => fileURLToPath(new URL(`../src/capabilities/sql/syntax/${name}`, import.meta.url));
const grammar = readFileSync(at('sql.peggy'), 'utf8');
const parser = peggy.generate(grammar, { output: 'source', format: 'es', grammarSource: 'sql.peggy' });
const text = `// Made from sql.peggy by scripts/generate-sql-parser.mjs (npm run generate). Not for editing.
// @ts-nocheck
${parser.replace(/^(\/\/.*\n|\s*\n)+/, '').trim()}
`;
writeFileSync(at('sql.gen.ts'), text);
