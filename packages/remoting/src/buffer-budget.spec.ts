import { silentLimits } from '@batonmq/host/internals';
import { retainedEntries } from '@batonmq/simulator/internals';
import { BufferBudget, type FrameHolder } from './buffer-budget';

const gatherer = (name: string, gone: string[], user?: string): FrameHolder => ({
  user,
  abort: () => void gone.push(name),
});

describe('BufferBudget', () => {
  it('aborts the oldest frames first', () => {
    const gone: string[] = [];
    const budget = new BufferBudget(silentLimits(), 'memory.output', 100);
    const [old, busy, late] = ['old', 'busy', 'late'].map((name) => gatherer(name, gone)) as [
      FrameHolder,
      FrameHolder,
      FrameHolder,
    ];
    budget.hold(old, 40);
    budget.hold(busy, 40);
    budget.hold(busy, 60);
    expect([budget.used, gone]).toEqual([100, []]);
    budget.hold(late, 30);
    expect([budget.used, gone]).toEqual([90, ['old']]);
    budget.release(busy);
    budget.release(old);
    expect(budget.used).toBe(30);
  });

  it.each([undefined, 'hostile'])('spares the older frames of others when %s fills it', (user) => {
    const gone: string[] = [];
    const budget = new BufferBudget(silentLimits(), 'memory.output', 100);
    budget.hold(gatherer('first request', gone), 1);
    budget.hold(gatherer('honest', gone, 'honest'), 30);
    for (const name of ['a', 'b', 'c']) budget.hold(gatherer(name, gone, user), 30);
    expect(gone).toEqual(['a']);
  });

  it('aborts a single frame that exceeds the budget', () => {
    const gone: string[] = [];
    const budget = new BufferBudget(silentLimits(), 'memory.output', 100);
    budget.hold(gatherer('huge', gone), 101);
    expect([budget.used, gone]).toEqual([0, ['huge']]);
  });
});

describe('the share of a user', () => {
  const MAX_BYTES = 800;
  const EIGHTH = MAX_BYTES / 8;
  let gone: string[];
  let budget: BufferBudget;
  beforeEach(() => {
    gone = [];
    budget = new BufferBudget(silentLimits(), 'memory.output', MAX_BYTES);
  });

  it('is large while all its holders together have more than an eighth', () => {
    const first = gatherer('first', gone, 'shop');
    const second = gatherer('second', gone, 'shop');
    budget.hold(first, EIGHTH);
    budget.hold(second, 1);
    expect(budget.isLarge(second)).toBe(true);
    expect(budget.isLarge(gatherer('other', gone, 'other'))).toBe(false);

    budget.release(second);
    expect(budget.isLarge(first)).toBe(false);

    budget.hold(gatherer('third', gone, 'shop'), 1);
    expect(budget.isLarge(first)).toBe(true);
  });

  it('includes a holder that has authenticated only from its next buffer on', () => {
    const holder = { ...gatherer('new', gone) };
    budget.hold(holder, 1);
    holder.user = 'shop';

    budget.hold(holder, 2 * EIGHTH);
    budget.release(holder);
    expect(budget.used).toBe(0);

    budget.hold(holder, 2 * EIGHTH);
    expect(budget.isLarge(holder)).toBe(true);
  });

  it.each([
    ['is aborted first if it is the largest', EIGHTH, 'largest'],
    ['is spared while anonymous holders have more than an eighth', EIGHTH + 1, 'anonymous'],
  ])('%s', (_rule, anonymousBytes, aborted) => {
    budget.hold(gatherer('anonymous', gone), anonymousBytes);
    budget.hold(gatherer('largest', gone, 'a'), 6 * EIGHTH);

    budget.hold(gatherer('last', gone, 'b'), EIGHTH + 1);

    expect(gone).toEqual([aborted]);
  });

  it('loses as many holders as it takes to fit', () => {
    for (const name of ['a', 'b']) budget.hold(gatherer(name, gone, 'shop'), EIGHTH);

    budget.hold(gatherer('c', gone, 'shop'), MAX_BYTES);

    expect(gone).toEqual(['a', 'b']);
  });
});

it('keeps nothing of a user whose last buffer is released', () => {
  const limits = silentLimits();
  const budget = new BufferBudget(limits, 'memory.output', 100);
  const holder = gatherer('only', [], 'shop');
  budget.hold(holder, 1);

  budget.release(holder);

  expect(retainedEntries(budget, limits)).toBe(0);
});
