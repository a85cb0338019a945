import { Fixture, LOG_END, MASTER_EPOCH, MESSAGE_END, SET_EPOCH } from '../../test/sync-state-fixture';
import { LOST_PROPOSAL_MS, RETRY_PROPOSAL_MS } from './sync-state-set';

const PAST_STALL_MS = 2501;
const TWO_COPIES = { allAckInSyncStateSet: false, inSyncReplicas: 2 };

function connected(ids: number[], options = {}): Fixture {
  const fixture = new Fixture(ids, options);
  for (const id of ids.slice(1)) fixture.connect(id, { ack: LOG_END });
  return fixture;
}

describe('with two copies, a send is not acknowledged by', () => {
  it('a slave whose addition is only proposed', () => {
    const fixture = connected([1, 2], TWO_COPIES);
    fixture.connect(3, { ack: LOG_END });
    fixture.propose();

    fixture.write(MESSAGE_END);
    fixture.ack(3, MESSAGE_END);

    expect(fixture.set).toMatchObject({ ackedOffset: LOG_END, confirmOffset: LOG_END });
  });

  it('a member that the controller may have removed', () => {
    const fixture = connected([1, 2, 3], TWO_COPIES);
    const { set } = fixture;
    fixture.disconnect(3);
    set.proposalCompleted(fixture.propose(), { kind: 'unknown' }, fixture.nowMs);
    fixture.advance(RETRY_PROPOSAL_MS).connect(3, { ack: LOG_END });
    expect(set.takeProposal(fixture.nowMs)).toBeUndefined();

    fixture.write(MESSAGE_END);
    fixture.ack(3, MESSAGE_END);
    expect(set).toMatchObject({ ackedOffset: LOG_END, mayHaveShrunk: true });

    fixture.ack(2, MESSAGE_END);
    expect(set.ackedOffset).toBe(MESSAGE_END);
  });

  it('a member that is about to leave, until it is clear that it stays', () => {
    const fixture = new Fixture([1, 2, 3], TWO_COPIES);
    const { set, nowMs } = fixture;
    fixture.connect(2, { ack: LOG_END - 1 });
    fixture.connect(3, { ack: LOG_END });
    fixture.disconnect(3);
    expect(set.takeProposal(nowMs)).toBeUndefined();

    fixture.write(MESSAGE_END);
    fixture.connect(3, { ack: MESSAGE_END });
    expect(set.ackedOffset).toBe(LOG_END);

    set.takeProposal(nowMs);
    expect(set.ackedOffset).toBe(MESSAGE_END);
  });
});

describe('a proposal with an unknown outcome', () => {
  function afterLostAddition(): Fixture {
    const fixture = connected([1]);
    fixture.connect(2, { ack: LOG_END });
    fixture.set.proposalCompleted(fixture.propose(), { kind: 'unknown' }, fixture.nowMs);
    return fixture.advance(LOST_PROPOSAL_MS);
  }

  it.each<[string, (fixture: Fixture) => unknown]>([
    ['a notification', ({ set }) => set.adopt({ ids: [1], setEpoch: SET_EPOCH })],
    ['a poll that was sent too early', ({ set, nowMs }) => set.adopt({ ids: [1], setEpoch: SET_EPOCH }, nowMs - 1)],
    ['a poll with an older set', ({ set, nowMs }) => set.adopt({ ids: [1], setEpoch: SET_EPOCH - 1 }, nowMs)],
    ['a set without this master', ({ set, nowMs }) => set.adopt({ ids: [3], setEpoch: SET_EPOCH + 1 }, nowMs)],
  ])('is not resolved by %s', (_name, adopt) => {
    const fixture = afterLostAddition();

    expect(adopt(fixture)).toBe(false);
    expect(fixture.set.union).toEqual([1, 2]);
  });

  it('is not resolved by a poll while it is being repeated', () => {
    const fixture = afterLostAddition();
    fixture.propose();

    fixture.set.adopt({ ids: [1], setEpoch: SET_EPOCH }, fixture.nowMs);

    expect(fixture.set.union).toEqual([1, 2]);
  });

  it.each([SET_EPOCH, SET_EPOCH + 1])('does not affect later ones once set epoch %i has resolved it', (setEpoch) => {
    const fixture = afterLostAddition();
    fixture.set.adopt({ ids: [1], setEpoch }, fixture.nowMs);

    fixture.set.proposalCompleted(fixture.propose(), { kind: 'rejected' }, fixture.nowMs);

    expect(fixture.set.union).toEqual([1]);
  });
});

