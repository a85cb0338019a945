import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import { MasterState } from './master-state';
import { Popper } from './popper';
import { WildcardScan } from './wildcard-scan';

const reads = { attempt: (read: () => unknown) => read() };

jest.mock('@batonmq/message', () => ({
  ...jest.requireActual<object>('@batonmq/message'),
  decodeMessages: (name: string) => [{ queueOffset: Number(name), properties: { get: () => name } }],
}));

it('saves a position only for queues with messages, from which the next master finds what is unfinished', () => {
  const queues: Record<number, string[]> = { 0: ['a', 'b', 'c'], 7: ['d', 'e'] };
  const core = {
    host: { clock: { monotonicMs: () => 0 } },
    queues: { hasKeptFiles: false },
    topics: { get: () => ({ readQueueNums: 1000 }), deletedAt() {} },
    store: {
      reads,
      maxOffsetInQueue: (_: string, id: number) => queues[id]?.length ?? 0,
      scan: (_: string, id: number, from: number) => ({ chunks: [queues[id]?.[from]], nextBeginOffset: from + 1 }),
    },
  };
  const budget = new Pool(silentLimits(), 'memory.state', Infinity);
  const consumer = { payer: budget.payer('u'), peer: { id: 1 } };
  let value: unknown;
  const records = {
    charge: jest.fn(),
    get: () => value && { value, logEnd: 1 },
    set: (...args: unknown[]) => {
      value = args[2];
    },
  };
  const newScan = () => new WildcardScan(core as never, records as never, { parent: 'P' } as never, budget);
  const namesOf = (scan: WildcardScan) => Array.from({ length: 9 }, () => scan.advance(consumer) ?? []).flat();

  const first = newScan();
  for (const name of namesOf(first)) if (name !== 'b') first.finish(name);
  first.save(consumer);
  expect(records.charge).toHaveBeenCalledWith({ parent: 'P' }, '*', 'u');
  expect(value).toEqual({ 0: 1, 7: 2, 999: 0 });
  expect(namesOf(newScan())).toEqual(['b', 'c']);
});

describe('with 1,000 lite topics and memory for about 100 per user', () => {
  const all = Array.from({ length: 1000 }, (_, offset) => String(offset));

  function fixture() {
    const due = new Set<() => void>();
    const timers = {
      after: (_: number, task: () => void) => {
        due.add(task);
        return () => due.delete(task);
      },
    };
    const core = {
      host: {
        clock: { monotonicMs: () => 0, wallMs: () => 0 },
        timers,
        limits: { bytesOf: () => 4 * 117_700, reached() {} },
      },
      queues: { hasKeptFiles: false },
      topics: { get: () => ({ readQueueNums: 1 }), deletedAt() {} },
      store: {
        reads,
        log: { maxOffset: () => 0 },
        maxOffsetInQueue: (topic: string) => (topic === 'P' ? all.length : 0),
        scan: (_: string, _id: number, from: number, count: number) => ({
          chunks: all.slice(from, from + count),
          nextBeginOffset: Math.min(all.length, from + count),
        }),
      },
    };
    const memory = new Pool(silentLimits(), 'memory.state', 1 << 20);
    const state = new MasterState(core as never, {} as never, {} as never, {} as never);
    const join = (name: string, user: string) => {
      const session = state.open({ name, parent: 'P', isWildcard: true } as never);
      const client = session.join('c', { id: 1 } as never, memory.payer(user));
      const read = () => Array.from({ length: 9 }, () => session.scan!.advance(client) ?? []).flat();
      return { state, session, client, read };
    };
    const tick = () => [...due].forEach((task) => due.delete(task) && task());
    return { state, memory, join, tick, popper: new Popper(core as never) };
  }

  it("pauses, leaves room for other users and the user's other groups, and releases everything", () => {
    const { state, memory, join } = fixture();
    expect([join('a', 'u'), join('b', 'u'), join('c', 'v')].map(({ read }) => read().length)).toEqual([100, 32, 32]);
    state.closeSessions(() => true);
    expect(memory.used).toBe(0);
    expect(join('a', 'u').read()).toHaveLength(100);
  });

  it('resumes where it paused', () => {
    const { session, read } = fixture().join('a', 'u');
    const found: string[] = [];
    for (let names = read(); names.length > 0; names = read()) {
      expect(names.length).toBeLessThanOrEqual(100);
      found.push(...names);
      for (const name of names) session.scan!.finish(name);
    }
    expect(found).toEqual(all);
  });

  it('retries a suspended request while it is paused', () => {
    const { join, tick, popper } = fixture();
    const call = join('a', 'u');
    const retry = jest.fn();
    call.read();
    call.client.inbox.waiters.set(1, { retry, end() {} });
    expect(popper.hasMessages(call as never)).toBe(false);
    tick();
    tick();
    expect(retry).toHaveBeenCalledTimes(1);
  });
});
