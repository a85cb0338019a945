/**
 * An append-only log of records that can be replicated. `store.log` of `@batonmq/broker-store` is one; to check your
 * own, run `replicaLogConformance` of `@batonmq/broker-ha/conformance`.
 *
 * Offsets count bytes from the beginning of the group's history, and the end of a log is the offset after its last
 * byte. Replication copies bytes without knowing where records begin, so a slave's log and the confirm offset can end
 * inside a record.
 */
export interface ReplicaLog extends Partial<ReplicaLogExtensions> {
  /** The log consists of files of this size, and no read crosses the end of one. It must be equal on all replicas. */
  readonly fileSize: number;
  /** The first offset that can be read; -1 when the log is empty. */
  minOffset(): number;
  /** The end of the log, including appends that are still in a write buffer. */
  maxOffset(): number;
  /**
   * Calls `listener` with the end of the bytes that `borrow` can read, after each write or batch of writes. It must not
   * be called synchronously from `append`.
   * @returns a function that unsubscribes
   */
  onAppended(listener: (maxOffset: number) => void): () => void;
  /**
   * Reads up to `maxBytes` from `offset`, within one file. Returns undefined where there are no bytes, or damaged ones.
   * The bytes must not change until `release` is called, which happens at most once and possibly never.
   */
  borrow(offset: number, maxBytes: number): { bytes: Buffer; release?: (() => void) | undefined } | undefined;
  /**
   * Appends the master's bytes on a slave. `offset` is the end of the log; for an empty log, it is where the master's
   * log begins. `bytes` is valid only during the call. When `onAppended` reports them, they must survive the end of the
   * process.
   * @throws if they do not fit there or are not valid records; nothing is appended then
   */
  append(offset: number, bytes: Buffer): void;
  /**
   * Removes everything from the record boundary `offset` on, and lowers the confirm offset to it. Resolves once that is
   * durable.
   */
  truncate(offset: number): Promise<void>;
  /** Truncates a partial record at the end, if there is one. @returns the new end of the log */
  truncateIncompleteTail(): Promise<number>;

  /**
   * Records below this offset have been replicated as the settings require, and may be shown to readers. It may be
   * lower after a restart. A log that keeps it is better protected: a replica refuses to truncate below it.
   */
  confirmOffset(): number;
  /** Raises the confirm offset, at most to the end of the log. */
  setConfirmOffset(offset: number): void;
  /** The end of the last whole record at or below the confirm offset. */
  confirmedEnd(): number;
  /**
   * A CRC-32 of the last record that starts before `offset`; undefined if there is none, or if it is damaged. Without
   * this comparison, a slave would continue the log of an unrelated installation that happens to have the same epochs.
   */
  checksumBefore(offset: number): number | undefined;

  /**
   * Resolves when all that was appended before the call survives a power loss. A master calls it before it relies on
   * its own copy alone.
   */
  sync(): Promise<void>;
  /**
   * Whether a power loss may have removed records that this log had reported. The controller then prefers other
   * replicas. It must stay true, also across restarts, until `clearLostTail`. A log that cannot tell may return true
   * after every start.
   */
  unsyncedTailLost(): boolean;
  /** Called once this replica has caught up with a master, or has become master. */
  clearLostTail(): void;
  /** The error that prevents writes, if there is one. A master with such an error steps down. */
  failure(): Error | undefined;
}

/** What decides whether a log's storage is fit for a master. */
export interface StorageCondition {
  /** The disk is so full that writes are rejected, or are about to be. */
  readonly isFull: boolean;
  /** The disk is above `diskMaxUsedSpaceRatio`. */
  readonly isLowOnSpace: boolean;
  /** Why writes are rejected although the log has not failed, for example because a file cannot be created. */
  readonly writeError: string | undefined;
  /** Duration of the sync in flight, in ms, whether or not anything waits for it; 0 if there is none. */
  readonly syncingMs: number;
  /** The offset at which the first file begins that is unexpired or has an owed message. */
  readonly unexpiredStart: number;
  /**
   * The store has all needed messages from before its log, in files of its own. Elections then ignore where it begins.
   */
  readonly hasAllKept?: boolean | undefined;
  /** It has such files, which a RocketMQ replica cannot have. */
  readonly hasKeptFiles?: boolean | undefined;
}

/** What a log may offer in addition. Replication is safe without these. */
export interface ReplicaLogExtensions {
  /**
   * For a log that syncs every write (SYNC_FLUSH): its synced end, beyond which nothing is confirmed or acknowledged to
   * a master. Requires `onDurable`.
   */
  durableOffset(): number;
  /** Calls `listener` when `durableOffset` has grown. @returns a function that unsubscribes */
  onDurable(listener: () => void): () => void;
  /** How long pending records have been waiting for the disk, in ms. A master steps down if that is too long. */
  diskWaitMs(): number;
  /** Whether the log has damage that is not repaired yet. */
  isDamaged(): boolean;
  /** The state of the disk, by which an unfit master hands over. It is called several times a second. */
  condition(): StorageCondition;
  /**
   * Sets the function to await before unexpired files are deleted. It never rejects, and takes at most 10 s.
   * @internal
   */
  beforeForcedDeletion(prepare: () => Promise<void>): void;

  /** For a log with derived indexes: the end of the last record that readers can see. Default: `confirmedEnd`. */
  dispatchedOffset(): number;
  /** Resolves when `dispatchedOffset` reaches `offset`. A new master waits for that before it serves. */
  whenDispatched(offset: number): Promise<void>;
  /** Called on a new master before its first write, to recompute the next offset of every queue. */
  rebuildQueueOffsets(): void;

  /**
   * For a log with retention: the lowest offset of a record with pending work, or Infinity. A new replica starts no
   * later.
   */
  heldOffset(): number;
  /**
   * Called after each `append` at `offset` whose bytes the group has long had, so that retention can keep up.
   * @param masterStart where the master's log begins; 0 if that is unknown
   * @returns a promise, which must resolve within seconds, to pause the copy
   * @internal
   */
  copiedBacklog(offset: number, masterStart: number): Promise<void> | undefined;
  /** Like `load`, for what `heldOffset` reads. @internal */
  loadHeldOffset(): Promise<unknown> | undefined;
  /**
   * For a log that is larger than memory: brings the bytes from `offset` on into memory. It is called before each
   * `borrow` for a slave, and again when its promise has resolved.
   * @returns a promise that never rejects; undefined if `borrow` would not wait for the disk
   */
  load(offset: number): Promise<unknown> | undefined;
  /**
   * Keeps retention from deleting the log from `offset()` on, unless the disk is about to be full.
   * @returns a function that releases the hold
   */
  holdForSlaves(offset: () => number): () => void;
  /** Like `minOffset`, but after the oldest files that are missing and await their repair. @internal */
  firstPresentOffset(): number;
  /** Whether the last broker that used the store before this process was BatonMQ, and not RocketMQ. @internal */
  wasOurs(): boolean;
}

/** The end of the last record that this replica knows to be acknowledged. */
export const acknowledgedEnd = (log: ReplicaLog): number => log.dispatchedOffset?.() ?? log.confirmedEnd();
