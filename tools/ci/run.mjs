// The checks of every commit (docs/decisions/0018-test-tiers.md).
import { examples, node24, workspaceChecks } from './checks.mjs';
import { runReadmeCommands } from './readme-commands.mjs';
import { Runner, runSteps } from './runner.mjs';
import { isMandatory, listSuites } from './suites.mjs';

/** Several times what the longest of these steps needs on two slow cores, and short enough to repeat it in one run. */
const HUNG_MINUTES = 25;

const runner = new Runner();
await runReadmeCommands(runner);
await runSteps(workspaceChecks, 2, (check) => runner.run(check));
for (const step of [examples, node24, ...listSuites().filter(isMandatory)]) {
  await runner.run({ ...step, hungMinutes: HUNG_MINUTES });
}
runner.finish();
