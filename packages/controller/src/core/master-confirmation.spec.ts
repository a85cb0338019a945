import { ElectionHistory } from './election-history';
import { addressOf, brokerSet, CLUSTER, liveView, NAME } from '../../test/sets';
import { alterSyncStateSet } from './alter-sync-state-set';
import { brokenInvariant, type BrokerSet } from './broker-set';
import { cleanBrokerData } from './clean-broker-data';
import type { Decision } from './decision';
import { decideElection } from './elect-master';
import { applyEvent } from './event';
import { registerBroker } from './register-broker';
import { decodeSnapshot, encodeSnapshot } from './snapshot';

/** The set after each request, with every invariant checked on the way. */
class Scenario {
  constructor(public set: BrokerSet) {}

  elect(requesterId: number, alive: number[], designateElect = false): Decision {
    const command = { brokerName: NAME, brokerId: requesterId, designateElect, unclean: false, live: liveView(alive) };
    return this.apply(decideElection(this.set, { kind: 'electMaster', ...command }));
  }
  passOver(alive: number[]): Decision {
    const command = { brokerName: NAME, brokerId: -1, designateElect: false, unclean: false, passOver: true };
    return this.apply(decideElection(this.set, { kind: 'electMaster', ...command, live: liveView(alive) }));
  }
  decline(brokerId: number, declinedEpoch: number, alive: number[], unclean = false): Decision {
    const command = { brokerName: NAME, brokerId, designateElect: false, unclean, declinedEpoch };
    return this.apply(decideElection(this.set, { kind: 'electMaster', ...command, live: liveView(alive) }));
  }
  register(brokerId: number, alive: number[], unsyncedTailLost: boolean): Decision {
    const place = { clusterName: CLUSTER, brokerName: NAME, brokerId, brokerAddress: addressOf(brokerId) };
    const command = { ...place, confirmsMastership: true, unsyncedTailLost, live: liveView(alive) };
    return this.apply(registerBroker(this.set, { kind: 'registerBroker', ...command }));
  }
  alter(ids: number[]): Decision {
    const { masterBrokerId = -1, masterEpoch, syncStateSetEpoch } = this.set;
    const proposal = { brokerName: NAME, masterBrokerId, masterEpoch, syncStateSet: ids, syncStateSetEpoch };
    return this.apply(alterSyncStateSet(this.set, { kind: 'alterSyncStateSet', ...proposal, live: liveView(ids) }));
  }
  clean(ids: number[]): Decision {
    const command = { brokerName: NAME, brokerIds: ids.join(';'), cleanLivingBroker: false, live: liveView([]) };
    return this.apply(cleanBrokerData(this.set, { kind: 'cleanBrokerData', ...command }));
  }
  get master(): number | undefined {
    return this.set.masterBrokerId;
  }

  private apply(decision: Decision): Decision {
    for (const event of decision.events) {
      const next = applyEvent(this.set, event) as BrokerSet;
      expect(brokenInvariant(this.set, next)).toBeUndefined();
      this.set = next;
    }
    return decision;
  }
}

/** Three in-sync BatonMQ brokers; broker 1 is master. */
function threeInSync(): Scenario {
  const set = brokerSet({ syncStateSet: [1, 2, 3] });
  const members = new Map([...set.members].map(([id, member]) => [id, { ...member, confirmsMastership: true }]));
  return new Scenario({ ...set, members });
}

