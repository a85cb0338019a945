import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

const CHANGED = ' with changes';
const git = (...args) => execFileSync('git', args, { encoding: 'utf8' }).trim();

/** The commit that is checked out, with a suffix if any file differs from it. */
function currentCommit() {
  const commit = git('rev-parse', '--short=12', 'HEAD');
  return git('status', '--porcelain') === '' ? commit : commit + CHANGED;
}

/** The commit on which each step of `verify` has passed. It is kept in a file, so that a run can be continued. */
export class Passes {
  #file;
  #readCommit;
  #commit;
  #byStep;

  constructor(file, readCommit = currentCommit) {
    this.#file = file;
    this.#readCommit = readCommit;
    this.#commit = readCommit();
    this.#byStep = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  }

  /** Whether the step has passed on this commit. A pass with uncommitted changes says nothing about any commit. */
  has({ name }) {
    return this.#byStep[name] === this.#commit && !this.#commit.endsWith(CHANGED);
  }

  add({ name }) {
    // After an edit or a commit during the run, the step may have tested a mixture of both versions.
    const isUnchanged = this.#readCommit() === this.#commit;
    this.#byStep[name] = isUnchanged ? this.#commit : this.#commit.replace(CHANGED, '') + CHANGED;
    this.#save();
  }

  delete({ name }) {
    delete this.#byStep[name];
    this.#save();
  }

  /** One line for each step, and then the verdict. */
  report(steps) {
    const lines = steps.map(({ name }) => `${name.padEnd(40)} ${this.#byStep[name] ?? 'has not passed'}`);
    const count = steps.filter((step) => this.has(step)).length;
    const verdict = count === steps.length ? 'Complete' : 'Incomplete';
    const commit = this.#commit.replace(CHANGED, '');
    return [...lines, `${verdict}: ${count} of ${steps.length} steps have passed on ${commit}`].join('\n');
  }

  #save() {
    mkdirSync(dirname(this.#file), { recursive: true });
    writeFileSync(this.#file, JSON.stringify(this.#byStep, undefined, 2));
  }
}
