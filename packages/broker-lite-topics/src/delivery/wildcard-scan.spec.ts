import { WildcardScan } from './wildcard-scan';

jest.mock('@batonmq/message', () => ({
  ...jest.requireActual<object>('@batonmq/message'),
  decodeMessages: (name: string) => [{ properties: { get: () => name } }],
}));

it('saves a position only for queues with messages, from which the next master finds what is unfinished', () => {
  const queues: Record<number, string[]> = { 0: ['a', 'b', 'c'], 7: ['d', 'e'] };
  const core = {
    host: { clock: { monotonicMs: () => 0 } },
    topics: { get: () => ({ readQueueNums: 1000 }), deletedAt() {} },
    store: {
      maxOffsetInQueue: (_: string, id: number) => queues[id]?.length ?? 0,
      scan: (_: string, id: number, from: number) => ({ messages: [queues[id]?.[from]], nextBeginOffset: from + 1 }),
    },
  };
  let value: unknown;
  const records = { get: () => value && { value, logEnd: 1 }, set: (...args: unknown[]) => (value = args[2]) };
  const newScan = () => new WildcardScan(core as never, records as never, { parent: 'P' } as never);
  const namesOf = (scan: WildcardScan) => Array.from({ length: 9 }, () => scan.advance() ?? []).flat();

  const first = newScan();
  for (const name of namesOf(first)) if (name !== 'b') first.finish(name);
  first.save();
  expect(value).toEqual({ 0: 1, 7: 2, 999: 0 });
  expect(namesOf(newScan())).toEqual(['b', 'c']);
});
