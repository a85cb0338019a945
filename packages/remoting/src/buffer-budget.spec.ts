import { silentLimits } from '@batonmq/host/internals';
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
