import { DrivenCore, sentTo, writesOf } from '../../test/driven-core';
import {
  ELECTION_TIMEOUT_MS,
  SNAPSHOT_DATA,
  TERM,
  appendResponse,
  compactedTo,
  entriesBetween,
  entry,
  heartbeat,
  heartbeatResponse,
  snapshotChunk,
  snapshotResponse,
} from '../../test/samples';
import type { SnapshotChunk } from './message';

/** A third of SNAPSHOT_DATA. */
const CHUNK_BYTES = 4;

const take = (n1: DrivenCore, index: number) => n1.handle({ kind: 'snapshot-taken', index, data: SNAPSHOT_DATA });

describe('taking a snapshot', () => {
  function withFiveApplied(keepEntries = 0): DrivenCore {
    const n1 = new DrivenCore({ entries: entriesBetween(1, 6, 1) }, { keepEntries });
    n1.receive('n2', heartbeat({ commitIndex: 5 }));
    return n1;
  }

  it.each([
    [2, 3],
    [9, 0],
  ])('with keepEntries = %d stores it in one write with the base %d', (keepEntries, index) => {
    expect(writesOf(take(withFiveApplied(keepEntries), 5))).toMatchObject([
      { snapshot: { index: 5, term: 1, data: SNAPSHOT_DATA }, base: { index } },
    ]);
  });

  it.each([4, 5])('at %d does not replace the one at 5', (index) => {
    const n1 = withFiveApplied();
    take(n1, 5);

    expect(take(n1, index)).toEqual([]);
  });

  it('beyond the applied entries stops the node', () => {
    expect(() => take(withFiveApplied(), 6)).toThrow(expect.objectContaining({ code: 'INVARIANT' }));
  });
});

describe('receiving a snapshot', () => {
  const index = 3;

  function chunk(number: number, fields?: Partial<SnapshotChunk>): SnapshotChunk {
    const offset = number * CHUNK_BYTES;
    return snapshotChunk({ index, offset, data: SNAPSHOT_DATA.subarray(offset, offset + CHUNK_BYTES), ...fields });
  }

  it.each([
    ['keeps the tail of a matching log', TERM, undefined, 5],
    ['drops the tail of a conflicting log', 1, index, index],
  ])('%s, in memory and on disk', (_, ownTerm, truncateAfter, lastIndex) => {
    const n1 = new DrivenCore({ entries: entriesBetween(1, 5, ownTerm) });

    const effects = n1.receive('n2', snapshotChunk({ index }));

    expect(writesOf(effects)).toEqual([{ truncateAfter, entries: [], ...compactedTo(index) }]);
    expect(effects.map(({ kind }) => kind)).toEqual(['persist', 'restore', 'send', 'status']);
    expect(n1.state.log).toMatchObject({ base: { index }, lastIndex, stableIndex: lastIndex });
    expect(n1.state).toMatchObject({ commitIndex: index, appliedIndex: index, snapshot: { index } });
  });

  it.each([index, index + 1])('is skipped by a follower that has committed entry %d', (commitIndex) => {
    const n1 = new DrivenCore({ entries: entriesBetween(1, 5) });
    n1.receive('n2', heartbeat({ commitIndex }));

    expect(n1.receive('n2', snapshotChunk({ index }))).toMatchObject([{ message: { index, installed: true } }]);
  });

  it('assembles repeated and reordered chunks, and then releases its buffer', () => {
    const n1 = new DrivenCore();

    const early = [1, 0, 2, 1, 0, 1].flatMap((number) => sentTo('n2', n1.receive('n2', chunk(number))));
    expect(early).toEqual([0, 1, 1, 2, 2, 2].map((next) => snapshotResponse({ index, offset: next * CHUNK_BYTES })));

    expect(writesOf(n1.receive('n2', chunk(2)))).toMatchObject([compactedTo(index)]);
    expect(n1.state.incoming).toBeUndefined();
  });

  it.each([{ term: TERM + 1 }, { index: index + 1 }, { totalBytes: 99 }])('starts over for chunks with %j', (other) => {
    const n1 = new DrivenCore();
    n1.receive('n2', chunk(0));

    expect(sentTo('n2', n1.receive('n2', chunk(1, other)))).toMatchObject([{ offset: 0, installed: false }]);
    expect(sentTo('n2', n1.receive('n2', chunk(0, other)))).toMatchObject([{ offset: CHUNK_BYTES }]);
  });

  it('ignores a chunk that exceeds the announced size', () => {
    const n1 = new DrivenCore();
    n1.receive('n2', chunk(0));

    const effects = n1.receive('n2', chunk(1, { data: SNAPSHOT_DATA }));

    expect(effects).toMatchObject([{ message: { offset: CHUNK_BYTES, installed: false } }]);
  });
});

