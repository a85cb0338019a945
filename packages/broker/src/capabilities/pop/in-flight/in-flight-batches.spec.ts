import type { CheckPoint } from '../records/check-point';
import { InFlightBatches, type GroupOffsets } from './in-flight-batches';
import { CheckpointBuffer } from './checkpoint-buffer';

class Table implements GroupOffsets {
  offset: number | undefined;
  query = (): number | undefined => this.offset;
  commit = (_topic: string, _group: string, _queueId: number, offset: number): void => {
    this.offset = offset;
  };
}

describe('in-flight batches', () => {
  let table: Table;
  let inFlightBatches: InFlightBatches;
  beforeEach(() => {
    table = new Table();
    inFlightBatches = new InFlightBatches(table, () => 3);
  });
  const add = (next: number, logEnd: number) => inFlightBatches.add('t', 'g', 0, next, logEnd);
  const next = (): number | undefined => inFlightBatches.next('t', 'g', 0);

  it('advance the pop offset but commit only durable checkpoints', () => {
    table.offset = 5;
    add(8, 1000);
    add(10, 2000);
    expect([next(), table.offset]).toEqual([10, 5]);
    inFlightBatches.settle(1999);
    expect([next(), table.offset]).toEqual([10, 8]);
    inFlightBatches.settle(2000);
    expect([next(), table.offset, inFlightBatches.openCount]).toEqual([10, 10, 0]);
  });

  it('are committed in order', () => {
    const first = add(8, Infinity);
    add(10, 500);
    inFlightBatches.settle(1000);
    expect(table.offset).toBeUndefined();
    first.logEnd = 0;
    inFlightBatches.settle(1000);
    expect(table.offset).toBe(10);
  });

  it('are dropped on an offset reset', () => {
    table.offset = 5;
    add(8, 1000);
    table.offset = 2;
    expect(next()).toBe(2);
    add(4, 1100);
    table.offset = 0;
    inFlightBatches.settle(5000);
    expect([next(), table.offset]).toEqual([0, 0]);
  });

  it('are redelivered by a new master', () => {
    table.offset = 5;
    add(8, 1000);
    inFlightBatches.clear();
    expect(next()).toBe(5);
  });

  it('are bounded while no checkpoint becomes durable', () => {
    for (const at of [1, 2, 3]) {
      expect(inFlightBatches.isFull('t', 'g', 0)).toBe(false);
      add(at, 1000);
    }
    expect(inFlightBatches.isFull('t', 'g', 0)).toBe(true);
  });
});

describe('buffered checkpoints', () => {
  const limits = {
    enablePopBufferMerge: true,
    popCkStayBufferTime: 10_000,
    popCkStayBufferTimeOut: 3000,
    popCkMaxBufferSize: 2,
  };
  const point = (startOffset: number, invisibleTime = 60_000): CheckPoint => ({
    topic: 't',
    group: 'g',
    queueId: 0,
    brokerName: 'b',
    popTime: 1000,
    rePutTimes: 0,
    startOffset,
    invisibleTime,
    offsets: [startOffset, startOffset + 1],
  });
  const inFlightBatch = (next: number) => ({ next, logEnd: Infinity });

  it('are never written if fully acked in time', () => {
    const buffer = new CheckpointBuffer(() => limits);
    const out = inFlightBatch(2);
    buffer.add(point(0), 1, out);
    expect(buffer.ack({ ...point(0), offsets: [0, 0] })).toBe(true);
    expect(out.logEnd).toBe(Infinity);
    expect(buffer.ack({ ...point(0), offsets: [1, 7] })).toBe(true);
    expect([out.logEnd, buffer.size]).toEqual([0, 0]);
    expect(buffer.ack({ ...point(0), offsets: [1] })).toBe(false);
  });

  it('are written with their acks on expiry or near their revive time', () => {
    const buffer = new CheckpointBuffer(() => limits);
    const old = inFlightBatch(2);
    const soon = inFlightBatch(4);
    buffer.add(point(0), 1, old);
    buffer.add(point(2, 5000), 2, soon);
    buffer.ack({ ...point(0), offsets: [1] });
    const stored: unknown[] = [];
    const store = (one: CheckPoint, queue: number, acked: readonly number[]): number => {
      stored.push([one.startOffset, queue, [...acked]]);
      return 77;
    };
    buffer.flushExpired(3000, store);
    expect(stored).toEqual([]);
    buffer.flushExpired(3001, store);
    expect(stored).toEqual([[2, 2, []]]);
    buffer.flushExpired(11_000, () => undefined);
    expect([old.logEnd, buffer.size]).toEqual([Infinity, 1]);
    buffer.flushExpired(11_000, store);
    expect([stored[1], old.logEnd, soon.logEnd, buffer.size]).toEqual([[0, 1, [1]], 77, 77, 0]);
  });

  it('are accepted only with enough capacity and invisible time', () => {
    const buffer = new CheckpointBuffer(() => limits);
    expect(buffer.accepts(point(0, 4499), 1000)).toBe(false);
    expect(buffer.accepts(point(0, 4500), 1000)).toBe(true);
    buffer.add(point(0), 0, inFlightBatch(1));
    expect(buffer.accepts(point(0), 1000)).toBe(false);
    buffer.add(point(1), 0, inFlightBatch(1));
    expect(buffer.accepts(point(2), 1000)).toBe(false);
    expect(new CheckpointBuffer(() => ({ ...limits, enablePopBufferMerge: false })).accepts(point(2), 1000)).toBe(
      false,
    );
  });
});
