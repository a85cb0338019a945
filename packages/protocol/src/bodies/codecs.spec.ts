import { commandOf, entryBytes } from '@batonmq/remoting/internals';
import { configurationBody, jsonBody, jsonOf } from './codecs';
import { object } from './schemas';

it('keeps the parsed form of the latest body only', () => {
  const waiting = Buffer.from('{"a":[]}');
  const parsed = jsonOf(waiting);
  expect(jsonOf(waiting)).toBe(parsed);
  jsonOf(Buffer.from('{}'));
  expect(jsonOf(waiting)).not.toBe(parsed);
  expect(jsonOf(waiting)).toEqual(parsed);
});

it('makes budgets count the parsed form of a small body', () => {
  const request = commandOf({ code: 400, body: Buffer.from(`{"undeclared":[${'[[[]]],'.repeat(9000)}0]}`) });
  expect(entryBytes(request)).toBeLessThan(100_000);
  jsonBody(object({})).of(request);
  expect(entryBytes(request)).toBeGreaterThan(1_500_000);
});

it.each([
  ['a=1\r\n b=skipped\nc = x=y \nd=\n', { a: '1', c: 'x=y', d: '' }],
  ['brokerName=\\u8ba2\\u5355\npath=C:\\\\u1234\n', { brokerName: '订单', path: 'C:\\\\u1234' }],
  ['#a=1\n!b=2\nno entry\n', {}],
  [
    'storePathRootDir=C:\\users\\store\nbrokerName=订单\n',
    { storePathRootDir: 'C:\\users\\store', brokerName: '订单' },
  ],
])('reads the configuration %j', (text, expected) => {
  expect(Object.fromEntries(configurationBody.of({ body: configurationBody.encode(text) }))).toEqual(expected);
});
