import { Fixture } from '../../test/sync-state-fixture';
import { LOST_PROPOSAL_MS, RETRY_PROPOSAL_MS, type Proposal, type SyncStateSetOptions } from './sync-state-set';

describe('below minInSyncReplicas', () => {
  function shrunk(options: Partial<SyncStateSetOptions> = {}, hasEligibleReplicas = true): Fixture {
    const fixture = new Fixture([1, 2], { minInSyncReplicas: 2, ...options });
    fixture.connect(2, 1000);
    fixture.write(1100);
    fixture.set.closed(2, 20);
    const proposal = fixture.propose();
    expect(proposal).toMatchObject({ ids: [1], heldConfirmOffset: 1000 });
    fixture.set.proposalCompleted(
      proposal,
      { kind: 'accepted', ids: [1], setEpoch: 8, hasEligibleReplicas },
      fixture.nowMs,
    );
    return fixture;
  }

  it('the confirm offset is held while the controller may elect the member that left', () => {
    const { set, nowMs } = shrunk();
    expect([set.confirmOffset, set.takeProposal(nowMs)]).toEqual([1000, undefined]);
  });

  it('it is not held for a Java controller', () => {
    const { set, nowMs } = shrunk({}, false);
    expect([set.confirmOffset, set.takeProposal(nowMs)]).toEqual([1100, undefined]);
  });

  it('with a lower minInSyncReplicas, it advances only after the controller has released the hold', () => {
    const fixture = shrunk();
    fixture.options.minInSyncReplicas = 1;
    const proposal = fixture.propose();
    expect([proposal.ids, proposal.heldConfirmOffset, fixture.set.confirmOffset]).toEqual([[1], undefined, 1000]);
    fixture.accepted(proposal);
    expect(fixture.set.confirmOffset).toBe(1100);
  });
});

describe('confirm offset', () => {
  it('alone: the end of the written log', () => {
    const { set } = new Fixture([1]);
    expect(set.confirmOffset).toBe(1000);
    set.appended(1100);
    expect([set.confirmOffset, set.ackedOffset]).toEqual([1100, 1100]);
  });

  it('does not advance while a member has not reported', () => {
    const fixture = new Fixture([1, 2, 3]);
    fixture.connect(2, 1000);
    expect(fixture.set.confirmOffset).toBe(900);
    fixture.connect(3);
    expect(fixture.set.confirmOffset).toBe(900);
    fixture.ack(3, 950);
    expect(fixture.set.confirmOffset).toBe(950);
  });

  it('does not decrease when a member reconnects with a shorter log', () => {
    const fixture = new Fixture([1, 2]);
    fixture.connect(2, 1000);
    expect(fixture.set.confirmOffset).toBe(1000);
    fixture.connect(2, 400, 21);
    expect(fixture.set.confirmOffset).toBe(1000);
    fixture.write(1200);
    fixture.ack(2, 1100, 21);
    expect(fixture.set.confirmOffset).toBe(1000);
  });
});

describe('ack-from-nobody', () => {
  it('non-members, learners and old connections do not count', () => {
    const fixture = new Fixture([1, 2]);
    expect(fixture.set.report(9, 90, 1000, 0)).toBe(true);
    fixture.connect(5, 1000, 50, true);
    fixture.connect(2, 950);
    fixture.connect(2, 960, 21);
    fixture.ack(2, 1000, 20);
    expect(fixture.set.confirmOffset).toBe(960);
    expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
  });

  it('an ack above what was sent is rejected', () => {
    const fixture = new Fixture([1, 2]);
    fixture.connect(2, 1000);
    expect(fixture.ack(2, 1001)).toBe(false);
    fixture.set.sent(2, 20, 1500, 1500, 0);
    fixture.set.appended(1500);
    expect(fixture.ack(2, 1500)).toBe(true);
  });

  it('two connections of one slave are one ack', () => {
    const fixture = new Fixture([1, 2, 3], { allAckInSyncStateSet: false, inSyncReplicas: 3 });
    fixture.connect(2, 1000);
    fixture.connect(2, 1000, 21);
    expect(fixture.set.ackedOffset).toBe(900);
    fixture.connect(3, 1000);
    expect(fixture.set.ackedOffset).toBe(1000);
  });
});

