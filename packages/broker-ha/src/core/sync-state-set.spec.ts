import { CONFIRMED, Fixture, LOG_END, MASTER_EPOCH, MESSAGE_END, SET_EPOCH } from '../../test/sync-state-fixture';
import { LOST_PROPOSAL_MS, RETRY_PROPOSAL_MS, type Proposal, type SyncStateSetOptions } from './sync-state-set';

describe('below minInSyncReplicas', () => {
  function shrunk(options: Partial<SyncStateSetOptions> = {}, hasEligibleReplicas = true): Fixture {
    const fixture = new Fixture([1, 2], { minInSyncReplicas: 2, ...options });
    fixture.connect(2, { ack: LOG_END });
    fixture.write(MESSAGE_END);
    fixture.disconnect(2);
    const proposal = fixture.propose();
    expect(proposal).toMatchObject({ ids: [1], heldConfirmOffset: LOG_END });
    fixture.set.proposalCompleted(
      proposal,
      { kind: 'accepted', ids: [1], setEpoch: SET_EPOCH + 1, hasEligibleReplicas },
      fixture.nowMs,
    );
    return fixture;
  }

  it('the confirm offset is held while the controller may elect the member that left', () => {
    const { set, nowMs } = shrunk();
    expect([set.confirmOffset, set.takeProposal(nowMs)]).toEqual([LOG_END, undefined]);
  });

  it('it is not held for a Java controller', () => {
    const { set, nowMs } = shrunk({}, false);
    expect([set.confirmOffset, set.takeProposal(nowMs)]).toEqual([MESSAGE_END, undefined]);
  });

  it('with a lower minInSyncReplicas, it advances only after the controller has released the hold', () => {
    const fixture = shrunk();
    fixture.options.minInSyncReplicas = 1;
    const proposal = fixture.propose();
    expect([proposal.ids, proposal.heldConfirmOffset, fixture.set.confirmOffset]).toEqual([[1], undefined, LOG_END]);
    fixture.accepted(proposal);
    expect(fixture.set.confirmOffset).toBe(MESSAGE_END);
  });
});

describe('confirm offset', () => {
  it('alone: the end of the written log', () => {
    const { set } = new Fixture([1]);
    expect(set.confirmOffset).toBe(LOG_END);
    set.appended(MESSAGE_END);
    expect([set.confirmOffset, set.ackedOffset]).toEqual([MESSAGE_END, MESSAGE_END]);
  });

  it('does not advance while a member has not reported', () => {
    const fixture = new Fixture([1, 2, 3]);
    fixture.connect(2, { ack: LOG_END });
    expect(fixture.set.confirmOffset).toBe(CONFIRMED);
    fixture.connect(3);
    expect(fixture.set.confirmOffset).toBe(CONFIRMED);
    fixture.ack(3, LOG_END - 50);
    expect(fixture.set.confirmOffset).toBe(LOG_END - 50);
  });

  it('does not decrease when a member reconnects with a shorter log', () => {
    const fixture = new Fixture([1, 2]);
    fixture.connect(2, { ack: LOG_END });
    expect(fixture.set.confirmOffset).toBe(LOG_END);
    fixture.reconnect(2, { ack: LOG_END - 600 });
    expect(fixture.set.confirmOffset).toBe(LOG_END);

    // Nothing has been sent on the new connection, so this ack cannot be true.
    fixture.set.appended(LOG_END + 200);
    expect(fixture.ack(2, MESSAGE_END)).toBe(false);
    expect(fixture.set.confirmOffset).toBe(LOG_END);
  });
});

