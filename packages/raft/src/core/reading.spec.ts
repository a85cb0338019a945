import { DrivenCore } from '../../test/driven-core';
import { ELECTION_TIMEOUT_MS, HEARTBEAT_MS, heartbeatResponse } from '../../test/samples';
import { ROUNDS_KEPT } from './heartbeat';

const READY = { kind: 'read-ready', id: 1 };

function hasLease(n1: DrivenCore): boolean {
  return n1.handle({ kind: 'read', id: 1, byLease: true }).some(({ kind }) => kind === 'read-ready');
}

it('confirms a read only by a heartbeat that was sent after it', () => {
  const n1 = DrivenCore.leader();
  n1.tick(HEARTBEAT_MS);
  n1.handle({ kind: 'read', id: 1 });

  expect(n1.receive('n2', heartbeatResponse({ round: 1 }))).toEqual([]);
  expect(n1.receive('n2', heartbeatResponse({ round: 2 }))).toEqual([READY]);
});

describe('the lease', () => {
  it('does not begin with the election', () => {
    expect(hasLease(DrivenCore.leader())).toBe(false);
  });

  it('runs from the sending of the heartbeat, shortened by the drift of both clocks', () => {
    const leaseMs = (ELECTION_TIMEOUT_MS * 0.75) / 1.25;
    const n1 = DrivenCore.leader({ maxClockDrift: 0.25 });
    n1.tick(HEARTBEAT_MS);
    n1.tick(leaseMs - 1);

    n1.receive('n2', heartbeatResponse({ round: 1 }));
    expect(hasLease(n1)).toBe(true);

    n1.nowMs += 1;
    expect(hasLease(n1)).toBe(false);
  });

  it.each([
    ['is not granted by a round whose time is forgotten', 1, false],
    ['is granted by the oldest round that is kept', 2, true],
    ['is granted by the newest round', ROUNDS_KEPT + 1, true],
  ])('%s', (_, round, expected) => {
    const n1 = DrivenCore.leader({ heartbeatMs: 1 });
    for (let sent = 0; sent <= ROUNDS_KEPT; sent++) n1.tick(1);

    n1.receive('n2', heartbeatResponse({ round }));

    expect(hasLease(n1)).toBe(expected);
  });

  it('stays void after a transfer has timed out, because TimeoutNow may still arrive', () => {
    const n1 = DrivenCore.leader();
    n1.handle({ kind: 'transfer', to: 'n3' });
    n1.tick(ELECTION_TIMEOUT_MS);

    n1.receive('n2', heartbeatResponse());

    expect(n1.state.role).toBe('leader');
    expect(hasLease(n1)).toBe(false);
  });
});
