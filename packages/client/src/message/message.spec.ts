import { encodeBatch } from '@batonmq/message';
import { propertiesOf } from './message';

const message = { topic: 'T', body: 'b' };

describe('message encoding', () => {
  it('encodes a batch as Java does (remoting.md 13.3)', () => {
    const record = {
      body: Buffer.from('hi'),
      properties: 'KEYS\u0001K1\u0002WAIT\u0001true\u0002TAGS\u0001TagA\u0002',
    };
    expect(encodeBatch([record]).toString('hex')).toBe(
      '000000340000000000000000000000000000000268690' +
        '01c4b455953014b310257414954017472756502544147530154616741' +
        '02',
    );
    expect(encodeBatch([record, record])).toHaveLength(104);
  });

  it.each([
    ['tags and keys', { tags: 'red', keys: ['k1', 'k2'] }, { TAGS: 'red', KEYS: 'k1 k2' }],
    ['a delay', { delayMs: 1500 }, { TIMER_DELAY_MS: '1500' }],
    ['a time', { deliverAtMs: 1_700_000_000_000 }, { TIMER_DELIVER_MS: '1700000000000' }],
    ['a level', { delayLevel: 3 }, { DELAY: '3' }],
    ['an order', { orderKey: 'customer 7' }, { __SHARDINGKEY: 'customer 7' }],
    ['user properties, overridden by system ones', { properties: { a: '1', UNIQ_KEY: 'mine' } }, { a: '1' }],
  ])('writes %s', (_what, fields, expected) => {
    const text = propertiesOf({ ...message, ...fields }, { UNIQ_KEY: 'ours' });
    const entries = text
      .split('\u0002')
      .filter(Boolean)
      .map((pair) => pair.split('\u0001'));
    expect(Object.fromEntries(entries)).toEqual({ ...expected, UNIQ_KEY: 'ours' });
  });

  it.each([
    ['two times', { delayMs: 1, delayLevel: 1 }, 'one of delayMs'],
    ['a separator in a value', { properties: { a: 'x\u0002y' } }, 'separate properties'],
  ])('rejects %s', (_what, fields, text) => {
    expect(() => propertiesOf({ ...message, ...fields }, {})).toThrow(text);
  });
});
