import { Slabs } from './slabs';

interface Response {
  readonly mark: number;
  readonly parts: Buffer[];
  readonly release: (() => void) | undefined;
}

/** A response with records of these sizes, filled with `mark`. */
function responseOf(slabs: Slabs, mark: number, sizes: readonly number[]): Response {
  slabs.begin();
  const parts = sizes.map((size) => {
    const buffer = slabs.reserve(size);
    const part = buffer.subarray(slabs.at, slabs.at + size).fill(mark);
    slabs.take(size);
    return part;
  });
  return { mark, parts, release: slabs.finish() };
}

const isWhole = ({ mark, parts }: Response): boolean => parts.every((part) => part.every((byte) => byte === mark));

describe('a slab', () => {
  it('is reused once all responses that use it are released', () => {
    const slabs = new Slabs();
    const buffers = new Set<ArrayBufferLike>();
    for (let mark = 0; mark < 100; mark++) {
      const response = responseOf(slabs, mark, [16_000, 16_000, 5000]);
      for (const { buffer } of response.parts) buffers.add(buffer);
      response.release?.();
    }
    expect(buffers.size).toBeLessThanOrEqual(2);
  });

  it('is never overwritten while a response uses it, in any release order', () => {
    const slabs = new Slabs();
    let held: Response[] = [];
    let state = 1;
    const below = (most: number): number => {
      state = (state * 48_271) % 2_147_483_647;
      return state % most;
    };
    for (let turn = 0; turn < 3000; turn++) {
      held.push(
        responseOf(
          slabs,
          turn % 251,
          Array.from({ length: below(6) }, () => 1 + below(16_000)),
        ),
      );
      if (held.length < 8) continue;
      const gone = held[below(held.length)] as Response;
      expect(isWhole(gone)).toBe(true);
      held = held.filter((one) => one !== gone);
      gone.release?.();
    }
    expect(held.every(isWhole)).toBe(true);
  });

  it('does not retain space that was reserved but not taken', () => {
    const slabs = new Slabs();
    slabs.begin();
    slabs.reserve(100);
    expect(slabs.finish()).toBeUndefined();
  });
});
