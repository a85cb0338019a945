import { Mutator } from './mutator';

/** Options for {@link fuzz}. */
export interface FuzzOptions {
  /** The seed corpus of valid inputs to mutate. */
  readonly samples: readonly Buffer[];
  /** Number of mutated inputs to try. */
  readonly inputs: number;
  /** Error codes with which an input may be rejected. Any other error fails the run. */
  readonly expectedErrorCodes: readonly string[];
  readonly seed?: number;
  /** Returns the process's CPU time. If set, each input is limited to 50 ms. */
  readonly cpuMs?: (() => number) | undefined;
}

const MAX_CPU_MS = 50;

/** Retries for a slow input, to distinguish it from a garbage collection pause. */
const TIMING_RETRIES = 3;

/**
 * Calls `read` with mutations of the samples.
 * @returns the number of inputs accepted without an error
 * @throws Error with the input in hex, on an unexpected error or if the CPU limit is exceeded
 */
export function fuzz(options: FuzzOptions, read: (bytes: Buffer) => void): number {
  const { samples, inputs, expectedErrorCodes, seed = 1, cpuMs = () => 0 } = options;
  const mutator = new Mutator(seed, samples);

  /** @returns whether the input was accepted */
  const attempt = (bytes: Buffer): boolean => {
    try {
      read(Buffer.from(bytes));
      return true;
    } catch (error) {
      const { code } = error as { code?: string };
      if (expectedErrorCodes.includes(code ?? '')) return false;
      throw new Error(`${String(error)} for ${bytes.toString('hex')}`, { cause: error });
    }
  };

  const timed = (bytes: Buffer): number => {
    const before = cpuMs();
    attempt(bytes);
    return cpuMs() - before;
  };

  let accepted = 0;
  for (let left = inputs; left > 0; left -= 1) {
    const bytes = mutator.next();
    const before = cpuMs();
    if (attempt(bytes)) accepted += 1;

    if (cpuMs() - before <= MAX_CPU_MS) continue;
    const least = Math.min(...Array.from({ length: TIMING_RETRIES }, () => timed(bytes)));
    if (least > MAX_CPU_MS) throw new Error(`${least} ms of CPU for ${bytes.toString('hex').slice(0, 10_000)}`);
  }

  return accepted;
}

/**
 * Reads fuzzing options from the environment. `FUZZ=1000000` overrides `usual`, the number of inputs, and enables the
 * CPU limit. `FUZZ_SEED` sets the seed.
 */
export function fuzzEffort(
  { env, cpuUsage }: Pick<NodeJS.Process, 'env' | 'cpuUsage'>,
  usual: number,
): Pick<FuzzOptions, 'inputs' | 'cpuMs' | 'seed'> {
  const { FUZZ, FUZZ_SEED = '1' } = env;
  const cpuMs = (): number => cpuUsage().user / 1000;
  return { inputs: Number(FUZZ ?? usual), seed: Number(FUZZ_SEED), cpuMs: FUZZ === undefined ? undefined : cpuMs };
}
