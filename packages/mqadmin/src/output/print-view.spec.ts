import { printView, type PrintOptions } from './print-view';
import { streamed, type StreamedView, type View } from './view';

const TEXT = { asJson: false, isCompact: false, isTerminal: false };
const viewOf = (items: AsyncIterable<unknown> | Iterable<unknown>) => streamed(items, (item) => item, String);

async function printed(view: View | StreamedView, options: Partial<PrintOptions>) {
  const chunks: string[] = [];
  await printView(view, { ...TEXT, ...options }, { out: (text) => void chunks.push(text) });
  return chunks.join('');
}

describe.each([false, true])('a streamed JSON array (compact: %s)', (isCompact) => {
  it.each([[[]], [[{ a: [1, 'x\n\u009b'] }]], [[1, { b: {} }, null]]])('equals the whole array %j', async (items) => {
    const options = { asJson: true, isCompact };
    expect(await printed(viewOf(items), options)).toBe(await printed({ json: items, lines: [] }, options));
  });
});

it('reads no further while the output is full', async () => {
  let read = 0;
  function* items() {
    for (; read < 1000; read++) yield 'x'.repeat(1023);
  }
  let written = 0;
  const aheadAtWaits: number[] = [];
  let readAtLastWait = 0;
  await printView(viewOf(items()), TEXT, {
    out: (text) => {
      written += text.length;
    },
    drained: async () => {
      const before = read;
      await new Promise(setImmediate);
      expect(read).toBe(before);
      aheadAtWaits.push(read - readAtLastWait);
      readAtLastWait = read;
    },
  });
  expect(written).toBe(1000 * 1024);
  expect(aheadAtWaits).toHaveLength(15);
  expect(Math.max(...aheadAtWaits)).toBe(64);
});

it('prints a line while the next one is awaited', async () => {
  let onOutput: (text: string) => void = () => {};
  const output = new Promise((resolve) => {
    onOutput = resolve;
  });
  async function* items() {
    yield 'first';
    expect(await output).toBe('first\n');
  }
  await printView(viewOf(items()), TEXT, { out: onOutput });
});

it('prints what was read before a failure, and leaves the array open', async () => {
  function* items() {
    yield 1;
    throw new Error('no master');
  }
  const out = jest.fn();
  await expect(printView(viewOf(items()), { ...TEXT, asJson: true }, { out })).rejects.toThrow('no master');
  expect(out.mock.calls).toEqual([['[\n  1']]);
});
