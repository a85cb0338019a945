/** Pending work that can be appended again, so that a filling disk can delete the log file that has it. */
export interface Mover {
  /**
   * On the master, moves the records below a commit log offset, unless they are larger than `maxBytes` together.
   * @returns whether none is left there
   */
  moveBelow(logOffset: number, maxBytes: number): Promise<boolean>;
}
