import { readToolsFile } from './tools-file';

const read = (content: string | Buffer) => readToolsFile({ readAll: () => Buffer.from(content) }, 'tools.yml');
const CLEAN = 'accessKey: operator\nsecretKey: 12345678\n';

it.each([
  ['UTF-8 with a byte order mark', `\uFEFF${CLEAN}`],
  ['UTF-16', Buffer.from(`\uFEFF${CLEAN}`, 'utf16le')],
  ['carriage returns as line ends', CLEAN.replaceAll('\n', '\r')],
  ['a comment in GBK', Buffer.from(`# \xcf\xfb\n${CLEAN}`, 'latin1')],
  ['a full-width space before a key', `\u3000${CLEAN}`],
])('reads %s', async (_form, content) => {
  expect(await read(content)).toEqual({ accessKey: 'operator', secretKey: '12345678' });
});

it('finds no credentials in comments', async () => expect(await read('# accessKey: operator\n')).toEqual({}));

it.each([
  [CLEAN.replaceAll(': ', '：'), 'full-width colon'],
  [CLEAN.replace(': ', ':\u00a0'), 'Unicode spaces'],
  [CLEAN.replace('secretKey', 'secretkey'), 'has no secretKey'],
  [Buffer.from(CLEAN.replace('5678', '5678\xe9'), 'latin1'), 'line 2'],
])('refuses %s, without the secret', async (content, message) => {
  await expect(read(content)).rejects.toThrow(new RegExp(`^(?!.*1234).*${message}`));
});
