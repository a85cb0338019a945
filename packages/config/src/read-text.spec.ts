import { readPem, readValidText } from './read-text';

const filesWith = (bytes: Buffer) => ({ readAll: () => bytes });

it('reads a bundle of certificates that each had a byte order mark', () => {
  expect(readPem(filesWith(Buffer.from('\uFEFFone\n\uFEFFtwo\n')), 'ca.pem')).toBe('one\ntwo\n');
});

it('names the line that is not valid text', () => {
  const files = filesWith(Buffer.from('[\r\n"caf\xe9"]', 'latin1'));
  expect(() => readValidText(files, 'topics.json')).toThrow(/topics\.json, line 2: .* not valid UTF-8/);
});

it('does not guess UTF-16 without a byte order mark', () => {
  expect(() => readValidText(filesWith(Buffer.from('[]', 'utf16le')), 'x')).toThrow('needs a byte order mark');
});
