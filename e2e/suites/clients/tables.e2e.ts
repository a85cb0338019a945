import { join } from 'node:path';
import { KNOWN_DIFFERENCES, tablePatterns } from './support/differential/known-differences';
import { readJavaTables, rejectedKeys, tableDifferences } from './support/differential/tables';
import { MarkedTable } from '../../harness/marked-table';
import { E2E_ROOT, withTemporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

interopSuite(
  "RocketMQ 5.5.1's keys, codes, header fields, reserved names and mqadmin options",
  ['jdk', 'maven'],
  () => {
    let differences: string[];

    beforeAll(() =>
      withTemporaryDirectory('tables', async (directory) => {
        differences = await tableDifferences(await readJavaTables(directory), directory);
      }),
    );

    it("are BatonMQ's, except for the listed differences", () => {
      expect(differences.filter((line) => !tablePatterns.some(({ pattern }) => pattern.test(line)))).toEqual([]);
    });

    it('still have every listed difference', () => {
      const stale = tablePatterns.filter(({ pattern }) => !differences.some((line) => pattern.test(line)));
      expect(stale.map(({ text }) => text)).toEqual([]);
    });
  },
);

const code = (text: string): string => `\`${text}\``;
const differenceRows = KNOWN_DIFFERENCES.map(
  ({ what, tables = {}, responses, permissions, requiredFields = [], reason }) => {
    const subjects = [
      ...Object.values(tables).flat(),
      ...Object.keys({ ...responses, ...permissions }),
      ...requiredFields,
    ];
    return [subjects.length === 0 ? what : `${what}: ${subjects.map(code).join(', ')}`, reason];
  },
);

it.each([
  ['differences', [['difference', 'reason'], ...differenceRows]],
  ['rejected-keys', [['key', 'reason and remedy'], ...rejectedKeys().map(([key, remedy]) => [code(key), remedy])]],
])('the compatibility page has the table of %s (else: BATONMQ_E2E_WRITE=1)', (name, rows) => {
  const table = new MarkedTable(join(E2E_ROOT, '../docs/evaluation/compatibility.md'), name);
  if (process.env['BATONMQ_E2E_WRITE'] === '1') table.write(rows);
  expect(table.read()).toEqual(rows);
});
