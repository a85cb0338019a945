import { ImportRun, type ImportOptions } from './import-run';
import { readLines } from './read-lines';

const line = (body: string, topic = 'orders') => JSON.stringify({ topic, body });
const CLEAN = `${line('a')}\n${line('订单\u0a0a\u0100\u0a0a\u010a')}\n${line('c')}\n`;
const BODIES = ['a', '订单\u0a0a\u0100\u0a0a\u010a', 'c'];

interface Scene extends Partial<ImportOptions> {
  readonly chunkBytes?: number;
  readonly failsAt?: number;
}

async function run(content: Buffer | string, { chunkBytes = 1000, failsAt = Infinity, ...options }: Scene = {}) {
  const bytes = Buffer.from(content);
  async function* chunks() {
    for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  }
  const sent: string[] = [];
  const importing = new ImportRun(
    {
      prepare: ({ body }, lineNumber) => ({ body, lineNumber, properties: '' }) as never,
      async send(messages) {
        for (const { body, lineNumber } of messages) {
          if (lineNumber === failsAt) return { lineNumber, error: new Error('no master') };
          sent.push(String(body));
        }
        return undefined;
      },
    },
    { skip: 0, source: undefined, signal: new AbortController().signal, onProgress() {}, ...options },
  );
  const error = await importing.run(readLines(chunks())).catch(({ message }: Error) => message);
  return { sent, error };
}

it('refuses UTF-16 at its first line, with the cause', async () => {
  expect(await run(Buffer.from(`\uFEFF${CLEAN}`, 'utf16le'))).toEqual({
    sent: [],
    error: expect.stringMatching(/^line 1: it is not valid UTF-8.*save the file as UTF-8/),
  });
});

describe.each([1, 7, 1000])('in chunks of %d bytes', (chunkBytes) => {
  it.each([
    ['a clean file', CLEAN],
    ['a byte order mark', `\uFEFF${CLEAN}`],
    ['joined files with marks', `\uFEFF${CLEAN.replace('\n', '\n\uFEFF')}`],
    ['CRLF and blank lines', `\r\n${CLEAN.replaceAll('\n', '\r\n \r\n')}`],
    ['no last line break', CLEAN.trimEnd()],
  ])('reads %s', async (_, content) => {
    expect(await run(content, { chunkBytes })).toEqual({ sent: BODIES, error: undefined });
  });

  it.each([
    ['a cut line', CLEAN + line('d').slice(0, -3), /one whole JSON object/],
    ['a cut character', Buffer.from(`${CLEAN}{"body":"订`).subarray(0, -1), /not valid UTF-8/],
    ['Latin-1', Buffer.concat([Buffer.from(CLEAN), Buffer.from(`${line('café')}\n`, 'latin1')]), /not valid UTF-8/],
    ['another topic', CLEAN + line('d', 'payments'), /--from orders/],
  ])('imports the lines before %s, and names it', async (_, content, problem) => {
    const { sent, error } = await run(content, { chunkBytes });
    expect(sent).toEqual(BODIES);
    expect(error).toMatch(problem);
    expect(error).toMatch(/^line 4: .*3 messages imported.*--skip 3.*--skip 4$/);

    const continued = Buffer.concat([Buffer.from(content), Buffer.from(`\n${line('e')}`)]);
    expect(await run(continued, { chunkBytes, skip: 4 })).toEqual({ sent: ['e'], error: undefined });
  });
});

it('does not change the topic when it continues', async () => {
  const mixed = ['bad', line('a'), line('b', 'payments'), line('c', 'payments')].join('\n');
  expect(await run(mixed, { skip: 3 })).toEqual({ sent: [], error: expect.stringMatching(/^line 4: .*--from orders/) });
  expect((await run(mixed, { skip: 3, source: 'payments' })).sent).toEqual(['c']);
});

it('selects lines by their topic, and leaves out the records of system topics', async () => {
  const mixed = [line('half', 'RMQ_SYS_TRANS_HALF_TOPIC'), line('a'), line('b', 'payments')].join('\n');
  expect((await run(mixed, { source: 'payments' })).sent).toEqual(['b']);
  expect((await run(mixed, { source: '*' })).sent).toEqual(['a', 'b']);
  expect((await run(mixed, { source: 'RMQ_SYS_TRANS_HALF_TOPIC' })).sent).toEqual(['half']);
});

it('says where to continue after a failed send', async () => {
  expect(await run(CLEAN, { failsAt: 2, chunkBytes: 7 })).toEqual({
    sent: ['a'],
    error: expect.stringMatching(/^line 2: no master; .*--skip 1,/),
  });
  expect((await run(CLEAN, { skip: 1 })).sent).toEqual(BODIES.slice(1));
  expect((await run(CLEAN, { skip: 4 })).error).toMatch(/beyond the end/);
});

it('continues after an interruption without a gap or a repetition', async () => {
  const controller = new AbortController();
  const first = await run(CLEAN, { chunkBytes: 1, signal: controller.signal, onProgress: () => controller.abort() });
  const skip = Number(/^interrupted; .*--skip (\d)$/.exec(first.error ?? '')?.[1]);
  expect(skip).toBe(1);
  expect([...first.sent, ...(await run(CLEAN, { skip })).sent]).toEqual(BODIES);
});
