/**
 * What only the owner of a store knows: which records somebody still waits for. While `cleanFileForciblyEnable` is
 * unset, a filling disk deletes unexpired files only below them.
 */
export interface OwedLog {
  /**
   * It may first append a few records again, if they alone keep a file below `wantedOffset`. Never rejects.
   * @returns the commit log offset below which nothing is owed; 0 if that is unknown
   */
  releaseBelow(wantedOffset: number): Promise<number>;
  /** What holds the space and how to release it, for the rejection of a put. Must be cheap. */
  describeHolder(): string;
}