describe('expand-window', () => {
  it('requires acks of old and new members once proposed, even if the response is lost', () => {
    const fixture = new Fixture([1]);
    fixture.connect(2, 1000);
    const proposal = fixture.propose();
    expect(proposal).toEqual({ masterEpoch: 4, baseSetEpoch: 7, ids: [1, 2] });
    fixture.set.appended(1200);
    expect(fixture.set.ackedOffset).toBe(1000);
    fixture.set.proposalCompleted(proposal, { kind: 'unknown' }, fixture.nowMs);
    fixture.set.closed(2, 20);
    fixture.set.appended(1300);
    expect([fixture.set.union, fixture.set.ackedOffset]).toEqual([[1, 2], 1000]);
  });

  it('an unknown outcome is resolved by a newer set, not by an early poll with the old set', () => {
    const fixture = new Fixture([1]);
    fixture.connect(2, 1000);
    fixture.set.proposalCompleted(fixture.propose(), { kind: 'unknown' }, fixture.nowMs);
    fixture.set.adopt({ ids: [1], setEpoch: 7 }, fixture.nowMs + 5);
    expect(fixture.set.union).toEqual([1, 2]);
    fixture.set.adopt({ ids: [1, 2], setEpoch: 8 }, fixture.nowMs + 10);
    expect([fixture.set.ids, fixture.set.union]).toEqual([
      [1, 2],
      [1, 2],
    ]);
  });

  it('an unknown outcome is resolved by a late poll with the old set', () => {
    const fixture = new Fixture([1]);
    fixture.connect(2, 1000);
    fixture.set.proposalCompleted(fixture.propose(), { kind: 'unknown' }, fixture.nowMs);
    fixture.set.closed(2, 20);
    fixture.advance(LOST_PROPOSAL_MS);
    fixture.set.adopt({ ids: [1], setEpoch: 7 }, fixture.nowMs);
    expect(fixture.set.union).toEqual([1]);
  });

  it('a rejection resolves its own proposal, but not an earlier unknown one', () => {
    const fixture = new Fixture([1]);
    fixture.connect(2, 1000);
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
    fixture.connect(2, 990);
    expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
    fixture.write(1010);
    fixture.advance(10).ack(2, 1010);
    fixture.set.appended(1100);
    expect([fixture.set.union, fixture.set.confirmOffset]).toEqual([[1, 2], 1010]);
    expect(fixture.propose().ids).toEqual([1, 2]);
  });

  it('a stalled joining replica is dropped', () => {
    const fixture = new Fixture([1], { allAckInSyncStateSet: false });
    fixture.connect(2, 1000);
    fixture.set.closed(2, 20);
    expect(fixture.set.union).toEqual([1]);
  });
});