it('the late rejection of a proposal of an earlier epoch leaves the present one in flight', () => {
  const fixture = connected([1]);
  fixture.connect(2, { ack: LOG_END });
  const earlier = fixture.propose();
  fixture.renew({ members: [1], masterEpoch: MASTER_EPOCH + 1, setEpoch: SET_EPOCH + 1, confirmOffset: LOG_END });
  const present = fixture.propose();

  fixture.set.proposalCompleted(earlier, { kind: 'rejected' }, fixture.nowMs);

  expect(fixture.set.inFlight).toBe(present);
});

describe('a joining slave that lacks confirmed messages', () => {
  function joining(): Fixture {
    const fixture = connected([1]);
    fixture.connect(2);
    fixture.write(MESSAGE_END - 1);
    fixture.write(MESSAGE_END);
    fixture.ack(2, MESSAGE_END - 1);
    return fixture;
  }

  it('is proposed only with their last byte', () => {
    const fixture = joining();
    expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();

    fixture.ack(2, MESSAGE_END);
    expect(fixture.propose().ids).toEqual([1, 2]);
  });

  it('delays sends for one second at most, and then has to wait', () => {
    const fixture = joining();
    const { set } = fixture;
    set.takeProposal(fixture.advance(1000).nowMs);
    expect(set.union).toEqual([1, 2]);

    set.takeProposal(fixture.advance(1).nowMs);
    fixture.ack(2, MESSAGE_END);
    expect(set.union).toEqual([1]);
  });

  it('starts again in a new epoch', () => {
    const fixture = joining();

    fixture.renew({ members: [1], masterEpoch: MASTER_EPOCH + 1, setEpoch: SET_EPOCH + 1, confirmOffset: LOG_END });

    expect(fixture.set.union).toEqual([1]);
  });

  it('stops joining if the controller already lists it', () => {
    const { set } = joining();

    set.adopt({ ids: [2, 1], setEpoch: SET_EPOCH + 1 });

    expect(set.ids).toEqual([1, 2]);
    expect(set.brokenInvariant()).toBeUndefined();
  });
});

it('a member that reconnects as a learner leaves', () => {
  const fixture = connected([1, 2]);

  fixture.reconnect(2, { ack: LOG_END, isLearner: true });

  expect(fixture.propose().ids).toEqual([1]);
});

it('a stalled member stays if the only other slave leaves', () => {
  const fixture = connected([1, 2, 3]);
  fixture.write(MESSAGE_END);

  fixture.advance(PAST_STALL_MS).disconnect(3);

  expect(fixture.propose().ids).toEqual([1, 2]);
});

it.each([
  [{ allAckInSyncStateSet: true, inSyncReplicas: 2 }, [2], true],
  [{ allAckInSyncStateSet: true }, [], false],
  [{ allAckInSyncStateSet: false }, [2], true],
  [TWO_COPIES, [2], false],
  [TWO_COPIES, [2, 3], true],
])('with %j and acks from %j, a master of three has a healthy successor: %s', (options, healthyIds, expected) => {
  const fixture = connected([1, 2, 3], options);
  fixture.write(MESSAGE_END);
  for (const id of healthyIds) fixture.ack(id, MESSAGE_END);

  expect(fixture.set.hasHealthySuccessor(fixture.nowMs + PAST_STALL_MS)).toBe(expected);
});

it('a rejected removal is repeated only after a delay', () => {
  const fixture = connected([1, 2]);
  fixture.disconnect(2);

  fixture.set.proposalCompleted(fixture.propose(), { kind: 'rejected' }, fixture.nowMs);

  expect(fixture.set.takeProposal(fixture.nowMs + RETRY_PROPOSAL_MS - 1)).toBeUndefined();
  expect(fixture.advance(RETRY_PROPOSAL_MS).propose().ids).toEqual([1]);
});

it('a new epoch does not lower the confirm offset, on which the next removal relies', () => {
  const fixture = connected([1, 2]);
  fixture.disconnect(2);

  fixture.renew({
    members: [1, 2],
    masterEpoch: MASTER_EPOCH + 1,
    setEpoch: SET_EPOCH + 1,
    confirmOffset: LOG_END - 1,
  });

  expect(fixture.set.confirmOffset).toBe(LOG_END);
});