describe('sending a snapshot', () => {
  const index = 2;

  /** The second chunk is in flight to n3. Entry 3 is durable on the leader only. */
  function sending(): DrivenCore {
    const n1 = DrivenCore.elected({}, { snapshotChunkBytes: CHUNK_BYTES });
    n1.acknowledge('n2');
    take(n1, index);
    n1.propose();
    n1.acknowledge();
    n1.receive('n3', heartbeatResponse());
    n1.receive('n3', snapshotResponse({ index, offset: CHUNK_BYTES }));
    return n1;
  }

  it.each([snapshotResponse({ index, installed: true }), appendResponse({ index })])(
    'releases it after a $kind that covers it, and commits no later entry',
    (response) => {
      const n1 = sending();

      expect(n1.receive('n3', response)).toMatchObject([{ to: 'n3', message: { entries: [entry(3)] } }]);
      expect(n1.state.progress.get('n3')?.transfer).toBeUndefined();
    },
  );

  it('credits the follower with the snapshot that was sent, not with a newer one', () => {
    const n1 = sending();
    n1.acknowledge('n2');
    take(n1, index + 1);

    const effects = n1.receive('n3', snapshotResponse({ index, installed: true }));

    expect(sentTo('n3', effects)).toMatchObject([{ kind: 'snapshot', index: index + 1, offset: 0 }]);
  });

  it('names the term of its last entry, not the term of the leader', () => {
    const n1 = DrivenCore.elected({ entries: [], ...compactedTo(5, { term: 1 }) });

    const effects = n1.receive('n3', appendResponse({ accepted: false, index: 5 }));

    expect(sentTo('n3', effects)).toMatchObject([{ term: TERM, index: 5, snapshotTerm: 1 }]);
  });

  it.each([
    ['the installation of another snapshot', snapshotResponse({ index: 1, installed: true })],
    ['a request for the chunk in flight', snapshotResponse({ index, offset: CHUNK_BYTES })],
    ['a request beyond the end', snapshotResponse({ index, offset: SNAPSHOT_DATA.length })],
    ['an old acknowledgement', appendResponse({ index: 1 })],
    ['an old rejection', appendResponse({ index: 1, accepted: false })],
  ])('ignores %s', (_, response) => {
    expect(sending().receive('n3', response)).toEqual([]);
  });

  it('ignores a repeated response after the installation', () => {
    const n1 = sending();
    const installed = snapshotResponse({ index, installed: true });
    n1.receive('n3', installed);

    expect(n1.receive('n3', installed)).toEqual([]);
  });

  it('starts over for a follower that has restarted', () => {
    const effects = sending().receive('n3', snapshotResponse({ index, offset: 0 }));

    expect(sentTo('n3', effects)).toMatchObject([{ kind: 'snapshot', offset: 0 }]);
  });

  it('repeats a lost chunk after half an election timeout', () => {
    const n1 = sending();
    n1.handle({ kind: 'unreachable', peer: 'n3' });

    n1.nowMs += ELECTION_TIMEOUT_MS / 2 - 1;
    expect(n1.receive('n3', heartbeatResponse())).toEqual([]);

    n1.nowMs += 1;
    expect(sentTo('n3', n1.receive('n3', heartbeatResponse()))).toMatchObject([{ offset: CHUNK_BYTES }]);
    expect(n1.receive('n3', heartbeatResponse())).toEqual([]);
  });
});
