import type { Checksums } from '@batonmq/host';
import { damageOfFrames } from '@batonmq/broker-store/internals';
import { corruptObject } from '../errors';
import type { Extent, ObjectStore } from '../object-store';
import { buildChunk, type ChunkInput } from './build-chunk';

/** What a job may use, on whichever thread it runs. */
export interface JobContext {
  readonly checksums: Checksums;
  readonly store: ObjectStore;
  readonly signal: AbortSignal;
}

interface Place {
  readonly key: string;
  readonly extent?: Extent | undefined;
}

interface Content {
  readonly key: string;
  readonly bytes: Buffer;
}

/**
 * The work whose cost grows with the bytes that are uploaded or downloaded. Inputs and outputs are plain data. Their
 * field `bytes` may be moved to another thread, which leaves the sender's buffer empty.
 */
const jobs = {
  buildChunk: ({ checksums }: JobContext, input: ChunkInput) => buildChunk(checksums, input),

  /** Returns the bytes, for `matches`. */
  async put({ store, signal }: JobContext, { key, bytes }: Content) {
    await store.put(key, bytes, signal);
    return { bytes };
  },

  async matches({ store, signal }: JobContext, { key, bytes }: Content) {
    const stored = await store.get(key, undefined, signal);
    return { isEqual: stored?.equals(bytes) === true, size: stored?.length ?? 0 };
  },

  async get({ store, signal }: JobContext, { key, extent }: Place) {
    return { bytes: await store.get(key, extent, signal) };
  },

  /** Like `get`, and verifies every frame. @throws TieredError TIERED_CORRUPT */
  async getFrames({ checksums, store, signal }: JobContext, { key, extent, path }: Place & { readonly path: string }) {
    const bytes = await store.get(key, extent, signal);
    const damage = bytes && damageOfFrames(checksums, path, extent?.[0] ?? 0, bytes);
    if (damage !== undefined) throw corruptObject(path, damage);
    return { bytes };
  },

  list: ({ store, signal }: JobContext, { key, page }: { readonly key: string; readonly page: string | undefined }) =>
    store.list(key, page, signal),

  async delete({ store, signal }: JobContext, { key }: Place) {
    await store.delete(key, signal);
    return {};
  },
};

export type JobName = keyof typeof jobs;
export type JobInput<Name extends JobName> = Parameters<(typeof jobs)[Name]>[1];
export type JobOutput<Name extends JobName> = Awaited<ReturnType<(typeof jobs)[Name]>>;

/** Runs jobs with one object store. */
export interface JobRunner {
  run<Name extends JobName>(name: Name, input: JobInput<Name>, signal: AbortSignal): Promise<JobOutput<Name>>;
  close(): void;
}

/** Runs jobs on the calling thread. */
export const localRunner = (checksums: Checksums, store: ObjectStore): JobRunner => ({
  run: async (name, input, signal) => (await jobs[name]({ checksums, store, signal }, input as never)) as never,
  close: () => store.close(),
});