describe('an election is provisional until the winner confirms', () => {
  test('a winner that dies before it confirms is replaced from the set that elected it', () => {
    const story = threeInSync();
    story.elect(-1, [2, 3]);
    expect(story.set).toMatchObject({ masterBrokerId: 2, syncStateSet: [2], electorate: [1, 2, 3] });
    story.elect(-1, [3]);
    expect(story.set).toMatchObject({ masterBrokerId: 3, masterEpoch: 4, syncStateSet: [3], electorate: [1, 2, 3] });
  });
  test('it confirms by requesting its own election', () => {
    const story = threeInSync();
    story.elect(-1, [2, 3]);
    const { outcome, events } = story.elect(2, [2, 3]);
    expect(outcome).toMatchObject({ code: 2011, header: { masterBrokerId: 2, masterEpoch: 3 } });
    expect(events).toEqual([{ kind: 'masterConfirmed', brokerName: NAME }]);
    expect(story.elect(2, [2, 3]).events).toEqual([]);
    expect(story.elect(-1, [3]).outcome.code).toBe(2004);
    expect(story.set).toMatchObject({ masterBrokerId: undefined, syncStateSet: [2] });
  });
  test('another broker cannot confirm for it', () => {
    const story = threeInSync();
    story.elect(-1, [2, 3]);
    expect(story.elect(3, [2, 3]).events).toEqual([]);
    expect(story.elect(-1, [2, 3]).events).toEqual([]);
  });
  test('without a candidate, the previous set is restored', () => {
    const story = threeInSync();
    story.elect(-1, [2, 3]);
    story.elect(-1, []);
    expect(story.set).toMatchObject({ masterBrokerId: undefined, syncStateSet: [1, 2, 3], electorate: undefined });
  });
  test('a live winner that never confirms is replaced, if there is another candidate', () => {
    const story = threeInSync();
    story.elect(-1, [2, 3]);
    story.passOver([1, 2, 3]);
    expect(story.set).toMatchObject({ masterBrokerId: 1, masterEpoch: 4, electorate: [1, 2, 3] });
    expect(story.passOver([1]).outcome.code).toBe(2012);
    expect(story.master).toBe(1);
    story.elect(1, [1, 2, 3]);
    expect(story.passOver([1, 2, 3]).events).toEqual([]);
  });
  test('the election of a Java broker is final immediately', () => {
    const story = new Scenario(brokerSet({ syncStateSet: [1, 2, 3] }));
    story.elect(-1, [2, 3]);
    expect(story.set.electorate).toBeUndefined();
  });
  test('an altered set is a confirmation too', () => {
    const story = threeInSync();
    story.elect(-1, [2, 3]);
    expect(story.alter([2, 3]).outcome.code).toBe(0);
    expect(story.set).toMatchObject({ syncStateSet: [2, 3], electorate: undefined });
  });
  test('it survives a snapshot', () => {
    const story = threeInSync();
    story.elect(-1, [2, 3]);
    const { set } = story;
    const content = { sets: new Map([[NAME, set]]), elections: new ElectionHistory(), cleaned: new Set<string>() };
    expect(decodeSnapshot(encodeSnapshot(content)).sets.get(NAME)).toEqual(set);
  });
});

