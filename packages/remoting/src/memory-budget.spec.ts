import { MemoryBudget, retainedBytes } from './memory-budget';
import { ResponseCode } from './response-code';

describe('MemoryBudget', () => {
  it('gives each greedy payer half of what is left', () => {
    const budget = new MemoryBudget(1024);
    const taken = ['a', 'b', 'c'].map((user) => {
      let bytes = 0;
      while (budget.payer(user, bytes).tryReserve(1) !== undefined) bytes += 1;
      return bytes;
    });
    expect([taken, budget.usedBytes, budget.rejections]).toEqual([[512, 256, 128], 896, 3]);
  });

  it('charges connections separately if there is no user', () => {
    const budget = new MemoryBudget(1000);
    budget.payer(undefined, 1).reserve(500);
    expect(() => budget.payer(undefined, 1).reserve(1)).toThrow(
      expect.objectContaining({ responseCode: ResponseCode.SYSTEM_BUSY }),
    );
    expect(budget.payer(undefined, 2).tryReserve(1)).toBeDefined();
  });

  it('always renews, keeps a reservation that cannot grow, and releases once', () => {
    const budget = new MemoryBudget(1000);
    const payer = budget.payer('a', 1);
    const first = payer.reserve(500);
    budget.payer('b', 1).reserve(250);
    expect([payer.tryReserve(501, first), budget.usedBytes]).toEqual([undefined, 750]);
    const second = payer.reserve(500, first);
    first.release();
    expect(budget.usedBytes).toBe(750);
    second.release();
    second.release();
    expect(budget.usedBytes).toBe(250);
  });
});

it.each([
  ['a slice as its whole buffer', { body: Buffer.alloc(65_536).subarray(0, 1) }, 65_536],
  ['empty objects', Array.from({ length: 1000 }, () => ({})), 56_000],
  ['keys', { ['k'.repeat(1000)]: 1 }, 1000],
  ['the empty slots before a numeric name', { 34: 0 }, 357],
])('retainedBytes counts %s', (_, value, least) => expect(retainedBytes(value)).toBeGreaterThan(least));
