import { OutputBuffer } from './output-buffer';

it('returns its content in pieces, and then holds no memory', () => {
  const output = new OutputBuffer();
  const pieces = ['abcdefghijk', 'l', 'm', 'n', 'op', ''].map((text) => {
    output.append(Buffer.from(text));
    return String(output.take(3));
  });
  expect(pieces).toEqual(['abc', 'def', 'ghi', 'jkl', 'mno', 'p']);
  expect(output.capacity).toBe(0);
});
