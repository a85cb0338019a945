import { SuspendedPops, type SuspendedPop } from './suspended-pops';

/** Manually triggered timers. */
class ManualTimers {
  readonly tasks = new Set<{ readonly at: number; readonly task: () => void }>();
  private now = 0;

  readonly after = (delayMs: number, task: () => void): (() => void) => {
    const entry = { at: this.now + delayMs, task };
    this.tasks.add(entry);
    return () => this.tasks.delete(entry);
  };

  pass(ms: number): void {
    this.now += ms;
    for (const entry of [...this.tasks]) if (entry.at <= this.now && this.tasks.delete(entry)) entry.task();
  }
}

describe('suspended pops', () => {
  const limits = { popPollingSize: 2, maxPopPollingSize: 5, popLongPollingForceNotifyInterval: 100 };
  const timers = new ManualTimers();
  let suspended: SuspendedPops;
  let woken: string[];
  const pop = (name: string, queueId = -1, more: Partial<SuspendedPop> = {}): SuspendedPop => ({
    topic: 't',
    group: 'g',
    queueId,
    reserve: () => ({ release: () => {} }),
    isOpen: () => true,
    matchesTags: (tagsCode) => tagsCode === 7,
    wake: () => woken.push(name),
    ...more,
  });

  beforeEach(() => {
    woken = [];
    timers.tasks.clear();
    suspended = new SuspendedPops(timers, () => limits);
  });

  it('are woken one at a time, oldest first', () => {
    suspended.suspend(pop('first'), 1000);
    suspended.suspend(pop('second'), 900);
    suspended.arrived('t', 3, 1, 7);
    expect(woken).toEqual(['first']);
    suspended.arrived('t', 3, 2, 7);
    expect(woken).toEqual(['first', 'second']);
    expect([suspended.size, timers.tasks.size]).toEqual([0, 0]);
  });

  it('are woken per group, any-queue requests first', () => {
    suspended.suspend(pop('one queue', 3), 1000);
    suspended.suspend(pop('any', -1), 1000);
    suspended.suspend(pop('other group', 3, { group: 'h' }), 1000);
    suspended.suspend(pop('other queue', 4), 1000);
    suspended.arrived('t', 3, 1, 7);
    expect(woken).toEqual(['any', 'other group']);
    suspended.arrived('t', 3, 1, 7);
    expect(woken).toEqual(['any', 'other group', 'one queue']);
    suspended.arrived('t2', 3, 1, 7);
    expect(suspended.size).toBe(1);
  });

  it('ignore other tags until the forced notification', () => {
    suspended.suspend(pop('a'), 1000);
    suspended.arrived('t', 0, 99, 8);
    expect(woken).toEqual([]);
    suspended.arrived('t', 0, 200, 8);
    expect(woken).toEqual(['a']);
  });

  it.each(['%RETRY%g_t', '%RETRY%g+t'])('are woken by a retry message in %s', (retryTopic) => {
    suspended.suspend(pop('a', 2), 1000);
    suspended.arrived('%RETRY%h_t', 0, 1, 8);
    expect(woken).toEqual([]);
    suspended.arrived(retryTopic, 0, 1, 8);
    expect(woken).toEqual(['a']);
  });

  it('time out', () => {
    suspended.suspend(pop('a'), 1000);
    timers.pass(999);
    expect(woken).toEqual([]);
    timers.pass(1);
    expect([woken, suspended.size]).toEqual([['a'], 0]);
  });

  it('are skipped after the client disconnects', () => {
    suspended.suspend(pop('gone', -1, { isOpen: () => false, matchesTags: () => false }), 1000);
    suspended.suspend(pop('there'), 1000);
    suspended.arrived('t', 0, 1, 7);
    expect([woken, suspended.size]).toEqual([['there'], 0]);
  });

  it('can be suspended again when woken', () => {
    const again: SuspendedPop = pop('', -1, { wake: () => woken.push('again') < 3 && suspended.suspend(again, 1000) });
    suspended.suspend(again, 1000);
    suspended.arrived('t', 0, 1, 7);
    expect([woken.length, suspended.size]).toEqual([1, 1]);
    suspended.wakeAll();
    expect([woken.length, suspended.size]).toEqual([2, 1]);
  });

  it('are bounded per queue and in total', () => {
    expect([1, 2, 3].map((n) => suspended.suspend(pop(String(n)), 1000))).toEqual([true, true, false]);
    expect([1, 2, 3, 4].map((n) => suspended.suspend(pop(String(n), n), 1000))).toEqual([true, true, true, false]);
    expect([suspended.sizeOf('t', 'g', -1), suspended.sizeOf('t', 'g', 9)]).toEqual([2, 0]);
    expect(suspended.wakeOne('t', 'g', -1)).toBe(true);
    expect(suspended.wakeOne('t', 'h', -1)).toBe(false);
  });
});
