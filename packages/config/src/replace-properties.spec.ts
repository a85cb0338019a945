import { replaceProperties } from './replace-properties';

describe('replaceProperties', () => {
  it.each([
    ['a value', 'a=1\nb=2\n', { b: '3' }, 'a=1\nb=3\n'],
    [
      'keeps comments, order and what else is there',
      '# why\nb : 2\n\nunknown=x\n',
      { b: '3' },
      '# why\nb=3\n\nunknown=x\n',
    ],
    ['adds what is missing', 'a=1', { b: '3' }, 'a=1\nb=3\n'],
    ['into nothing', '', { b: '3' }, 'b=3\n'],
    ['of duplicates keeps one', 'b=1\nb=2\n', { b: '3' }, 'b=3\n'],
    ['a commented key is a comment', '#b=1\n', { b: '3' }, '#b=1\nb=3\n'],
    ['CRLF', 'a=1\r\nb=2\r\n', { b: '3' }, 'a=1\r\nb=3\r\n'],
    ['adds with the line ends of the file', 'a=1\r\nc=2', { b: '3' }, 'a=1\r\nc=2\r\nb=3\r\n'],
    ['keeps continuation lines', '#c\na=1\\\n 2\nb=2\n', { b: '3' }, '#c\na=1\\\n 2\nb=3\n'],
    ['replaces continuation lines', 'b=1\\\n 2\ra=2', { b: '3' }, 'b=3\ra=2'],
    ['adds after a final backslash', 'a=1\\', { b: '3' }, 'a=1\\\n\nb=3\n'],
    ['keeps a comment in GBK', '#\xcf\xfb\nb=2', { b: '3' }, '#\xcf\xfb\nb=3'],
    ['keeps a byte order mark', '\xef\xbb\xbfb=2\n', { b: '3' }, '\xef\xbb\xbfb=3\n'],
  ])('%s', (_name, text, changes, expected) => {
    const edited = replaceProperties(Buffer.from(text, 'latin1'), new Map(Object.entries(changes)));
    expect(edited?.toString('latin1')).toBe(expected);
  });

  it.each(['a', 'b'])('does not write %s to UTF-16', (key) => {
    expect(replaceProperties(Buffer.from('\uFEFFa=1\r\n', 'utf16le'), new Map([[key, '3']]))).toBeUndefined();
  });
});
