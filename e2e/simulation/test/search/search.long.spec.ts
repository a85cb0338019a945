import { Lease } from '@batonmq/broker-ha/internals';
import { decideElection, registerBroker, staleReplicas } from '@batonmq/controller/internals';
import type { ControllerRules } from '../../src/search/controller-model';
import { ACK_RULES, search } from '../../src/search/search';

describe.each(Object.entries(ACK_RULES))('%s', (_name, rule) => {
  it.each([
    { replicas: 2, faults: 2, sends: 1 },
    { replicas: 3, faults: 1, sends: 1 },
    { replicas: 2, faults: 1, sends: 1, unclean: true },
  ])('every property holds within %j', (bounds) => {
    expect(search({ ...bounds, rule })).toEqual({ states: expect.any(Number) as number });
  });
});

/** Removes a member that reports a power loss, because a master that may be alive is assumed to serve without it. */
const forgetMember: ControllerRules['registerBroker'] = (group, command, { hasLostTail }) => {
  const { brokerName, brokerId, live } = command;
  const isMasterGone =
    group.masterBrokerId === brokerId || live.lost.some((one) => one.brokerId === group.masterBrokerId);
  if (!hasLostTail || group.phase.kind !== 'serving' || isMasterGone) return registerBroker(group, command);
  const syncStateSet = group.syncStateSet.filter((id) => id !== brokerId);
  return { outcome: { code: 0 }, events: [{ kind: 'syncStateSetAltered', brokerName, syncStateSet }] };
};

describe('the search finds', () => {
  afterEach(() => jest.restoreAllMocks());

  it('a lease that outlasts a closed connection', () => {
    jest.spyOn(Lease.prototype, 'needsAllMembers').mockReturnValue(false);
    expect(search({ replicas: 2, faults: 1, sends: 1, rule: ACK_RULES['one copy'] }).violation).toMatch(/confirmed/);
  });

  it('an unclean election after which the other replica never rejoins', () => {
    const forbidTruncation: ControllerRules['decideElection'] = (group, command) => {
      const { outcome, events } = decideElection(group, command);
      return {
        outcome,
        events: events.map((one) => (one.kind === 'masterElected' ? { ...one, isLossy: false } : one)),
      };
    };
    const bounds = { replicas: 2, faults: 2, sends: 1, unclean: true, rule: ACK_RULES['all members'] };
    expect(search(bounds, { decideElection: forbidTruncation }).violation).toMatch(/never gets in sync/);
  });

  it('a group without a master after a power cut', () => {
    // The only member left is refused because the forgotten one has more.
    const ignorePowerLoss: ControllerRules['staleReplicas'] = (group, live, reportOf) =>
      staleReplicas(group, live, (id) => {
        const report = reportOf(id);
        return report && { ...report, hasLostTail: false };
      });
    const bounds = { replicas: 3, faults: 1, sends: 1, rule: ACK_RULES['all members, at least two'] };
    const { violation, trace } = search(bounds, { registerBroker: forgetMember, staleReplicas: ignorePowerLoss });
    expect([violation, trace]).toEqual([
      expect.stringMatching(/there is no master/),
      expect.arrayContaining([expect.stringMatching(/site loses power/)]),
    ]);
  });

  it('a loss with inSyncReplicas=2, when a slave has lost power and the master fails', () => {
    const bounds = { replicas: 3, faults: 2, sends: 1, rule: ACK_RULES['two copies, at least two members'] };
    const inRunningController: ControllerRules['registerBroker'] = (group, command, report) =>
      command.live.isInGracePeriod ? registerBroker(group, command) : forgetMember(group, command, report);
    expect(search(bounds, { registerBroker: inRunningController }).violation).toMatch(/without the confirmed record/);
  });

  it('an election that trusts a heartbeat from before the replica was fenced', () => {
    const trustHeartbeats: ControllerRules['decideElection'] = (group, { live, ...command }) => {
      const alive = live.alive.map((one) => ({ ...one, assignedEpoch: Infinity }));
      return decideElection(group, { ...command, live: { ...live, alive } });
    };
    const bounds = { replicas: 3, faults: 1, sends: 1, rule: ACK_RULES['two copies'] };
    expect(search(bounds, { decideElection: trustHeartbeats }).violation).toMatch(/confirmed/);
  });
});
