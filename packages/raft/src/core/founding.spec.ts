import { DrivenCore, sentTo, writesOf } from '../../test/driven-core';
import {
  HEARTBEAT_MS,
  HISTORY,
  TERM,
  append,
  compactedTo,
  configEntry,
  configuration,
  heartbeat,
  snapshotChunk,
  timeoutNow,
  vote,
} from '../../test/samples';

const PROVISIONAL = { id: 'b', committedIndex: 0 };

function withProvisionalHistory(): DrivenCore {
  const hardState = { term: TERM, votedFor: undefined, history: PROVISIONAL };
  return new DrivenCore({ hardState, entries: [configEntry(configuration(1, ['n1', 'n2']))] });
}

it('removes a failed founding from the disk and from the configuration', () => {
  const n1 = withProvisionalHistory();

  const effects = n1.receive('n2', heartbeat());

  expect(writesOf(effects)).toMatchObject([{ truncateAfter: 0 }, { hardState: { history: HISTORY } }]);
  expect(n1.state.configuration.voters).toEqual(['n1', 'n2', 'n3']);
});

it('gives up a provisional history for the provisional one of its leader', () => {
  const history = { id: 'c', committedIndex: 0 };

  const effects = withProvisionalHistory().receive('n2', heartbeat({ history }));

  expect(writesOf(effects)).toMatchObject([{ truncateAfter: 0 }, { hardState: { history } }]);
});

it('keeps the log when its history becomes final', () => {
  const history = { ...PROVISIONAL, committedIndex: 1 };

  const effects = withProvisionalHistory().receive('n2', heartbeat({ history }));

  expect(writesOf(effects)).toEqual([{ hardState: { term: TERM, history }, entries: [] }]);
});

it.each([
  ['a leader of the same history', heartbeat({ history: PROVISIONAL })],
  ['a leader without a history', heartbeat({ history: undefined })],
  ['a stale leader of another history', heartbeat({ term: TERM - 1 })],
])('keeps a provisional history when it hears %s', (_, message) => {
  expect(writesOf(withProvisionalHistory().receive('n2', message))).toEqual([]);
});

it('completes the founding of an earlier leader instead of founding again', () => {
  const hardState = { term: TERM - 1, votedFor: undefined, history: PROVISIONAL };
  const n1 = DrivenCore.elected({ hardState, entries: [configEntry(configuration(1, ['n1', 'n2']), 1)] });

  expect(writesOf(n1.acknowledge('n2'))).toMatchObject([{ hardState: { history: { id: 'b', committedIndex: 2 } } }]);
});

it('does not take a restored snapshot for a committed founding', () => {
  const hardState = { term: TERM - 1, votedFor: undefined };
  const n1 = DrivenCore.elected({ hardState, entries: [], ...compactedTo(5, { term: 1 }) });

  expect(sentTo('n2', n1.tick(HEARTBEAT_MS))).toMatchObject([{ history: { committedIndex: 0 } }]);
});

it('tells a joining node the current commit index, which it must reach before it campaigns', () => {
  expect(sentTo('n2', DrivenCore.leader().tick(HEARTBEAT_MS))).toMatchObject([{ history: { committedIndex: 2 } }]);
});

it.each([append(), heartbeat(), snapshotChunk(), timeoutNow(), vote({ transfer: true })])(
  'drops a $kind of any other history once its own is final',
  (message) => {
    const n1 = new DrivenCore();
    const foreign = { id: 'b', committedIndex: 1 };

    expect(n1.receive('n2', { ...message, history: foreign })).toMatchObject([{ kind: 'history-rejected' }]);
    expect(n1.receive('n2', { ...message, history: PROVISIONAL })).toEqual([]);
    expect(n1.receive('n2', { ...message, history: undefined })).toEqual([]);
  },
);
