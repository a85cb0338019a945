/** With `BATONMQ_DEPTH=20`, specs look at more seeds and cases than by default (CONTRIBUTING.md). */
export const isDeep = Number(process.env['BATONMQ_DEPTH'] ?? 1) > 1;

/** 1, 2, ...: `few` of them, or `many`. */
export const seeds = (few: number, many: number): number[] =>
  Array.from({ length: isDeep ? many : few }, (_, index) => index + 1);

/** The first kinds of faults, or all. */
export const kinds = <T>(few: number, all: readonly T[]): readonly T[] => (isDeep ? all : all.slice(0, few));
