// The guard of the records in etcd: docs/decisions/0042-format-version.md. `npx nx fixtures integration` writes the
// fixture.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FORMAT_VERSION } from '@batonmq/host/internals';
import { TestGroup } from './test-group';

/** Enough for a snapshot, and for entries after it. */
const COMMANDS = Array.from({ length: 25 }, (_, at) => `command ${at}`);
const FIXTURES = join(__dirname, 'fixtures');

type Values = Record<string, string>;

const pathOf = (format: number): string => join(FIXTURES, `format-${format}.json`);
const fixtureOf = (format: number): Values => JSON.parse(readFileSync(pathOf(format), 'utf8')) as Values;

/** The kinds of keys, each with the names of its fields. */
function outlineOf(values: Values): Set<string> {
  const fieldsOf = (value: string): string => (value.match(/"\w+":/g) ?? []).join('');
  return new Set(Object.entries(values).map(([key, value]) => `${key.replace(/\d+/g, '#')} ${fieldsOf(value)}`));
}

it('writes the same keys and fields as the fixture of its format version', async () => {
  const group = new TestGroup().start('n0');
  await group.commit(...COMMANDS);
  await group.until('a snapshot is saved', () => group.etcd.named('snapshot').length > 0);
  const values = Object.fromEntries(Array.from(group.etcd.keys, ([key, { value }]) => [key, value.toString('latin1')]));
  // An existing fixture may be released.
  if (process.env['REWRITE'] === '1' && !existsSync(pathOf(FORMAT_VERSION))) {
    writeFileSync(pathOf(FORMAT_VERSION), `${JSON.stringify(values, undefined, 2)}\n`);
  }
  expect(outlineOf(values)).toEqual(outlineOf(fixtureOf(FORMAT_VERSION)));
});

it.each(Array.from({ length: FORMAT_VERSION }, (_, at) => at + 1))('reads the log of format %i', async (format) => {
  const group = new TestGroup();
  // The leader's key ends with its lease.
  const kept = Object.entries(fixtureOf(format)).filter(([key]) => !key.endsWith('/leader'));
  for (const [key, value] of kept) {
    group.etcd.keys.set(key, { key, value: Buffer.from(value, 'latin1'), createRevision: 0 });
  }
  const { state } = await group.start('n1').leader();
  expect(state.commands).toEqual(COMMANDS);
});
