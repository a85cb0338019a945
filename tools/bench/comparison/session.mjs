import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { JavaClients } from './loads/clients.mjs';

/** A side that has failed gets a new cluster for its next row, until it has failed this often. */
const MAX_FAILURES = 2;

/**
 * The clusters of all sides for one configuration. They take turns, because machine speed varies too much to measure
 * one after the other.
 */
export class Session {
  #runners = new Map();
  /** A side for each failure. */
  #failures = [];
  #javaClients;
  #isClosed = false;

  /**
   * @param runnerOf (side, options) => a Runner
   * @param options rounds; directory, which `close` deletes unless a side has failed
   */
  constructor(sides, runnerOf, options) {
    this.sides = sides;
    this.runnerOf = runnerOf;
    this.options = options;
    this.#javaClients = new JavaClients(join(options.directory, 'clients'));
  }

  /** @returns for each side that takes part, by id, its summary or { error } */
  async measure(row, candidates = this.sides) {
    const sides = candidates.filter(({ role }) => role in row.open);
    const errors = new Map();
    const attempt = async (side, step) => {
      if (errors.has(side) || this.#isClosed) return;
      try {
        await step(this.#runners.get(side));
      } catch (error) {
        errors.set(side, { error: `${error.message}\nthe logs are in ${this.options.directory}` });
        this.#failures.push(side);
        await this.#stop(side);
      }
    };
    const inTurn = async (step) => {
      for (const side of sides) await attempt(side, step);
    };
    await Promise.all(sides.map((side) => attempt(side, (runner) => runner ?? this.#start(side))));
    await inTurn((runner) => runner.prepare(row));
    const rounds = Math.min(this.options.rounds, row.maxRounds ?? Infinity);
    for (let round = 0; round < rounds; round++) await inTurn((runner) => runner.round());
    await inTurn((runner) => runner.finish());
    return Object.fromEntries(sides.map((side) => [side.id, errors.get(side) ?? this.#runners.get(side)?.summary]));
  }

  /**
   * Measures a row `count` times, each on new clusters, because a replica that has failed may never rejoin.
   * @param onTrial gets the number of each trial, from 1, before it starts
   * @returns for each side, by id, { trials } with a summary for each, or the { error } of its first failed trial.
   * Leaving that trial out would hide the side's worst result
   */
  async measureTrials(row, count, onTrial) {
    const results = {};
    for (let trial = 1; trial <= count && !this.#isClosed; trial++) {
      onTrial(trial);
      await this.keepOnlyFor([]);
      const remaining = this.sides.filter(({ id }) => !results[id]?.error);
      for (const [id, summary] of Object.entries(await this.measure(row, remaining))) {
        const earlier = results[id]?.trials ?? [];
        results[id] = summary?.error ? summary : { trials: [...earlier, summary] };
      }
    }
    return results;
  }

  /** Stops the clusters that none of these rows needs. */
  async keepOnlyFor(rows) {
    for (const side of this.sides) if (!rows.some(({ open }) => side.role in open)) await this.#stop(side);
  }

  async close() {
    this.#isClosed = true;
    this.#javaClients.close();
    await this.keepOnlyFor([]);
    if (this.#failures.length === 0) rmSync(this.options.directory, { recursive: true, force: true, maxRetries: 5 });
  }

  #start(side) {
    if (this.#failures.filter((failed) => failed === side).length >= MAX_FAILURES) {
      throw new Error(`skipped after ${MAX_FAILURES} failures`);
    }
    const runner = this.runnerOf(side, {
      directory: mkdtempSync(join(this.options.directory, `${side.id}-`)),
      javaClients: this.#javaClients,
      isFirst: side === this.sides[0],
    });
    this.#runners.set(side, runner);
    return runner.start();
  }

  async #stop(side) {
    const runner = this.#runners.get(side);
    this.#runners.delete(side);
    await runner?.close();
  }
}
