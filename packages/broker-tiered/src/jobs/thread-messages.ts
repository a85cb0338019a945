import type { TieredSettings } from '../keys';
import type { JobName } from './jobs';

export interface JobThreadData {
  /** The module and the name of its `OpenObjectStore`. */
  readonly source: readonly [path: string, name: string];
  readonly settings: TieredSettings;
}

export interface Payload {
  readonly bytes?: Uint8Array | undefined;
}

/** Without a job, it aborts the one with this id. */
export interface JobRequest {
  readonly id: number;
  readonly job?: { readonly name: JobName; readonly input: Payload };
}

/** A cloned error would lose its code. */
export type JobResponse = { readonly id: number } & (
  | { readonly output: Payload }
  | { readonly error: { readonly code: string | undefined; readonly message: string } }
);

/** The id of the response that tells whether the object store has been opened. */
export const OPENED = 0;

/** The memory to move instead of copying it: that of `bytes`, unless other buffers may share it. */
export const movable = ({ bytes }: Payload): ArrayBuffer[] =>
  bytes !== undefined && bytes.length === bytes.buffer.byteLength ? [bytes.buffer as ArrayBuffer] : [];

/** A Buffer arrives as a Uint8Array. */
export const received = ({ bytes, ...rest }: Payload): Payload =>
  bytes === undefined ? rest : { ...rest, bytes: Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length) };
