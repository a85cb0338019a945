import { DrivenCore, sentTo, writesOf } from '../../test/driven-core';
import {
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  TERM,
  append,
  appendResponse,
  compactedTo,
  entriesBetween,
  entry,
  heartbeat,
  snapshotChunk,
  vote,
} from '../../test/samples';

const INVARIANT = expect.objectContaining({ code: 'INVARIANT' });
const withFourEntries = () => new DrivenCore({ entries: entriesBetween(1, 4, 1) });

it.each([2, 4, 5])('replaces its log from the first differing entry, %d, before it acknowledges', (first) => {
  const n1 = withFourEntries();

  const effects = n1.receive('n2', append({ entries: [...entriesBetween(2, first - 1, 1), entry(first)] }));

  expect(effects).toMatchObject([
    { kind: 'persist', batch: { truncateAfter: first - 1, entries: [entry(first)] } },
    { kind: 'send', message: { accepted: true, index: first }, after: 'persist' },
    { kind: 'status' },
  ]);
  expect([n1.state.log.stableIndex, n1.state.log.lastIndex]).toEqual([first - 1, first]);
});

it('acknowledges and commits only what an append shows to match', () => {
  const n1 = withFourEntries();

  const effects = n1.receive('n2', append({ entries: [entry(2, 1)], commitIndex: 4 }));

  expect(sentTo('n2', effects)).toEqual([appendResponse({ index: 2 })]);
  expect(writesOf(effects)).toEqual([]);
  expect(n1.state.commitIndex).toBe(2);
});

it('responds to an append below its snapshot with its commit index', () => {
  const n1 = new DrivenCore({ ...compactedTo(5), entries: [entry(6)] });

  expect(sentTo('n2', n1.receive('n2', append()))).toEqual([appendResponse({ index: 5 })]);
});

it('never lowers its commit index', () => {
  const n1 = withFourEntries();
  n1.receive('n2', heartbeat({ commitIndex: 3 }));

  n1.receive('n2', heartbeat({ commitIndex: 1 }));

  expect(n1.state.commitIndex).toBe(3);
});

it('stops rather than overwrite a committed entry', () => {
  const n1 = withFourEntries();
  n1.receive('n2', heartbeat({ commitIndex: 1 }));

  expect(() => n1.receive('n2', append({ entries: [entry(1)] }))).toThrow(INVARIANT);
});

it('stops if its term has a second leader', () => {
  const n1 = new DrivenCore();
  n1.receive('n2', heartbeat());

  expect(() => n1.receive('n3', heartbeat())).toThrow(INVARIANT);
});

it.each([append(), heartbeat(), snapshotChunk()])('renews the lease of its leader with each $kind', (message) => {
  const n1 = new DrivenCore();
  n1.receive('n2', heartbeat());
  n1.nowMs += HEARTBEAT_MS;

  n1.receive('n2', message);

  expect(n1.tick(ELECTION_TIMEOUT_MS - 1)).toEqual([]);
  expect(n1.receive('n3', vote({ term: TERM + 1 }))).toEqual([]);
});