describe('ack-from-nobody', () => {
  it('non-members, learners and old connections do not count', () => {
    const fixture = new Fixture([1, 2]);
    const withoutHandshake = 9;
    expect(fixture.ack(withoutHandshake, LOG_END)).toBe(true);
    fixture.connect(5, { ack: LOG_END, isLearner: true });
    fixture.connect(2, { ack: LOG_END - 50 });
    fixture.reconnect(2, { ack: LOG_END - 40 });
    fixture.ackOnOldConnection(2, LOG_END);
    expect(fixture.set.confirmOffset).toBe(LOG_END - 40);
    expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
  });

  it('an ack above what was sent is rejected', () => {
    const fixture = new Fixture([1, 2]);
    fixture.connect(2, { ack: LOG_END });
    expect(fixture.ack(2, LOG_END + 1)).toBe(false);
    fixture.write(LOG_END + 500);
    expect(fixture.ack(2, LOG_END + 500)).toBe(true);
  });

  it('two connections of one slave are one ack', () => {
    const fixture = new Fixture([1, 2, 3], { allAckInSyncStateSet: false, inSyncReplicas: 3 });
    fixture.connect(2, { ack: LOG_END });
    fixture.reconnect(2, { ack: LOG_END });
    expect(fixture.set.ackedOffset).toBe(CONFIRMED);
    fixture.connect(3, { ack: LOG_END });
    expect(fixture.set.ackedOffset).toBe(LOG_END);
  });
});

describe('expand-window', () => {
  it('requires acks of old and new members once proposed, even if the response is lost', () => {
    const fixture = new Fixture([1]);
    fixture.connect(2, { ack: LOG_END });
    const proposal = fixture.propose();
    expect(proposal).toEqual({ masterEpoch: MASTER_EPOCH, baseSetEpoch: SET_EPOCH, ids: [1, 2] });
    fixture.set.appended(LOG_END + 200);
    expect(fixture.set.ackedOffset).toBe(LOG_END);
    fixture.set.proposalCompleted(proposal, { kind: 'unknown' }, fixture.nowMs);
    fixture.disconnect(2);
    fixture.set.appended(LOG_END + 300);
    expect([fixture.set.union, fixture.set.ackedOffset]).toEqual([[1, 2], LOG_END]);
  });

  it('an unknown outcome is resolved by a newer set, not by an early poll with the old set', () => {
    const fixture = new Fixture([1]);
    fixture.connect(2, { ack: LOG_END });
    fixture.set.proposalCompleted(fixture.propose(), { kind: 'unknown' }, fixture.nowMs);
    fixture.set.adopt({ ids: [1], setEpoch: SET_EPOCH }, fixture.nowMs + 5);
    expect(fixture.set.union).toEqual([1, 2]);
    fixture.set.adopt({ ids: [1, 2], setEpoch: SET_EPOCH + 1 }, fixture.nowMs + 10);
    expect([fixture.set.ids, fixture.set.union]).toEqual([
      [1, 2],
      [1, 2],
    ]);
  });

  it('an unknown outcome is resolved by a late poll with the old set', () => {
    const fixture = new Fixture([1]);
    fixture.connect(2, { ack: LOG_END });
    fixture.set.proposalCompleted(fixture.propose(), { kind: 'unknown' }, fixture.nowMs);
    fixture.disconnect(2);
    fixture.advance(LOST_PROPOSAL_MS);
    fixture.set.adopt({ ids: [1], setEpoch: SET_EPOCH }, fixture.nowMs);
    expect(fixture.set.union).toEqual([1]);
  });

  it('a rejection resolves its own proposal, but not an earlier unknown one', () => {
    const fixture = new Fixture([1]);
    fixture.connect(2, { ack: LOG_END });
    fixture.set.proposalCompleted(fixture.propose(), { kind: 'rejected' }, fixture.nowMs);
    expect(fixture.set.union).toEqual([1]);
    fixture.advance(RETRY_PROPOSAL_MS);
    fixture.set.proposalCompleted(fixture.propose(), { kind: 'unknown' }, fixture.nowMs);
    fixture.advance(RETRY_PROPOSAL_MS);
    fixture.set.proposalCompleted(fixture.propose(), { kind: 'rejected' }, fixture.nowMs);
    expect(fixture.set.union).toEqual([1, 2]);
  });

  it('under load, a lagging joining replica is awaited, then proposed at the confirm offset', () => {
    const fixture = new Fixture([1]);
    fixture.connect(2, { ack: LOG_END - 10 });
    expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
    fixture.write(LOG_END + 10);
    fixture.advance(10).ack(2, LOG_END + 10);
    fixture.set.appended(MESSAGE_END);
    expect([fixture.set.union, fixture.set.confirmOffset]).toEqual([[1, 2], LOG_END + 10]);
    expect(fixture.propose().ids).toEqual([1, 2]);
  });

  it('a stalled joining replica is dropped', () => {
    const fixture = new Fixture([1], { allAckInSyncStateSet: false });
    fixture.connect(2, { ack: LOG_END });
    fixture.disconnect(2);
    expect(fixture.set.union).toEqual([1]);
  });
});

