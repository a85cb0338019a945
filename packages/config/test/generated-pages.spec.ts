/** Compares the generated parts of two pages with the schemas. `npm run fix` sets REWRITE=1, which rewrites them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as config from '../src';
import { configTable } from '../src/config-table';
import { notConfigurable, unsupported } from '../src/keys/no-effect';

const SCHEMAS = [
  'namesrvConfig',
  'controllerConfig',
  'brokerConfig',
  'remotingServerConfig',
  'remotingClientConfig',
  'networkConfig',
  'accessConfig',
  'monitoringConfig',
] as const;

/** @param generated the part of the page that follows from the schemas */
function checkPage(page: string, generated: RegExp, current: string): void {
  const path = join(__dirname, '..', page);
  const written = readFileSync(path, 'utf8');
  expect(written).toMatch(generated);
  const expected = written.replace(generated, () => current);
  if (process.env['REWRITE'] === '1') writeFileSync(path, expected);
  else expect(written).toBe(expected);
}

it('the README has the tables of the schemas (else: npm run fix)', () => {
  const tables = SCHEMAS.map((name) => `\n### ${name}\n\n${configTable(config[name])}\n`);
  checkPage('README.md', /(?<=<!-- oxfmt-ignore-start -->\n)[^]*(?=\n<!-- oxfmt-ignore-end -->)/, tables.join(''));
});

it.each([
  ['Unsupported', unsupported],
  ['Not configurable', notConfigurable],
])('the page of limitations lists the keys that are "%s" (else: npm run fix)', (title, { reason }) => {
  const specs = SCHEMAS.flatMap((name) => Object.entries((config[name] as config.AnySchema).keys));
  const keys = new Set(specs.filter(([, spec]) => spec.reason === reason).map(([key]) => `\`${key}\``));
  const item = new RegExp(`^- \\*\\*${title}:.*`, 'm');
  checkPage('../../docs/evaluation/limitations.md', item, `- **${title}:** ${[...keys].sort().join(', ')}`);
});
