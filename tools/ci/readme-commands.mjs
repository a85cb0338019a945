import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const quoted = (text) => `'${text.replaceAll("'", "'\\''")}'`;

/** The steps that run the specs in a file of skipped-reporter.cjs. */
export function stepsForSkipped(file) {
  const lines = readFileSync(file, 'utf8').split('\n').filter(Boolean);
  return lines.map((line) => {
    const { project, spec } = JSON.parse(line);
    return {
      name: `${project}/${spec}`,
      command: `cd ${quoted(project)} && npx jest --runTestsByPath ${quoted(spec)}`,
    };
  });
}

/**
 * Installs and builds this clone, and runs the README's two commands as an ordinary user. The specs that skipped a test
 * for that user then run in this clone, with all tools.
 * @param {import('./runner.mjs').Runner} runner
 */
export async function runReadmeCommands(runner) {
  const commands = readFileSync('README.md', 'utf8').match(/^npm ci && .*/gm) ?? [];
  if (commands.length !== 2) {
    throw new Error(`expected two "npm ci && ..." lines in README.md, found ${commands.length}`);
  }
  const directory = mkdtempSync(join(tmpdir(), 'readme-commands-'));
  const cache = quoted(join(directory, 'npm-cache'));
  const skipped = join(directory, 'skipped.jsonl');
  writeFileSync(skipped, '');

  await runner.run({ name: 'build', command: `npm ci --cache ${cache} && npm run build` });
  const asUser = `node tools/ci/ordinary-user.mjs --cache ${cache} --skipped ${quoted(skipped)}`;
  for (const command of commands) {
    await runner.run({ name: command, command: `${asUser} --command ${quoted(command)}` });
  }
  for (const step of stepsForSkipped(skipped)) await runner.run(step);
  // These tests do not use Jest, so their skips are not recorded. Some of them need git or bash.
  await runner.run({ name: 'tests of the tools', command: 'node tools/support/run-tests.mjs' });
  rmSync(directory, { recursive: true });
}