describe('joining replicas', () => {
  it('are proposed one at a time; a rejected one is retried with backoff and blocks no other', () => {
    const fixture = new Fixture([1]);
    fixture.connect(8, { ack: LOG_END });
    fixture.connect(2, { ack: LOG_END });
    const first = fixture.propose();
    expect(first.ids).toEqual([1, 8]);
    fixture.set.proposalCompleted(first, { kind: 'rejected' }, fixture.nowMs);
    const second = fixture.advance(RETRY_PROPOSAL_MS).propose();
    expect(second.ids).toEqual([1, 2]);
    fixture.accepted(second);
    const triesMs: number[] = [];
    for (const beganMs = fixture.nowMs; fixture.nowMs < beganMs + 20_000; fixture.advance(100)) {
      fixture.ack(8, LOG_END);
      fixture.ack(2, LOG_END);
      const again = fixture.set.takeProposal(fixture.nowMs);
      if (again === undefined) continue;
      expect(again.ids).toEqual([1, 2, 8]);
      triesMs.push(fixture.nowMs - beganMs);
      fixture.set.proposalCompleted(again, { kind: 'rejected' }, fixture.nowMs);
    }
    expect(triesMs.length).toBeGreaterThan(3);
    expect(triesMs.length).toBeLessThan(9);
  });
});

describe('hung-slave-stalls', () => {
  interface Stalls {
    /** The time from each eviction to the slave's next ack. */
    readonly respondsAfterMs: number;
    readonly evictions: number;
    /** The time from that ack to the next stall. */
    readonly quietMs?: number;
  }

  /** The stall durations after which slave 3 is evicted, when it acks again after each eviction. */
  function timeoutsOf({ respondsAfterMs, evictions, quietMs = 0 }: Stalls): number[] {
    const fixture = new Fixture([1, 2, 3], { stalledMs: 600, lateMs: 0 });
    const found: number[] = [];
    for (let end = MESSAGE_END; found.length < evictions; end += 100) {
      fixture.set.adopt({ ids: [1, 2, 3], setEpoch: fixture.set.epoch + 1 });
      fixture.connect(2, { ack: fixture.set.written });
      if (found.length === 0) fixture.connect(3, { ack: fixture.set.written });
      else fixture.ack(3, fixture.set.written);
      fixture.advance(quietMs).set.takeProposal(fixture.nowMs);
      fixture.write(end);
      const beganMs = fixture.nowMs;
      let proposal: Proposal | undefined;
      while (proposal === undefined) {
        fixture.advance(50).ack(2, end);
        proposal = fixture.set.takeProposal(fixture.nowMs);
      }
      found.push(fixture.nowMs - beganMs);
      fixture.accepted(proposal);
      fixture.advance(respondsAfterMs);
    }
    return found;
  }

  it('the timeout returns to normal after a period without evictions', () => {
    expect(timeoutsOf({ respondsAfterMs: 500, evictions: 3, quietMs: 600_000 })).toEqual([650, 650, 650]);
  });

  it('the timeout of a slow slave grows up to four times', () => {
    expect(timeoutsOf({ respondsAfterMs: 500, evictions: 4 })).toEqual([650, 1250, 2450, 2450]);
  });

  it('the timeout of a hung slave does not grow', () => {
    expect(timeoutsOf({ respondsAfterMs: 10_000, evictions: 3 })).toEqual([650, 650, 650]);
  });
});

