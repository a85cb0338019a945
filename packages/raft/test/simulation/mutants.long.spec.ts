import { Rng } from './rng';
import { mutatedCore } from './mutant';
import { simulate } from './simulation';
import { bugs } from './bugs';

/** Within how many seeds every bug must show. */
const SEEDS = Number(process.env['RAFT_SEEDS'] ?? 300);
/** Shorter than the default, because a mutant may use all of it. */
const RECOVERY_MS = 8000;

describe('the simulation catches', () => {
  const only = process.env['RAFT_PLANT'];
  it.each(bugs.filter(({ name }) => only === undefined || name.includes(only)))('$name', (bug) => {
    const core = mutatedCore(bug);
    for (let seed = 1; seed <= SEEDS; seed++) {
      const options = { faults: bug.faults, plan: bug.plan?.(new Rng(seed)), recoveryMs: RECOVERY_MS };
      const outcome = simulate(seed, { ...options, core });
      if (!outcome.failed || !bug.caughtBy.test(outcome.why)) continue;
      if (only !== undefined) process.stderr.write(`${bug.name}: seed ${seed}: ${outcome.why.slice(0, 200)}\n`);
      expect(simulate(seed, options)).toMatchObject({ failed: false }); // it was the bug
      return;
    }
    throw new Error(`not caught within ${SEEDS} seeds`);
  });
});
