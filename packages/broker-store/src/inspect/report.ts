/** An inconsistency in a store directory, with a suggested remedy. */
export interface StoreProblem {
  /** Path relative to the store root. */
  readonly file: string;
  /** Physical offset for commit log files; otherwise the byte position in the file. */
  readonly offset?: number;
  readonly what: string;
  readonly advice: string;
}

/** One commit log file. `start` is its first physical offset and `bytes` its length. */
export interface SegmentReport {
  readonly file: string;
  readonly start: number;
  readonly bytes: number;
  /** Number of valid records. */
  readonly records: number;
  /** Physical offset after the last valid record. A blank record, zeros or corrupt data follow. */
  readonly endOffset: number;
  /** storeTimestamp of the first and last record; 0 if empty. */
  readonly firstTimestamp: number;
  readonly lastTimestamp: number;
}

/** One consume queue or batch consume queue. */
export interface QueueReport {
  readonly topic: string;
  readonly queueId: number;
  readonly files: number;
  /** Queue offsets of the first message still in the log, and after the last message. */
  readonly minOffset: number;
  readonly maxOffset: number;
  /** Physical offset after the record of the last unit; -1 if empty. */
  readonly endOffset: number;
}

/** The header of one index file. Timestamps are epoch milliseconds; offsets are physical offsets. */
export interface IndexReport {
  readonly file: string;
  readonly entries: number;
  readonly beginTimestamp: number;
  readonly endTimestamp: number;
  readonly beginOffset: number;
  readonly endOffset: number;
}

/** The result of `inspectStore`. */
export interface StoreReport {
  readonly directory: string;
  /** Whether the last shutdown was clean. False while the store is running. */
  readonly cleanStop: boolean;
  readonly minOffset: number;
  /** Physical offset after the last valid record. */
  readonly maxOffset: number;
  readonly records: number;
  readonly segments: readonly SegmentReport[];
  readonly queues: readonly QueueReport[];
  /** Entries of `epochFileCheckpoint`; empty if the file is missing. */
  readonly epochs: readonly { readonly epoch: number; readonly startOffset: number }[];
  /** undefined if the file is missing. */
  readonly checkpoint:
    | {
        readonly logTimestamp: number;
        readonly queuesTimestamp: number;
        readonly indexTimestamp: number;
        readonly masterFlushedOffset: number;
        readonly confirmOffset: number;
      }
    | undefined;
  readonly indexFiles: readonly IndexReport[];
  /** The first problem found, if any, checking log, queues, epochs and index in that order. */
  readonly problem: StoreProblem | undefined;
  /** At most one per file or queue. */
  readonly problems: readonly StoreProblem[];
}
