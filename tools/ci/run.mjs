// The checks of every commit (docs/decisions/0018-test-tiers.md).
import { examples, node24, workspaceChecks } from './checks.mjs';
import { runReadmeCommands } from './readme-commands.mjs';
import { Runner, runSteps } from './runner.mjs';
import { isMandatory, listSuites } from './suites.mjs';

/** Several times what the longest of these steps needs on two slow cores, and short enough to repeat it in one run. */
const HUNG_MINUTES = 25;

const serverSteps = [...listSuites().filter(isMandatory), examples, node24].map((step) => ({
  ...step,
  hungMinutes: HUNG_MINUTES,
}));

const runner = new Runner();
const runInOrder = (steps) => runSteps(steps, 1, (step) => runner.run(step));

await runReadmeCommands(runner);
// The long tests only compute, and take as long as all other steps together. The steps with real servers mostly wait,
// so they run beside them. Two suites never overlap, because they share fixed ports and the compiled Java programs.
const [longTests, ...shorterChecks] = workspaceChecks;
await Promise.all([runner.run(longTests), runInOrder([...serverSteps, ...shorterChecks])]);
runner.finish();
