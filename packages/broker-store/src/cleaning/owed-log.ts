import type { LogSaver } from './log-saver';

/** Where the records begin that readers still need. Both are commit log offsets, and 0 if that is unknown. */
export interface NeededLog {
  /** Nothing below it is owed. */
  readonly owedFrom: number;
  /** No reader needs anything below it, not even one that is owed nothing. `neededFrom <= owedFrom` */
  readonly neededFrom: number;
}

export const UNKNOWN_NEEDS: NeededLog = { owedFrom: 0, neededFrom: 0 };

/** What only the owner of a store knows: which records somebody still waits for. No method fails. */
export interface OwedLog {
  /** The `owedFrom` of the last search. */
  readonly owedFrom: number;
  readonly saver?: LogSaver;
  /** It may first append a few records again, if they alone keep a file below `wantedOffset`. */
  releaseBelow(wantedOffset: number): Promise<NeededLog>;
  /**
   * Called before a file is deleted for its space, although readers may need it.
   * @param end the commit log offset at which the file ends
   * @returns a function that reports their losses, which is called after the deletion
   */
  beforeLoss(end: number): Promise<() => void>;
  /** The commit log offset below which an operator has given up what a retention hold keeps; 0 if there is none. */
  givenUpBelow(holdName: string): number;
  /** What holds the space and how to release it, for the rejection of a put. Must be cheap. */
  describeHolder(): string;
}
