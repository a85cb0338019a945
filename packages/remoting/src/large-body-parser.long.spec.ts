import { heapBytes } from '../test/heap-bytes';
import { readJson } from './index';
import { retainedBytes } from './retained-bytes';

describe('large JSON bodies', () => {
  it.each(["'a name in single quotes'", '"a name with a \t tab"', '"a name with a \\x41 escape"'])(
    'are not kept alive by %s',
    (name) => {
      const before = heapBytes();
      const kept = Array.from({ length: 30 }, () => readJson(Buffer.from(`[${name}${' '.repeat(900_000)}]`)));
      expect(heapBytes() - before).toBeLessThan(retainedBytes(kept) + (8 << 20));
    },
  );
});
