import { DrivenCore, sentTo, writesOf } from '../../test/driven-core';
import {
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  TERM,
  appendResponse,
  entriesBetween,
  entry,
  heartbeatResponse,
  snapshotResponse,
} from '../../test/samples';
import { nextDeadlineMs } from './step';

const rejectionOf = (index: number) => appendResponse({ accepted: false, index, hintIndex: 2, hintTerm: TERM });

/** Entries 3 and 4 are in flight, which is the limit, and 5 waits. */
function withFullPipeline(): DrivenCore {
  const n1 = DrivenCore.leader({ maxInFlight: 2 });
  for (let index = 3; index <= 5; index++) n1.propose();
  return n1;
}

it('persists a proposal behind the log', () => {
  expect(writesOf(DrivenCore.leader().propose())).toEqual([{ truncateAfter: 2, entries: [entry(3)] }]);
});

it('sends beyond maxInFlight appends only as they are acknowledged', () => {
  const n1 = withFullPipeline();

  expect(n1.receive('n2', appendResponse({ index: 2 }))).toEqual([]);
  expect(sentTo('n2', n1.receive('n2', appendResponse({ index: 3 })))).toMatchObject([{ entries: [entry(5)] }]);
  expect(sentTo('n2', n1.propose())).toEqual([]);
});

it('checks with an empty append whether the appends in flight were lost', () => {
  const effects = withFullPipeline().receive('n2', heartbeatResponse());

  expect(sentTo('n2', effects)).toMatchObject([{ prevIndex: 4, entries: [] }]);
});

it('sends lost entries again, once', () => {
  const n1 = withFullPipeline();

  expect(sentTo('n2', n1.receive('n2', rejectionOf(3)))).toMatchObject([{ entries: entriesBetween(3, 5) }]);
  expect(n1.receive('n2', rejectionOf(4))).toEqual([]);
  expect(sentTo('n2', n1.propose())).toEqual([]);
});

it('does not count a rejection for the commit', () => {
  const n1 = withFullPipeline();
  n1.acknowledge();

  n1.receive('n2', rejectionOf(4));

  expect(n1.state.commitIndex).toBe(2);
});

it('ignores the rejection of an entry that the follower has since acknowledged', () => {
  expect(withFullPipeline().receive('n2', rejectionOf(2))).toEqual([]);
});

it('keeps the highest acknowledgement when responses are reordered', () => {
  const n1 = withFullPipeline();
  n1.receive('n2', appendResponse({ index: 4 }));
  n1.receive('n2', appendResponse({ index: 3 }));

  n1.acknowledge();

  expect(n1.state.commitIndex).toBe(4);
});

it('commits an entry of an earlier term only with one of its own term', () => {
  const n1 = DrivenCore.elected();

  n1.receive('n2', appendResponse({ index: 1 }));
  expect(n1.state.commitIndex).toBe(0);

  n1.acknowledge('n2');
  expect(n1.state.commitIndex).toBe(2);
});

it.each([appendResponse(), heartbeatResponse(), snapshotResponse()])(
  'leads for one more election timeout after a $kind',
  (response) => {
    const n1 = DrivenCore.leader();
    n1.tick(ELECTION_TIMEOUT_MS);
    n1.receive('n2', response);

    n1.tick(ELECTION_TIMEOUT_MS);
    expect(n1.state.role).toBe('leader');

    n1.tick(ELECTION_TIMEOUT_MS);
    expect(n1.state.role).toBe('follower');
  },
);

it('sends one heartbeat per interval', () => {
  const n1 = DrivenCore.elected();

  for (let round = 1; round <= ELECTION_TIMEOUT_MS / HEARTBEAT_MS + 1; round++) {
    expect(nextDeadlineMs(n1.state)).toBe(n1.nowMs + HEARTBEAT_MS);
    expect(n1.tick(HEARTBEAT_MS - 1)).toEqual([]);
    expect(sentTo('n2', n1.tick(1))).toMatchObject([{ kind: 'heartbeat', round }]);
  }
});
