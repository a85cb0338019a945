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
// The steps with real servers mostly wait, and the workspace checks only compute, so the two lists share the cores.
// Two suites never overlap, because some use fixed ports and all share the compiled Java programs.
await Promise.all([runInOrder(workspaceChecks), runInOrder(serverSteps)]);
runner.finish();
