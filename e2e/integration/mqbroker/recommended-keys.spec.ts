import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const CONF = join(__dirname, '../../../deploy/conf');

it('no shipped configuration gives a transaction less time than the defaults do', () => {
  const files = readdirSync(CONF, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /\.(conf|properties)$/.test(file),
  );
  expect(files).toContain(join('zones', 'broker.conf'));
  expect(files.filter((file) => /^transactionCheckMax *=/m.test(readFileSync(join(CONF, file), 'utf8')))).toEqual([]);
});
