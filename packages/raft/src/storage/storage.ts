import type { Recovered, WriteBatch } from '../core/types';

/** Durable storage of a node. Calls to `write` never overlap. Implementations must pass `raftStorageConformance`. */
export interface RaftStorage {
  /**
   * Opens the storage, then verifies and returns its contents.
   * @throws RaftError CORRUPT, LOCKED, STORAGE
   */
  open(): Promise<Recovered>;
  /**
   * Writes a batch atomically and durably. After a failure the state is unknown and the storage must not be used.
   * @throws RaftError STORAGE
   */
  write(batch: WriteBatch): Promise<void>;
  /** Releases the store, so that it can be opened again. */
  close(): Promise<void>;
}
