import { compactedTo } from '../test/samples';
import type { Entry } from './core/types';
import { WriteBatcher, type Completed, type SendEffect } from './write-batcher';

const entry = (index: number, bytes: number): Entry => ({ index, term: 1, kind: 'data', data: Buffer.alloc(bytes) });
const vote: SendEffect = {
  kind: 'send',
  to: 'a',
  after: 'persist',
  message: { kind: 'vote-response', term: 1, pre: false, granted: true },
};

/** Jest takes long to compare megabytes. */
const indexAndReleased = ({ last, released }: Completed) => [last?.index, released.length];

describe('the write batcher', () => {
  it('batches during a write, and releases messages with the write they depend on', () => {
    const batcher = new WriteBatcher();
    expect(batcher.hold(vote)).toBe(false);
    batcher.add({ hardState: { term: 1, votedFor: 'a' }, entries: [] });
    expect(batcher.hold(vote)).toBe(true);
    expect(batcher.begin()?.hardState?.term).toBe(1);
    batcher.add({ truncateAfter: 0, entries: [entry(1, 10)] });
    expect(batcher.begin()).toBeUndefined();
    expect(batcher.complete()).toMatchObject({ hardState: { term: 1 }, released: [vote] });
    expect(batcher.begin()?.entries).toHaveLength(1);
    expect(batcher.complete().last).toMatchObject({ index: 1 });
    expect(batcher.begin()).toBeUndefined();
  });

  it('splits an oversized write and releases messages with the last part', () => {
    const batcher = new WriteBatcher();
    const entries = [1, 2, 3, 4, 5].map((index) => entry(index, 2 << 20));
    batcher.add({ hardState: { term: 1, votedFor: 'a' }, truncateAfter: 0, entries });
    batcher.hold(vote);
    const first = batcher.begin();
    expect([first?.hardState?.term, first?.truncateAfter, first?.entries.length]).toEqual([1, 0, 2]);
    batcher.add({ truncateAfter: 3, entries: [entry(4, 7)] });
    expect(indexAndReleased(batcher.complete())).toEqual([2, 0]);
    const second = batcher.begin();
    expect(second?.entries.map(({ index, data }) => [index, data.length])).toEqual([
      [3, 2 << 20],
      [4, 7],
    ]);
    expect(second?.truncateAfter).toBe(3);
    expect(indexAndReleased(batcher.complete())).toEqual([4, 1]);
  });

  it('does not split a compaction', () => {
    const batcher = new WriteBatcher();
    const entries = [8, 9, 10].map((index) => entry(index, 4 << 20));
    batcher.add({ truncateAfter: 7, entries });
    batcher.add({ entries: [], base: { index: 7, term: 1 }, snapshot: { index: 7, term: 1, data: Buffer.alloc(1) } });
    expect(batcher.begin()?.entries).toHaveLength(3);
  });

  it('holds a message for the pending write, not for the one in flight', () => {
    const batcher = new WriteBatcher();
    batcher.add({ entries: [entry(1, 1)] });
    batcher.begin();
    batcher.add({ entries: [entry(2, 1)] });

    batcher.hold(vote);
    expect(batcher.complete().released).toEqual([]);

    batcher.begin();
    expect(batcher.complete().released).toEqual([vote]);
  });

  it('merges truncations into the lowest one, and drops the pending entries above it', () => {
    const batcher = new WriteBatcher();

    batcher.add({ truncateAfter: 4, entries: [entry(5, 1), entry(6, 1)] });
    batcher.add({ truncateAfter: 2, entries: [entry(3, 1)] });
    batcher.add({ truncateAfter: 3, entries: [entry(4, 1)] });
    batcher.add({ entries: [] });

    expect(batcher.begin()).toEqual({ truncateAfter: 2, entries: [entry(3, 1), entry(4, 1)] });
  });

  it('keeps the newest hard state and snapshot, and only the entries above the base', () => {
    const batcher = new WriteBatcher();
    const hardState = { term: 2, votedFor: 'b' };

    batcher.add({ hardState: { term: 1, votedFor: 'a' }, entries: [entry(2, 1), entry(3, 1)], ...compactedTo(1) });
    batcher.add({ hardState, entries: [], ...compactedTo(2) });
    batcher.add({ entries: [entry(4, 1)] });

    expect(batcher.begin()).toEqual({ hardState, entries: [entry(3, 1), entry(4, 1)], ...compactedTo(2) });
  });
});
