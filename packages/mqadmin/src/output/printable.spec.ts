import { printable } from './printable';

it.each([
  ['a\u001b[2Jb', 'a\\u001b[2Jb'],
  ['a\r\nb', 'a\\r\\nb'],
  ['\u0000\b\u007f\u0085\u009b', '\\u0000\\u0008\\u007f\\u0085\\u009b'],
  ['\u2028\u202e\u2066', '\\u2028\\u202e\\u2066'],
])('escapes the line %j', (line, printed) => {
  expect([printable(line, true), printable(line, false)]).toEqual([printed, printed]);
});

it.each(['#MasterAddr\t10.0.0.1', '订单服务，已支付', '✗ é 👩‍💻', 'C:\\new'])('leaves the line %j as it is', (line) => {
  expect(printable(line)).toBe(line);
});

it('escapes a body only on a terminal, and the text before it always', () => {
  const line = { prefix: 'KEYS: \n BODY: ', body: 'a\n\u001b' };
  expect(printable(line, true)).toBe('KEYS: \\n BODY: a\\n\\u001b');
  expect(printable(line, false)).toBe('KEYS: \\n BODY: a\n\u001b');
});
