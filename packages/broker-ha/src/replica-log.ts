/**
 * The log that is replicated, as this package needs it. `broker-store`'s `store.log` fits by structure.
 * Offsets are bytes since the beginning of the group's history; the end of a log is the offset after its last byte.
 */
export interface ReplicaLog {
  /** First offset that can be read; -1 when the log is empty. */
  minOffset(): number;
  /** End of the log, including appends still in the write buffer. */
  maxOffset(): number;
  /** Size of one commit log file; a packet never crosses the end of one. */
  readonly fileSize: number;
  /** Up to here messages are dispatched and visible to consumers. */
  confirmOffset(): number;
  /** End of the last whole message at or below the confirm offset, which may lie inside one. Default: that offset. */
  confirmedEnd?(): number;
  /** End of the last message that consumers can see. */
  dispatchedOffset?(): number;
  /** Lowest offset of a record with pending work, such as a timer; a new replica starts no later. Infinity if none. */
  heldOffset?(): number;
  /**
   * Keeps retention from deleting the log from `offset()` on, unless the disk is about to be full.
   * @returns a function that releases the hold
   */
  holdForSlaves?(offset: () => number): () => void;
  /** Like `minOffset`, but after the oldest files that are missing and await their repair. */
  firstPresentOffset?(): number;
  /** Allows dispatch up to `offset`. */
  setConfirmOffset(offset: number): void;
  /**
   * One contiguous slice from `offset`, at most `maxBytes`, never across a file; undefined where there are no bytes,
   * or damaged ones.
   * The bytes must not change until `release` is called, which happens at most once and possibly never.
   */
  borrow(offset: number, maxBytes: number): { bytes: Buffer; release?: (() => void) | undefined } | undefined;
  /**
   * Appends replicated bytes at the log end (anywhere if the log is empty). `bytes` is valid only during the call.
   * @throws if they are not valid records; nothing is appended then
   */
  append(offset: number, bytes: Buffer): void;
  /**
   * Durably truncates the log, consume queues and offset table to `offset`.
   * @throws StoreError NOT_A_MESSAGE_BOUNDARY
   */
  truncate(offset: number): Promise<void>;
  /** Makes all appended data durable. Called before the SyncStateSet shrinks. */
  sync?(): Promise<void>;
  /**
   * End of the data that may be confirmed or acknowledged to a master. A log that promises to lose nothing in a power failure
   * (SYNC_FLUSH) returns its synced end, and calls the listeners of `onDurable` when that grows. Default: the written end.
   */
  durableOffset?(): number;
  /** @returns an unsubscribe function */
  onDurable?(listener: () => void): () => void;
  /** CRC-32 of the last record that starts before `offset`; undefined if that record is expired or damaged. */
  checksumBefore?(offset: number): number | undefined;
  /** Whether the last broker that used the store before this process was BatonMQ. */
  wasOurs?(): boolean;
  /** Whether the log has damage that is not repaired yet. */
  isDamaged?(): boolean;
  /** The error that currently prevents writes, if any. */
  failure?(): Error | undefined;
  /** How long pending messages have been waiting for the disk. */
  diskWaitMs?(): number;
  /** Whether a power failure may have lost acknowledged, unsynced data. Stays true until `clearLostTail`. */
  unsyncedTailLost?(): boolean;
  /** Called once this replica has caught up with a master, or has become master. */
  clearLostTail?(): void;
  /**
   * Truncates a partial message at the end, if any.
   * @returns the new end offset
   */
  truncateIncompleteTail(): Promise<number>;
  /** Recomputes the next offset of every queue, including messages above the confirm offset. */
  rebuildQueueOffsets(): void;
  /**
   * Calls `listener` with the written end, once per tick with writes.
   * @returns an unsubscribe function
   */
  onAppended(listener: (maxOffset: number) => void): () => void;
  /** Resolves when dispatch reaches `offset`. If absent, a new master does not wait for dispatch. */
  whenDispatched?(offset: number): Promise<void>;
}
