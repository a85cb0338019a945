import { mutatedCore } from './mutant';
import { simulate } from './simulation';
import { bugs } from './bugs';

/** Every seed must catch every bug. A deep run shows that for more than one. */
const SEEDS = Array.from({ length: Number(process.env['BATONMQ_DEPTH'] ?? 1) }, (_, index) => index + 1);
/** Shorter than the default, because a mutant may use all of it. */
const RECOVERY_MS = 8000;

describe.each(bugs)('$name', (bug) => {
  it.each(SEEDS)('is caught (seed %i)', (seed) => {
    const options = { ...bug.scenario, recoveryMs: RECOVERY_MS };
    const outcome = simulate(seed, { ...options, core: mutatedCore(bug) });
    expect(outcome).toMatchObject({ failed: true, why: expect.stringMatching(bug.caughtBy) });
    expect(simulate(seed, options)).toMatchObject({ failed: false });
  });
});
