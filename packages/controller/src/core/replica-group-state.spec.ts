import { ALL_ACK, Group } from '../../test/group';
import { NAME, addressOf, groupState } from '../../test/group-states';
import { brokenInvariant, internalAddressIn } from './replica-group-state';

it.each<[string, Parameters<typeof groupState>[0]]>([
  ['master 9 is not registered', { masterBrokerId: 9 }],
  ['the SyncStateSet contains unregistered replicas', { syncStateSet: [1, 9] }],
  ['the candidates include unregistered replicas', { eligible: { ids: [9], confirmOffset: 0 } }],
  ['the phase is vacant, but the master is 1', { phase: { kind: 'vacant' } }],
  ['the SyncStateSet epoch decreased', { syncStateSetEpoch: 3 }],
  ['a broker id could be assigned twice', { highestBrokerId: 2 }],
])('a transition is invalid if %s', (invariant, change) => {
  expect(brokenInvariant(groupState(), groupState(change))).toBe(invariant);
});

it('an advertised address leads to the internal address of its newest replica', () => {
  const { state } = new Group(ALL_ACK, 3, {
    1: { internalAddress: 'old:10911' },
    2: { address: addressOf(1), internalAddress: 'new:10911' },
  });

  expect(internalAddressIn(new Map([[NAME, state]]), addressOf(1))).toBe('new:10911');
});

describe('the eligible replicas', () => {
  let group: Group;
  beforeEach(() => {
    group = new Group(ALL_ACK);
    group.alter([1], 100);
  });

  it('lose a removed replica, which still counts as a missing copy', () => {
    group.clean([3]);

    expect(group.state).toMatchObject({
      eligible: { ids: [2] },
      everInSync: [1, 2],
      lastMaster: { removedCandidates: 1 },
    });
  });

  it('do not change if the master repeats its proposal', () => {
    expect(group.alter([1], 100).events).toEqual([]);
  });

  it('end when all have rejoined', () => {
    group.alter([1, 2, 3], 100);

    expect(group.state.eligible).toBeUndefined();
  });
});
