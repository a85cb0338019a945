import type { Host } from '@batonmq/host';
import type { TieredSettings } from './keys';

/** A byte range of an object. */
export type Extent = readonly [position: number, bytes: number];

/** One page of the entries of a folder. */
export interface ObjectListing {
  /** Relative to the folder. The name of a subfolder ends with `/`. */
  readonly names: readonly string[];
  /** The token of the next page; undefined on the last. */
  readonly next?: string | undefined;
}

/**
 * One bucket of an object store. A successful `put` must be durable and visible to the next `get`; conditional writes
 * are not needed. Methods reject with TieredError TIERED_UNAVAILABLE or TIERED_DENIED. A write that fails or is aborted
 * may still take effect.
 */
export interface ObjectStore {
  put(key: string, bytes: Buffer, signal: AbortSignal): Promise<void>;
  /** @returns undefined if there is no such object; fewer bytes if it ends before the extent does */
  get(key: string, extent: Extent | undefined, signal: AbortSignal): Promise<Buffer | undefined>;
  /** @param folder a key prefix that ends with `/` */
  list(folder: string, page: string | undefined, signal: AbortSignal): Promise<ObjectListing>;
  /** Also succeeds if there is no such object. */
  delete(key: string, signal: AbortSignal): Promise<void>;
  close(): void;
}

/** Creates the client of an object store, without contacting it. Called only if tiered storage is enabled. */
export interface OpenObjectStore {
  (settings: TieredSettings, host: Host): Promise<ObjectStore>;
  /**
   * The file that exports this function, and its name there. If given, the client runs on a worker thread, together
   * with the encoding and the checksums of objects.
   */
  readonly source?: readonly [path: string, name: string];
}
