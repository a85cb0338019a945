// Generates src/syntax/sql.gen.ts from src/syntax/sql.peggy, so that the parser has no runtime dependency. Usage: npm
// run generate
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import peggy from 'peggy';

const at = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const grammar = readFileSync(at('src/syntax/sql.peggy'), 'utf8');
const parser = peggy.generate(grammar, { output: 'source', format: 'es', grammarSource: 'sql.peggy' });
const text = `// Made from sql.peggy by scripts/generate-parser.mjs (npm run generate). Not for editing.
// @ts-nocheck
${parser.replace(/^(\/\/.*\n|\s*\n)+/, '').trim()}
`;
writeFileSync(at('src/syntax/sql.gen.ts'), text);
