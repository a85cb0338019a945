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

/** The README's two commands as one command line, which installs only once. */
function readCommands() {
  const commands = readFileSync('README.md', 'utf8').match(/(?<=^npm ci && )[^#\n]*/gm) ?? [];
  if (commands.length !== 2) {
    throw new Error(`expected two "npm ci && ..." lines in README.md, found ${commands.length}`);
  }
  return ['npm ci', ...commands].join(' && ');
}

/** The steps that check the README's commands. They share a temporary directory, and run in the order below. */
export class ReadmeCommands {
  #directory = mkdtempSync(join(tmpdir(), 'readme-commands-'));
  #cache = quoted(join(this.#directory, 'npm-cache'));
  #skipped = join(this.#directory, 'skipped.jsonl');

  /** Installs and builds this clone, and fills the npm cache for the next step. */
  build = { name: 'build', command: `npm ci --cache ${this.#cache} && npm run build` };

  asUser = {
    name: 'README commands',
    command:
      `node tools/ci/ordinary-user.mjs --cache ${this.#cache} --skipped ${quoted(this.#skipped)} ` +
      `--command ${quoted(readCommands())}`,
  };

  constructor() {
    writeFileSync(this.#skipped, '');
  }

  /** The specs that skipped a test for the ordinary user. They run again in this clone, with all tools. */
  skippedSpecs() {
    return stepsForSkipped(this.#skipped);
  }

  cleanUp() {
    rmSync(this.#directory, { recursive: true });
  }
}