describe('known-losses: lazy-flush, a member lost its unsynced tail with the power', () => {
  test('a slave leaves the set and rejoins after catching up', () => {
    const story = threeInSync();
    story.register(3, [1, 2, 3], true);
    expect(story.set).toMatchObject({ masterBrokerId: 1, syncStateSet: [1, 2], syncStateSetEpoch: 5 });
    expect(story.set.doubtful).toBeUndefined();
    expect(story.alter([1, 2, 3]).outcome.code).toBe(0);
  });
  test('a master that comes back at once is not its own successor', () => {
    const story = threeInSync();
    story.register(1, [1], true);
    expect(story.set).toMatchObject({ masterBrokerId: undefined, syncStateSet: [2, 3] });
    expect(story.elect(1, [1]).outcome.code).toBe(2012);
    expect(story.elect(2, [1, 2]).outcome.code).toBe(0);
    expect(story.master).toBe(2);
  });
  test('a winner that lost power before it was notified of its election', () => {
    const story = threeInSync();
    story.elect(-1, [2]);
    story.register(2, [2, 3], true);
    expect(story.set).toMatchObject({ masterBrokerId: 3, electorate: [1, 3] });
  });
  test('the only member stays, because there is no other candidate', () => {
    const story = threeInSync();
    story.alter([1]);
    story.register(1, [1, 2, 3], true);
    expect(story.set).toMatchObject({ masterBrokerId: undefined, syncStateSet: [1] });
    story.elect(1, [1, 2]);
    expect(story.master).toBe(1);
  });
  test('all lost power: the best log wins once all are back', () => {
    const story = threeInSync();
    story.register(1, [], true);
    story.register(2, [1], true);
    expect(story.set).toMatchObject({ masterBrokerId: undefined, syncStateSet: [3], doubtful: [1, 2] });
    const rejected = story.elect(2, [1, 2]);
    expect(rejected.outcome).toMatchObject({ code: 2012, remark: expect.stringContaining('start [3]') as string });
    story.register(3, [1, 2], true);
    expect(story.set).toMatchObject({ syncStateSet: [1, 2, 3], doubtful: undefined });
  });
  test('all lost power and one never returns: cleaning it makes the others electable', () => {
    const story = threeInSync();
    story.register(1, [], true);
    story.register(2, [1], true);
    story.clean([3]);
    expect(story.set).toMatchObject({ syncStateSet: [1, 2], doubtful: undefined });
    expect(story.elect(2, [1, 2]).outcome.code).toBe(0);
  });
  test('members with a lost tail are not electable after a master has served', () => {
    const story = threeInSync();
    story.register(1, [], true);
    story.elect(2, [1, 2, 3]);
    story.elect(2, [1, 2, 3]);
    expect(story.set).toMatchObject({ masterBrokerId: 2, syncStateSet: [2], doubtful: undefined });
    story.register(2, [1], true);
    expect(story.set).toMatchObject({ syncStateSet: [2] });
  });
});

describe('a broker that gives up after its confirmation', () => {
  /** Broker 1 has died, and broker 2 is elected and has confirmed. */
  function confirmed(): { scenario: Scenario; epoch: number } {
    const scenario = threeInSync();
    scenario.elect(-1, [2, 3]);
    scenario.elect(2, [2, 3]);
    expect(scenario.set).toMatchObject({ masterBrokerId: 2, syncStateSet: [2], electorate: undefined });
    return { scenario, epoch: scenario.set.masterEpoch };
  }

  it('is replaced by a member of the set that it was elected from, also after a snapshot', () => {
    const { scenario, epoch } = confirmed();
    const content = { sets: new Map([[NAME, scenario.set]]), elections: new ElectionHistory(), cleaned: new Set([]) };
    scenario.set = decodeSnapshot(encodeSnapshot(content)).sets.get(NAME) as BrokerSet;
    scenario.decline(2, epoch, [2, 3]);
    expect(scenario.set).toMatchObject({ masterBrokerId: 3, masterEpoch: epoch + 1, electorate: [1, 2, 3] });
  });

  it('gets a new epoch if no other member is alive, in which a repeated request does nothing', () => {
    const { scenario, epoch } = confirmed();
    scenario.decline(2, epoch, [2]);
    expect(scenario.set).toMatchObject({ masterBrokerId: 2, masterEpoch: epoch + 1 });
    expect(scenario.decline(2, epoch, [2, 3]).events).toEqual([]);
  });

  it('is not replaced by a member that has lost its log tail or was removed meanwhile', () => {
    const { scenario, epoch } = confirmed();
    scenario.register(3, [2, 3], true);
    scenario.clean([1]);
    scenario.decline(2, epoch, [1, 2, 3]);
    expect(scenario.master).toBe(2);
  });

  it('is replaced only from its own SyncStateSet once it has changed that', () => {
    const { scenario, epoch } = confirmed();
    scenario.alter([2, 3]);
    scenario.decline(2, epoch, [1, 2]);
    expect(scenario.master).toBe(2);
  });

  it('is never replaced by an unclean election', () => {
    const { scenario, epoch } = confirmed();
    scenario.alter([2, 3]);
    scenario.decline(2, epoch, [1, 2], true);
    expect(scenario.master).toBe(2);
  });

  it('cannot be given up by another broker', () => {
    const { scenario, epoch } = confirmed();
    expect(scenario.decline(3, epoch, [2, 3]).events).toEqual([]);
  });
});
