import { memberOf } from '../simulation';
import {
  END_MS,
  change,
  crash,
  isolate,
  leaseReads,
  partition,
  propose,
  scenario,
  stallDisk,
  transfer,
} from './scenario';

const SPARES = { spares: 2 };
const ADD_S1 = { learners: [memberOf('s1')] };
const ADD_S2 = { learners: [memberOf('s2')] };

/** n3 is cut off while a learner is added and more entries are committed. It catches up, and then n2 restarts. */
export const restartAfterChange = scenario(
  [isolate(210, 300, 'n3'), change(215, ADD_S1), propose(230, 6), crash(400, 410, 'n2')],
  SPARES,
);

/** The same with compacted logs, so that n3 and n2 find the change only in a snapshot. */
export const changeInSnapshot = scenario(restartAfterChange.plan, { ...SPARES, snapshotEvery: 3 });

/** n1 appends a change that no other voter gets. When n1 returns, the first entry of n2 replaces it. */
export const overwrittenChange = scenario([isolate(210, 500, 'n1'), change(211, ADD_S1)], SPARES);

/** A second change is requested before the first one is committed. */
export const overlappingChanges = scenario([change(210, ADD_S1), change(210, ADD_S2)], SPARES);

/** n2 takes over while n3 is cut off. Its disk stalls before it has written its first entry, and it gets a change. */
export const changeBeforeFirstCommit = scenario(
  [
    isolate(210, 400, 'n3'),
    stallDisk(210, 230, 'n1'),
    transfer(211, 'n2'),
    stallDisk(220, 300, 'n2'),
    change(250, ADD_S1),
  ],
  SPARES,
);

/** n1 and two learners are cut off from the other voters. */
const LEARNERS_SIDE_WITH_N1 = [
  change(150, ADD_S1),
  change(170, ADD_S2),
  partition(210, END_MS, ['n1', 's1', 's2'], ['n2', 'n3']),
];

/** n1 reaches only the learners. It gets a proposal, and later campaigns. */
export const onlyLearnersRespond = scenario([...LEARNERS_SIDE_WITH_N1, propose(215, 1)], SPARES);

/** n1 reaches only the learners, and replaces the other voters with them. Then it restarts and campaigns. */
export const onlyNewVotersRespond = scenario(
  [
    ...LEARNERS_SIDE_WITH_N1,
    change(215, { voters: [memberOf('s1'), memberOf('s2')], removed: ['n2', 'n3'] }),
    crash(250, 260, 'n1'),
  ],
  SPARES,
);

/** n1 removes itself. */
export const leaderRemovesItself = scenario([change(210, { removed: ['n1'] })]);

/** n1 makes n2 the only voter, which restarts before acknowledging the change. */
export const soleVoterRestarts = scenario(
  [
    { atMs: 210, kind: 'crash-at-write', node: 'n2', when: 'durable', forMs: 1 },
    change(211, { removed: ['n1'] }),
    ...leaseReads(211, 300),
  ],
  { nodes: 2 },
);

/** n1 removes n2, and only n2 persists that entry. */
export const onlyTheRemovedKnows = scenario(
  [{ atMs: 210, kind: 'crash-at-write', node: 'n1', when: 'lost', forMs: 5 }, change(211, { removed: ['n2'] })],
  { nodes: 2 },
);
