import { ALL_ACK, Group, lostPower, type Ends } from '../../test/group';
import { preferredOver } from './master-priority';

const FULL = { unfit: 'disk-full' };
const DELETING = { unfit: 'deleting', unexpiredStart: 0 };
const ALL_FILES = { unexpiredStart: 0 };
const FEWER_FILES = { logStart: 50, unexpiredStart: 50 };

describe('an election', () => {
  it.each<[string, Ends, number]>([
    ['passes over an unfit replica', { 2: FULL, 3: 90 }, 3],
    ['passes over one that lacks files', { 2: FEWER_FILES, 3: ALL_FILES }, 3],
    ['passes over one that was unreachable', { 2: { wasUnreachable: true }, 3: 100 }, 3],
    ['ignores missing files that have expired', { 2: FEWER_FILES, 3: { unexpiredStart: 50 } }, 2],
    ['prefers missing files to unfitness', { 2: { ...ALL_FILES, ...FULL }, 3: FEWER_FILES }, 3],
    ['prefers missing files to a stop', { 2: { ...ALL_FILES, isStopping: true }, 3: FEWER_FILES }, 3],
    ['prefers unfitness to a lost tail', { 2: FULL, 3: lostPower(100) }, 2],
    ['elects an unfit replica if there is no other', { 2: FULL }, 2],
  ])('%s', (_, ends, elected) => {
    expect(new Group(ALL_ACK).failOver(ends)).toBe(elected);
  });

  it.each([1, 2])('with inSyncReplicas=%i, prefers the longer log of an unfit replica', (copies) => {
    const group = new Group(copies);
    expect(group.failOver({ 2: 90, 3: FULL })).toBeUndefined();
    group.accept({ 2: 90, 3: FULL });
    expect(group.serving).toBe(3);
  });

  it.each([1, 2])('with inSyncReplicas=%i, does not let an older heartbeat cost the backlog', (copies) => {
    const group = new Group(copies);
    group.elect({ 2: FEWER_FILES, 3: { ...ALL_FILES, maxOffset: 90 } });
    group.accept({ 2: FEWER_FILES, 3: ALL_FILES });
    expect(group.serving).toBe(3);
  });
});

describe('the resignation of an unfit master', () => {
  const RESIGNATION = { brokerId: 1, resignedEpoch: 2, isUnfit: true, unclean: true };

  it.each<[string, Ends, number]>([
    ['elects a fit member', { 1: FULL, 2: FULL, 3: 90 }, 3],
    ['elects one that only lacks files', { 1: { ...ALL_FILES, ...FULL }, 2: FEWER_FILES }, 2],
    ['with a full disk, tries one that was unreachable', { 1: FULL, 2: { unfit: 'unreachable' } }, 2],
    ['fails if both are unreachable', { 1: { unfit: 'unreachable' }, 2: { unfit: 'unreachable' } }, 1],
    ['fails if the master has recovered', { 1: 100, 2: 100 }, 1],
    ['fails if the others are unfit or stopping', { 1: FULL, 2: FULL, 3: { isStopping: true } }, 1],
    [
      'before a deletion, needs both the files and space',
      { 1: DELETING, 2: FEWER_FILES, 3: { isLowOnSpace: true } },
      1,
    ],
    ['before a deletion, elects a member that has both', { 1: DELETING, 2: FEWER_FILES, 3: ALL_FILES }, 3],
  ])('%s', (_, ends, master) => {
    const group = new Group(1);
    group.elect(ends, RESIGNATION);
    expect(group.master).toBe(master);
  });

  it('elects no Java broker', () => {
    const group = new Group(ALL_ACK, 2, { 2: { acceptsElections: false } });
    expect(group.elect({ 1: FULL, 2: 100 }, RESIGNATION).events).toEqual([]);
  });

  it.each([
    [100, 2],
    [99, 1],
  ])('elects an eligible replica only if it reaches the held offset: %i', (end, master) => {
    const group = new Group(ALL_ACK, 2);
    group.state = { ...group.state, syncStateSet: [1], eligible: { ids: [2], confirmOffset: 100 } };
    group.elect({ 1: { unfit: 'unreachable', maxOffset: 120 }, 2: end }, RESIGNATION);
    expect(group.master).toBe(master);
  });
});

it.each([
  [ALL_FILES, 2],
  [FULL, undefined],
  [FEWER_FILES, undefined],
  [{ wasUnreachable: true }, undefined],
])('a preferred replica that reports %j replaces the master: %s', (report, successor) => {
  const group = new Group(ALL_ACK, 2);
  expect(preferredOver(group.state, group.view({ 1: ALL_FILES, 2: { ...report, electionPriority: 0 } }))).toBe(
    successor,
  );
});
