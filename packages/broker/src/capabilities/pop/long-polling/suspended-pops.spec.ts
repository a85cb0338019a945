import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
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

  readonly endOfTick = (task: () => void): void => void this.after(0, task);

  pass(ms: number): void {
    this.now += ms;
    for (const entry of [...this.tasks]) if (entry.at <= this.now && this.tasks.delete(entry)) entry.task();
  }
}

describe('suspended pops', () => {
  const limits = { popPollingSize: 2, maxPopPollingSize: 5, popLongPollingForceNotifyInterval: 100 };
  const timers = new ManualTimers();
  let workMs = 0;
  const host = { timers, limits: silentLimits(), clock: { monotonicMs: () => workMs } };
  const memory = new Pool(host.limits, 'memory.state', Infinity);
  let suspended: SuspendedPops;
  let woken: string[];
  const pop = (name: string, queueId = -1, more: Partial<SuspendedPop> = {}): SuspendedPop => ({
    topic: 't',
    group: 'g',
    queueId,
    payer: memory.payer(undefined),
    bytes: 1,
    isOpen: () => true,
    matchesTags: (tagsCode) => tagsCode === 7,
    wake: () => woken.push(name),
    ...more,
  });

  beforeEach(() => {
    woken = [];
    timers.tasks.clear();
    suspended = new SuspendedPops(host, () => limits);
  });

  describe('of many groups', () => {
    const flood = (more: (again: () => void) => Partial<SuspendedPop>): void => {
      suspended = new SuspendedPops(host, () => ({ ...limits, maxPopPollingSize: 1000 }));
      const payer = memory.payer('flood');
      const suspend = (group: string): void =>
        void suspended.suspend(pop(group, -1, { group, payer, ...more(() => suspend(group)) }), 1000);
      for (let i = 0; i < 100; i++) suspend(`g${i}`);
      workMs = 0;
      for (let offset = 1; offset < 100; offset++) suspended.arrived('t', 0, offset, 7);
    };

    it('are woken over several ticks, in turns with those of other users', () => {
      flood((again) => ({
        wake: () => {
          workMs += 5;
          again();
        },
      }));
      expect([workMs, suspended.size]).toEqual([20, 100]);
      suspended.suspend(pop('other', -1, { topic: 'u' }), 1000);
      suspended.arrived('u', 0, 1, 7);
      timers.pass(0);
      timers.pass(0);
      expect([workMs, woken]).toEqual([30, ['other']]);
      for (let tick = 0; tick < 100; tick++) timers.pass(0);
      expect(workMs).toBe(20 + 100 * 5);
    });

    it('keep their filters while wake-ups wait for their turn', () => {
      flood(() => ({ matchesTags: () => false }));
      const wake = (): void => {
        workMs += 50;
      };
      for (const group of ['a', 'b', 'c']) suspended.suspend(pop(group, -1, { topic: 'u', group, wake }), 1000);
      suspended.arrived('u', 0, 1, 7);
      timers.pass(0);
      suspended.arrived('t', 0, 101, 7);
      for (let tick = 0; tick < 5; tick++) timers.pass(0);
      expect([woken, suspended.size]).toEqual([[], 100]);
    });

    it('are not compared with every message of a batch', () => {
      flood(() => ({ matchesTags: () => ++workMs < 0 }));
      expect(workMs).toBe(100);
      suspended.wakeAll();
      expect([woken.length, suspended.size]).toEqual([100, 0]);
    });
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

  it.each([
    ['t', 1],
    ['%LMQ%t', 0],
  ])('of few groups on %s: %i is compared with further messages under overload', (topic, left) => {
    let nowMs = 0;
    const limits = { popPollingSize: 9, maxPopPollingSize: 9, popLongPollingForceNotifyInterval: 0 };
    const busy = new SuspendedPops(
      { timers, limits: silentLimits(), clock: { monotonicMs: () => nowMs } },
      () => limits,
    );
    busy.suspend(
      pop('a', -1, {
        topic,
        matchesTags: () => {
          nowMs += 25;
          return false;
        },
      }),
      1000,
    );
    for (const offset of [1, 2]) busy.arrived(topic, 0, offset, 8);
    expect(busy.sizeOf(topic, 'g', -1)).toBe(left);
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
    expect([1, 2, 3].map((n) => suspended.suspend(pop(String(n)), 1000))).toEqual([
      undefined,
      undefined,
      'popPollingSize',
    ]);
    expect([1, 2, 3, 4].map((n) => suspended.suspend(pop(String(n), n), 1000))).toEqual([
      undefined,
      undefined,
      undefined,
      'maxPopPollingSize',
    ]);
    expect([suspended.sizeOf('t', 'g', -1), suspended.sizeOf('t', 'g', 9)]).toEqual([2, 0]);
    expect(suspended.wakeOne('t', 'g', -1)).toBe(true);
    expect(suspended.wakeOne('t', 'h', -1)).toBe(false);
  });
});

it("under overload, wakes a request for the message's queue before those for other queues", () => {
  let nowMs = 0;
  const limits = { popPollingSize: 9, maxPopPollingSize: 9, popLongPollingForceNotifyInterval: 0 };
  const host = { timers: new ManualTimers(), limits: silentLimits(), clock: { monotonicMs: () => nowMs } };
  const suspended = new SuspendedPops(host, () => limits);
  const payer = new Pool(host.limits, 'memory.state', Infinity).payer(undefined);
  const woken: number[] = [];
  for (const queueId of [0, 1]) {
    const pop = { topic: '%LMQ%t', group: 'g', queueId, payer, bytes: 1, isOpen: () => true, matchesTags: () => true };
    suspended.suspend({ ...pop, wake: () => woken.push(queueId) }, 1000);
  }
  suspended.arrived('%LMQ%t', 2, 1, 7);
  nowMs += 25;
  suspended.arrived('%LMQ%t', 1, 1, 7);
  expect(woken).toEqual([1]);
});
