/** State that is valid once the log is durable up to `logEnd`. A negative `logEnd` is unknown and always valid. */
export interface Checkpoint {
  readonly logEnd: number;
}

const MAX_CHECKPOINTS = 512;

/**
 * Tracks the progress of work that writes to the commit log. A checkpoint may be saved or replicated only when the log
 * is durable up to its `logEnd`; otherwise lost writes would count as done. Pure.
 */
export class CheckpointTracker<M extends Checkpoint> {
  /** Ascending `logEnd`, at least one. */
  private checkpoints: M[];

  constructor(first: M) {
    this.checkpoints = [first];
  }

  get current(): M {
    return this.checkpoints.at(-1) as M;
  }

  /** Adds a checkpoint, replacing the latest one if it has the same `logEnd`. */
  add(checkpoint: M): void {
    if (this.current.logEnd === checkpoint.logEnd) this.checkpoints[this.checkpoints.length - 1] = checkpoint;
    else this.checkpoints.push(checkpoint);
    // Old checkpoints are needed only after truncation, so they can be thinned out.
    if (this.checkpoints.length > MAX_CHECKPOINTS)
      this.checkpoints = this.checkpoints.filter((_, i) => i % 2 === 0 || i > MAX_CHECKPOINTS / 2);
  }

  /** Returns the newest checkpoint at or before `logEnd`, if any. */
  newest(logEnd: number): M | undefined {
    return this.checkpoints.findLast((checkpoint) => checkpoint.logEnd <= logEnd);
  }

  /**
   * Drops the checkpoints past `logEnd`.
   * @returns the newest remaining one; undefined, without dropping any, if none would remain
   */
  truncateTo(logEnd: number): M | undefined {
    const kept = this.checkpoints.filter((checkpoint) => checkpoint.logEnd <= logEnd);
    if (kept.length > 0) this.checkpoints = kept;
    return kept.at(-1);
  }

  /** Replaces every checkpoint. `change` must keep its `logEnd`. */
  revise(change: (checkpoint: M) => M): void {
    this.checkpoints = this.checkpoints.map(change);
  }

  /** Resumes from an external checkpoint, keeping the earlier ones that satisfy `agrees`. */
  resumeFrom(checkpoint: M, agrees: (former: M) => boolean): void {
    this.checkpoints = [...this.checkpoints.filter(agrees).slice(-MAX_CHECKPOINTS / 2), checkpoint];
  }
}
