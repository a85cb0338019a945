import type { StoredMessage } from '@batonmq/message';

/** The outcome of a read (store-format.md 10.1). @source GetMessageStatus */
export type GetStatus =
  | 'FOUND'
  | 'NO_MATCHED_MESSAGE'
  | 'MESSAGE_WAS_REMOVING'
  | 'OFFSET_FOUND_NULL'
  | 'OFFSET_OVERFLOW_BADLY'
  | 'OFFSET_OVERFLOW_ONE'
  | 'OFFSET_TOO_SMALL'
  | 'NO_MATCHED_LOGIC_QUEUE'
  | 'NO_MESSAGE_IN_QUEUE'
  // Ours: the message at the offset is corrupt. The read made no progress, and can be repeated after the repair.
  | 'DAMAGED';

/** Selects the messages that a read returns. An omitted method matches everything. */
export interface MessageFilter {
  /**
   * Tests the unit's tags code: the hash of the tags, or the delivery time in the schedule topic. It may be called
   * several times for a unit, and ahead of the read.
   */
  matchesTags?(tagsCode: number): boolean;
  /** Tests the record at `bytes[at]`, valid only during the call. Called only if the tags matched. */
  matchesMessage?(bytes: Buffer, at: number): boolean;
  /**
   * An estimate of the characters that `matchesMessage` has scanned so far. A read ends early after 2,000,000.
   * @internal
   */
  readonly work?: (() => number) | undefined;
}

/** Options of `MessageStore.read`. */
export interface ReadOptions {
  /** Default 32. */
  readonly maxCount?: number;
  /** Default 1 MiB. The first message is returned even if it is larger. */
  readonly maxBytes?: number;
  readonly filter?: MessageFilter;
}

/** The result of `MessageStore.read`. All offsets are queue offsets. */
export interface ReadResult {
  readonly status: GetStatus;
  /**
   * One element for each stored record, in queue order. A body is a slice of the store's cache and keeps up to 1 MiB
   * of it allocated. Do not modify it, and copy it to keep it for long.
   */
  readonly messages: StoredMessage[];
  /** Where the next read continues, whatever the status. */
  readonly nextBeginOffset: number;
  /** Queue offset of the oldest retained message. */
  readonly minOffset: number;
  /** Queue offset after the last visible message. */
  readonly maxOffset: number;
}

/**
 * The result of a read as a broker sends it: undecoded and not copied. All offsets are queue offsets; continue at
 * `nextBeginOffset`.
 * @source GetMessageResult
 */
export interface GetResult {
  readonly status: GetStatus;
  readonly nextBeginOffset: number;
  readonly minOffset: number;
  readonly maxOffset: number;
  /**
   * Each buffer contains one or more complete records and stays valid until released. It retains up to 1 MiB if it is
   * from the tail cache, or 64 KiB (or one large record) if it was read from a file.
   */
  readonly chunks: readonly Buffer[];
  /** Releases the buffers for reuse. Optional; call at most once, and do not access `chunks` afterwards. */
  readonly release?: (() => void) | undefined;
  /** Whether the read skipped records that are expired or given up in this store. Another replica may have them. */
  readonly hasGap?: boolean;
  readonly count: number;
  readonly bytes: number;
  /**
   * An estimate of what was read but not returned. A read ends early after 16 MiB; one of many queues should add them
   * up.
   */
  readonly skippedBytes?: number;
  readonly suggestPullingFromSlave: boolean;
}
