import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { brokerConfig, defaultsOf } from '@batonmq/config';

const CONF = join(__dirname, '../../../deploy/conf');

it('no shipped configuration gives a transaction less time than the defaults do', () => {
  const defaults = defaultsOf(brokerConfig);
  const windowMs = (text: string): number =>
    (['transactionCheckInterval', 'transactionCheckMax'] as const)
      .map((key) => Number(new RegExp(`^${key} *=(.*)`, 'm').exec(text)?.[1] ?? defaults[key]))
      .reduce((a, b) => a * b);
  const files = readdirSync(CONF, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /\.(conf|properties)$/.test(file),
  );
  expect(files).toContain(join('zones', 'broker.conf'));
  expect(files.filter((file) => windowMs(readFileSync(join(CONF, file), 'utf8')) < windowMs(''))).toEqual([]);
});
