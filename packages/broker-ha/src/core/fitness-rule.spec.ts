import { decideFitness, type FitnessDecision, type FitnessFacts, type Problem } from './fitness-rule';

const HEALTHY_MASTER: FitnessFacts = {
  state: 'master',
  problem: undefined,
  isDiskDead: false,
  isDue: true,
  slaves: 'healthy',
  awaitsSlaves: false,
};
const having = (kind: Problem['kind'], mayBeOver = false) => ({ problem: { kind, reason: '', mayBeOver } });
const FAILED = { ...having('disk-failed'), isDiskDead: true };
const HUNG = { ...having('disk-hung'), isDiskDead: true };
const FULL = having('disk-full');

it.each<[string, FitnessDecision, Partial<FitnessFacts>]>([
  ['a healthy master', 'nothing', {}],
  ['a master that awaits slaves', 'ask-controller', { awaitsSlaves: true }],
  ['the same, after asking', 'nothing', { awaitsSlaves: true, hasSuccessor: false }],

  ['a failed disk', 'step-down', { ...FAILED, slaves: 'impaired' }],
  ['a failed disk during a handover', 'step-down', { ...FAILED, state: 'handing-over' }],
  ['a failed disk of a slave', 'step-down', { ...FAILED, state: 'slave', slaves: 'none' }],
  ['a failed disk of the only member', 'ask-controller', { ...FAILED, slaves: 'none' }],
  ['a hung disk', 'step-down', HUNG],
  ['a hung disk beside impaired slaves', 'wait-for-disk', { ...HUNG, slaves: 'impaired' }],
  ['the same, with a successor', 'wait-for-disk', { ...HUNG, slaves: 'impaired', hasSuccessor: true }],
  ['a hung disk of a slave', 'nothing', { ...HUNG, state: 'slave', slaves: 'none' }],
  ['a disk that stays dead', 'nothing', { ...HUNG, state: 'stepped-down' }],
  ['a disk that responds again', 'resume-heartbeats', { ...FULL, state: 'stepped-down' }],

  ['a disk that has just filled', 'nothing', { ...FULL, isDue: false }],
  ['a full disk', 'ask-controller', FULL],
  ['a full disk with a successor', 'hand-over', { ...FULL, hasSuccessor: true }],
  ['a full disk without one', 'keep-role', { ...FULL, hasSuccessor: false }],
  ['a full disk during a handover', 'nothing', { ...FULL, state: 'handing-over', hasSuccessor: true }],
  ['a full disk of a slave', 'nothing', { ...FULL, state: 'slave', slaves: 'none' }],
  ['a write error that may be over', 'nothing', { ...having('cannot-write', true), hasSuccessor: true }],
  ['an unreachable master', 'hand-over', { ...having('unreachable'), slaves: 'none', hasSuccessor: true }],

  ['a new deletion', 'ask-controller', { ...having('deleting'), isDue: false }],
  ['a new deletion with a successor', 'nothing', { ...having('deleting'), isDue: false, hasSuccessor: true }],
  ['a new deletion without one', 'keep-role', { ...having('deleting'), isDue: false, hasSuccessor: false }],
])('%s: %s', (_, decision, facts) => {
  expect(decideFitness({ ...HEALTHY_MASTER, ...facts })).toBe(decision);
});
