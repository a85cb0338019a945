import { silentLog } from '@batonmq/host';
import { MemoryBudget } from './memory-budget';

const MB = 1 << 20;

describe('the memory budget of calls', () => {
  it.each(['greedy', undefined])('closes a connection of the user who holds most: %s', (greedy) => {
    const budget = new MemoryBudget(silentLog, 10 * MB);
    const closed: unknown[] = [];
    const connect = (user: string | undefined, bytes: number): void =>
      budget.add({ remote: '', user, bytes: 0, close: () => closed.push(user) }, bytes);
    connect('modest', 3 * MB);
    for (let count = 0; count < 10; count++) connect(greedy, MB);
    expect(closed).toEqual([greedy, greedy, greedy]);
  });

  it('rejects large requests only of the user whose cancelled calls hold the memory', () => {
    const budget = new MemoryBudget(silentLog, 10 * MB);
    budget.addAbandoned('greedy', 11 * MB);
    budget.addAbandoned('modest', MB);
    expect(['greedy', 'modest', 'new'].map((user) => budget.isExhaustedFor(user))).toEqual([true, false, false]);
    budget.addAbandoned('greedy', -2 * MB);
    expect(budget.isExhaustedFor('greedy')).toBe(false);
  });
});
