import { readFileSync, writeFileSync } from 'node:fs';

/** This many consecutive runs cover all optional steps. */
export const SHARDS = 4;
/** The fractional parts of its multiples are spread evenly, however many of them are taken. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
const DURATIONS_FILE = new URL('durations.json', import.meta.url);

/** Seconds by step name, as recorded by `npm run verify -- --record`. */
export const readDurations = () => JSON.parse(readFileSync(DURATIONS_FILE, 'utf8'));

export function recordDuration(name, seconds) {
  const entries = Object.entries({ ...readDurations(), [name]: seconds }).sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(DURATIONS_FILE, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
}

/** Splits steps into shards of about equal duration: the longest step that is left goes to the shortest shard. */
export function shardsOf(steps, durations) {
  const recorded = Object.values(durations).sort((a, b) => a - b);
  const median = recorded[recorded.length >> 1] ?? 1;
  const secondsOf = ({ name }) => durations[name] ?? median;
  const shards = Array.from({ length: SHARDS }, () => ({ seconds: 0, steps: [] }));
  for (const step of [...steps].sort((a, b) => secondsOf(b) - secondsOf(a))) {
    const shortest = shards.reduce((best, one) => (one.seconds < best.seconds ? one : best));
    shortest.steps.push(step);
    shortest.seconds += secondsOf(step);
  }
  return shards;
}

/**
 * Each turn starts at another step, so that a machine that lacks the time for all does not always omit the same ones.
 */
function rotated(steps, turn) {
  const first = Math.floor(((turn * GOLDEN_RATIO) % 1) * steps.length);
  return [...steps.slice(first), ...steps.slice(0, first)];
}

/**
 * The optional steps of one run, in order: the suites of changed `packages`, the steps whose own `inputs` have changed,
 * and then the run's shard.
 * @param changedFiles paths relative to the repository root
 * @param runNumber selects the shard
 */
export function selectSteps(steps, durations, changedFiles, runNumber) {
  const isPackageChanged = (name) => changedFiles.some((file) => file.startsWith(`packages/${name}/src/`));
  const ofPackages = steps.filter(({ packages = [] }) => packages.some(isPackageChanged));
  const ofInputs = steps.filter(({ inputs }) => inputs.some((input) => changedFiles.some((file) => input.test(file))));
  const shard = shardsOf(steps, durations)[runNumber % SHARDS].steps;
  const turn = Math.floor(runNumber / SHARDS);
  return [...new Set([...rotated(ofPackages, runNumber), ...ofInputs, ...rotated(shard, turn)])];
}
