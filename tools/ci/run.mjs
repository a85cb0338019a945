// The checks of every commit (docs/decisions/0018-test-tiers.md).
import { examples, longTests, workspaceChecks } from './checks.mjs';
import { ReadmeCommands } from './readme-commands.mjs';
import { Runner, runSteps } from './runner.mjs';
import { isMandatory, listSuites } from './suites.mjs';

/** Several times what the longest of these steps needs on two slow cores, and short enough to repeat it in one run. */
const HUNG_MINUTES = 25;
/** The steps with real servers mostly wait, so two cores have room for two of them beside the long tests. */
const JOBS = 3;

const serverSteps = [...listSuites().filter(isMandatory), examples].map((step) => ({
  ...step,
  hungMinutes: HUNG_MINUTES,
}));

const runner = new Runner();
const readme = new ReadmeCommands();
const run = (step) => runner.run(step);

if (await run(readme.build)) {
  await runSteps([longTests, readme.asUser, ...serverSteps, ...workspaceChecks], JOBS, run);
  await runSteps(readme.skippedSpecs(), JOBS, run);
}
readme.cleanUp();
runner.finish();
