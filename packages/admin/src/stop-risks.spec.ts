import type { ReplicaGroup } from './controller-admin';
import { classicRisks, quorumRisks, replicaRisks, routeRisks, type StopRisk } from './stop-risks';

const kinds = (risks: readonly StopRisk[]): string => risks.map(({ kind }) => kind).join(' ') || 'safe';

describe('stopping a controller', () => {
  // One letter per voter, uppercase if alive. The first is being stopped.
  it.each([
    ['A', 'quorum'],
    ['AB', 'quorum'],
    ['ABC', 'safe'],
    ['ABc', 'quorum'],
    ['aBC', 'safe'],
    ['ABCD', 'safe'],
    ['ABCd', 'quorum'],
    ['ABCde', 'quorum'],
    ['ABCDe', 'safe'],
  ])('%s: %s', (voters, expected) => {
    const list = [...voters].map((letter) => ({ id: letter.toLowerCase(), alive: letter !== letter.toLowerCase() }));
    expect(kinds(quorumRisks('a', list))).toBe(expected);
    expect(kinds(quorumRisks('learner', list))).toBe('safe');
  });

  it.each([
    ['A', 'quorum'],
    ['AB', 'safe'],
    ['ABc', 'safe'],
    ['Abc', 'quorum'],
  ])('%s on etcd: %s', (voters, expected) => {
    const list = [...voters].map((letter) => ({ id: letter.toLowerCase(), alive: letter !== letter.toLowerCase() }));
    expect(kinds(quorumRisks('a', list, true))).toBe(expected);
  });
});

describe('stopping a replica', () => {
  const member = (letter: string) => ({
    brokerId: letter.toLowerCase().charCodeAt(0),
    brokerAddress: letter.toLowerCase(),
    alive: letter !== letter.toLowerCase(),
  });
  const group = (inSync: string, notInSync: string, master = 'a'): ReplicaGroup => ({
    masterBrokerId: 1,
    masterAddress: master === '' ? undefined : master,
    masterEpoch: 1,
    syncStateSetEpoch: 1,
    inSync: [...inSync].map(member),
    notInSync: [...notInSync].map(member),
  });
  const all = (minInSyncReplicas: number) => ({ allAckInSyncStateSet: true, inSyncReplicas: 3, minInSyncReplicas });
  const some = (inSyncReplicas: number) => ({ allAckInSyncStateSet: false, inSyncReplicas, minInSyncReplicas: 1 });

  it.each([
    ['the only one', 'a', group('A', ''), all(1), 'last-in-sync'],
    ['the only in-sync replica', 'a', group('A', 'B'), all(1), 'last-in-sync'],
    ['the others are dead', 'a', group('Abc', ''), all(1), 'last-in-sync'],
    ['one that is behind', 'b', group('A', 'B'), all(1), 'safe'],
    ['one of two', 'a', group('AB', ''), all(1), 'safe'],
    ['one of two where both are required', 'b', group('AB', ''), all(2), 'sends'],
    ['one of three, where two are required', 'b', group('ABC', ''), all(2), 'safe'],
    ['one of two, where the master waits for two', 'b', group('AB', ''), some(2), 'sends'],
    ['one of three, where the master waits for two', 'a', group('ABC', ''), some(2), 'safe'],
    ['during an election', 'b', group('AB', 'C', ''), all(1), 'sends'],
  ])('%s', (_name, address, now, rule, expected) => {
    expect(kinds(replicaRisks('broker-a', address, now, rule))).toBe(expected);
  });

  it.each([
    ['ASYNC_MASTER', 1, 1, 'sends'],
    ['SLAVE', 1, 1, 'safe'],
    ['SLAVE', 1, 2, 'sends'],
    ['SLAVE', 2, 2, 'safe'],
  ])('without a controller: %s, %i slaves, inSyncReplicas=%i: %s', (role, slaves, inSyncReplicas, expected) => {
    expect(kinds(classicRisks('broker-a', role, slaves, inSyncReplicas))).toBe(expected);
  });
});

it('the last name server is not safe to stop', () => {
  const own = new Set(['a', 'b']);
  const beside = (...others: string[][]) => kinds(routeRisks(own, [own, ...others.map((one) => new Set(one))]));
  expect([beside(), beside([]), beside(['a'], ['b'])]).toEqual(['routes', 'routes', 'routes']);
  expect([beside(['a', 'b']), beside([], ['a', 'b', 'c'])]).toEqual(['safe', 'safe']);
});
