// The checks of every commit (docs/decisions/0018-test-tiers.md).
import { IMAGE_NODE_VERSION } from '../support/image-node.mjs';
import { examples, imageNode, longTests, workspaceChecks } from './checks.mjs';
import { ReadmeCommands } from './readme-commands.mjs';
import { Runner, runSteps } from './runner.mjs';
import { isMandatory, listSuites } from './suites.mjs';

/** Several times what the longest of these steps needs on two slow cores, and short enough to repeat it in one run. */
const HUNG_MINUTES = 25;
/** The steps with real servers mostly wait, so two cores have room for two of them beside the long tests. */
const JOBS = 3;

const serverSteps = [...listSuites().filter(isMandatory), examples, imageNode].map((step) => ({
  ...step,
  hungMinutes: HUNG_MINUTES,
}));

const runner = new Runner();
const readme = new ReadmeCommands();
// The image's version of Node.js needs 40 % less CPU time for the tests than the oldest one.
const run = (step) => runner.run({ node: IMAGE_NODE_VERSION, ...step });

if (await run(readme.build)) {
  await runSteps([longTests, readme.asUser, ...serverSteps, ...workspaceChecks], JOBS, run);
  await runSteps(readme.skippedSpecs(), JOBS, run);
}
readme.cleanUp();
runner.finish();
