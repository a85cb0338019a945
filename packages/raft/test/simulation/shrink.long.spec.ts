import { mutatedCore } from './mutant';
import { twoCandidates } from './scenarios/elections';
import { leaseReads } from './scenarios/scenario';
import { report, shrink } from './shrink';
import { simulate } from './simulation';

const SEEDS = Array.from({ length: Number(process.env['BATONMQ_DEPTH'] ?? 1) }, (_, index) => index + 1);

it.each(SEEDS)('a failure is shrunk to a few actions with the same violation, and printed (seed %i)', (seed) => {
  const core = mutatedCore({
    file: 'core/election.ts',
    find: 'return state.votedFor === undefined || state.votedFor === from;',
    replace: 'return true;',
  });
  // The reads have nothing to do with the bug.
  const plan = [...twoCandidates.plan, ...leaseReads(0, 100)].sort((a, b) => a.atMs - b.atMs);
  const failure = simulate(seed, { core, plan, faults: twoCandidates.faults });
  if (!failure.failed) throw new Error('not caught');
  expect(failure.plan).toHaveLength(plan.length);

  const shrunk = shrink(seed, failure, { core });
  expect(shrunk.why).toMatch(/^one vote a term/);
  expect(twoCandidates.plan).toEqual(expect.arrayContaining([...shrunk.plan]));
  const again = simulate(seed, { core, plan: shrunk.plan, faults: shrunk.faults });
  expect(again).toMatchObject({ failed: true, why: shrunk.why });
  const text = report(seed, shrunk);
  expect(text).toContain(`seed ${seed}: one vote a term`);
  expect(text).toContain('vote-response');
});