describe('joining replicas', () => {
  it('are proposed one at a time; a rejected one is retried with backoff and blocks no other', () => {
    const fixture = new Fixture([1]);
    fixture.connect(8, 1000);
    fixture.connect(2, 1000);
    const first = fixture.propose();
    expect(first.ids).toEqual([1, 8]);
    fixture.set.proposalCompleted(first, { kind: 'rejected' }, fixture.nowMs);
    const second = fixture.advance(RETRY_PROPOSAL_MS).propose();
    expect(second.ids).toEqual([1, 2]);
    fixture.accepted(second);
    const triesMs: number[] = [];
    for (const beganMs = fixture.nowMs; fixture.nowMs < beganMs + 20_000; fixture.advance(100)) {
      fixture.ack(8, 1000);
      fixture.ack(2, 1000);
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
  /** The stall durations after which slave 3 is evicted, when it acks again after each eviction. */
  function timeoutMs(responsesAfterMs: number, times: number, quietMs = 0): number[] {
    const fixture = new Fixture([1, 2, 3], { stalledMs: 600, lateMs: 0 });
    const found: number[] = [];
    for (let end = 1100; found.length < times; end += 100) {
      fixture.set.adopt({ ids: [1, 2, 3], setEpoch: fixture.set.epoch + 1 });
      fixture.connect(2, fixture.set.written);
      if (found.length === 0) fixture.connect(3, fixture.set.written);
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
      fixture.advance(responsesAfterMs);
    }
    return found;
  }

  it('the timeout returns to normal after a period without evictions', () => {
    expect(timeoutMs(500, 3, 600_000)).toEqual([650, 650, 650]);
  });

  it('the timeout of a slow slave grows up to four times', () => {
    expect(timeoutMs(500, 4)).toEqual([650, 1250, 2450, 2450]);
  });
  it('the timeout of a hung slave does not grow', () => {
    expect(timeoutMs(10_000, 3)).toEqual([650, 650, 650]);
  });
});

describe('two-slaves-leave', () => {
  it('both leave in one proposal, or one after the other under fresh epochs; neither is added back', () => {
    const fixture = new Fixture([1, 2, 3]);
    fixture.connect(2, 1000);
    fixture.connect(3, 1000);
    fixture.set.closed(2, 20);
    const first = fixture.propose();
    expect(first.ids).toEqual([1, 3]);
    fixture.set.closed(3, 30);
    expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
    fixture.accepted(first);
    expect(fixture.propose()).toEqual({ masterEpoch: 4, baseSetEpoch: 8, ids: [1], syncedOffset: 1000 });
  });

  it('the late close of an old connection removes no member', () => {
    const fixture = new Fixture([1, 2]);
    fixture.connect(2, 1000);
    fixture.connect(2, 1000, 21);
    fixture.set.closed(2, 20);
    expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
  });
});

describe('a master that is elected again', () => {
  it.each([
    ['keeps the acks of its slaves in the next epoch', 5, [1, 2]],
    ['forgets them after an epoch that may have had another master', 6, undefined],
  ])('%s', (_name, masterEpoch, proposed) => {
    const fixture = new Fixture([1, 2]);
    fixture.connect(2, 1000);
    fixture.begin([1], masterEpoch, 9, 1000, true);
    fixture.ack(2, 1000);
    expect(fixture.set.takeProposal(fixture.nowMs)?.ids).toEqual(proposed);
  });
});

describe('late responses', () => {
  it('to a proposal of an earlier epoch change nothing', () => {
    const fixture = new Fixture([1, 2]);
    fixture.connect(2, 1000);
    fixture.set.closed(2, 20);
    const old = fixture.propose();
    fixture.begin([1], 5, 9, 1000, true);
    fixture.accepted(old);
    expect([fixture.set.ids, fixture.set.epoch]).toEqual([[1], 9]);
  });
});

describe('shrinking', () => {
  it('after haMaxTimeSlaveNotCatchup; hung-slave-stalls: sooner if enough members remain', () => {
    for (const [min, afterMs] of [
      [2, 2501],
      [3, 15_001],
    ] as const) {
      const fixture = new Fixture([1, 2, 3], { minInSyncReplicas: min });
      fixture.connect(2, 1000);
      fixture.connect(3, 1000);
      fixture.write(1100);
      fixture.advance(afterMs - 1).ack(3, 1100);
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
    fixture.connect(2, 1000);
    fixture.write(1100);
    fixture.set.closed(2, 20);
    fixture.accepted(fixture.propose());
    expect([fixture.set.ackedOffset, fixture.set.confirmOffset, fixture.set.enough()]).toEqual([1000, 1100, false]);
  });
});

it('with inSyncReplicas=2, a member is replaced only when those that stay have two copies', () => {
  const fixture = new Fixture([1, 2, 3], { allAckInSyncStateSet: false, inSyncReplicas: 2 });
  fixture.connect(2, 1000);
  fixture.connect(3, 900);
  fixture.connect(4, 1000);
  fixture.set.closed(2, 20);
  expect(fixture.set.takeProposal(fixture.nowMs)).toBeUndefined();
  fixture.ack(3, 1000);
  expect(fixture.propose().ids).toEqual([1, 3, 4]);
});
