/** Pending work that can be appended again, so that a filling disk can delete the log file that has it. */
export interface Mover {
  /**
   * On the master, moves the records below a commit log offset, if that is worth its writes.
   * @param maxBytes so much is always worth them
   * @returns false if it has moved none, or has failed
   */
  moveBelow(logOffset: number, maxBytes: number): Promise<boolean>;
}
