import type { OwedLog } from '../src/cleaning/owed-log';

/** An owner whose readers need the log from given commit log offsets. `losses` gets the end of each such file. */
export const fixedOwedLog = (owedFrom = Infinity, neededFrom = owedFrom, losses: number[] = []): OwedLog => ({
  owedFrom,
  releaseBelow: async () => ({ owedFrom, neededFrom }),
  beforeLoss: async (end) => () => losses.push(end),
  givenUpBelow: () => 0,
  describeHolder: () => '',
});