describe('two-slaves-leave', () => {
  it('both leave in one proposal, or one after the other under fresh epochs; neither is added back', () => {
    const fixture = new Fixture([1, 2, 3]);
    fixture.connect(2, { ack: LOG_END });
    fixture.connect(3, { ack: LOG_END });
    fixture.disconnect(2);
    const first = fixture.propose();
    expect(first.ids).toEqual([1, 3]);
    fixture.disconnect(3);
    expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
    fixture.accepted(first);
    expect(fixture.propose()).toEqual({
      masterEpoch: MASTER_EPOCH,
      baseSetEpoch: SET_EPOCH + 1,
      ids: [1],
      syncedOffset: LOG_END,
    });
  });

  it('the late close of an old connection removes no member', () => {
    const fixture = new Fixture([1, 2]);
    fixture.connect(2, { ack: LOG_END });
    fixture.reconnect(2, { ack: LOG_END });
    fixture.closeOldConnection(2);
    expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
  });
});

describe('a master that is elected again', () => {
  it.each([
    ['keeps the acks of its slaves in the next epoch', MASTER_EPOCH + 1, [1, 2]],
    ['forgets them after an epoch that may have had another master', MASTER_EPOCH + 2, undefined],
  ])('%s', (_name, masterEpoch, proposed) => {
    const fixture = new Fixture([1, 2]);
    fixture.connect(2, { ack: LOG_END });
    fixture.renew({ members: [1], masterEpoch, setEpoch: SET_EPOCH + 2, confirmOffset: LOG_END });
    fixture.ack(2, LOG_END);
    expect(fixture.set.takeProposal(fixture.nowMs)?.ids).toEqual(proposed);
  });
});

describe('late responses', () => {
  it('to a proposal of an earlier epoch change nothing', () => {
    const fixture = new Fixture([1, 2]);
    fixture.connect(2, { ack: LOG_END });
    fixture.disconnect(2);
    const old = fixture.propose();
    fixture.renew({ members: [1], masterEpoch: MASTER_EPOCH + 1, setEpoch: SET_EPOCH + 2, confirmOffset: LOG_END });
    fixture.accepted(old);
    expect([fixture.set.ids, fixture.set.epoch]).toEqual([[1], SET_EPOCH + 2]);
  });
});

describe('shrinking', () => {
  it('after haMaxTimeSlaveNotCatchup; hung-slave-stalls: sooner if enough members remain', () => {
    for (const { minInSyncReplicas, afterMs } of [
      { minInSyncReplicas: 2, afterMs: 2501 },
      { minInSyncReplicas: 3, afterMs: 15_001 },
    ]) {
      const fixture = new Fixture([1, 2, 3], { minInSyncReplicas });
      fixture.connect(2, { ack: LOG_END });
      fixture.connect(3, { ack: LOG_END });
      fixture.write(MESSAGE_END);
      fixture.advance(afterMs - 1).ack(3, MESSAGE_END);
      expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
      fixture.advance(1);
      expect(fixture.propose().ids).toEqual([1, 3]);
    }
  });

  it('members of a resumed mastership get a moment to connect', () => {
    const fixture = new Fixture([1, 2]);
    expect(fixture.advance(3000).set.takeProposal(fixture.nowMs)).toBeUndefined();
    expect(fixture.advance(1).propose().ids).toEqual([1]);
  });

  it('below minInSyncReplicas, sends are neither accepted nor acknowledged', () => {
    const fixture = new Fixture([1, 2], { minInSyncReplicas: 2 });
    fixture.connect(2, { ack: LOG_END });
    fixture.write(MESSAGE_END);
    fixture.disconnect(2);
    fixture.accepted(fixture.propose());
    expect(fixture.set).toMatchObject({ ackedOffset: LOG_END, confirmOffset: MESSAGE_END });
    expect(fixture.set.enough()).toBe(false);
  });
});

it('with inSyncReplicas=2, a member is replaced only when those that stay have two copies', () => {
  const fixture = new Fixture([1, 2, 3], { allAckInSyncStateSet: false, inSyncReplicas: 2 });
  fixture.connect(2, { ack: LOG_END });
  fixture.connect(3, { ack: CONFIRMED });
  fixture.connect(4, { ack: LOG_END });
  fixture.disconnect(2);
  expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
  fixture.ack(3, LOG_END);
  expect(fixture.propose().ids).toEqual([1, 3, 4]);
});
