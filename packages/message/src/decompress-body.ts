import type { Compression } from '@batonmq/host';
import { runToCompletion, type Steps } from '@batonmq/host/internals';
import { decompressLz4 } from './codecs/lz4';
import { TruncatedOutput } from './codecs/output';
import { decompressZstd } from './codecs/zstd';

/** The compression bits of sysFlag. @source MessageSysFlag */
const COMPRESSED = 0x1;
const KIND = 0x700;
const LZ4 = 0x100;
const ZSTD = 0x200;

/** How much more than the wanted start of a zlib stream may be inflated. */
const MAX_SURPLUS_BYTES = 1024 * 1024;

/** Default limit for a decompressed body, as protection against decompression bombs. */
export const MAX_DECOMPRESSED_BYTES = 64 * 1024 * 1024;

/**
 * Decompresses a message body according to its sysFlag: zlib or gzip, LZ4, or ZSTD. Time and memory are bounded by the
 * size of the body and `maxBytes`, whatever sizes the body announces. Decision 38 explains why no library is used.
 * @returns `body` itself if it is not compressed; undefined if it is corrupt or expands beyond `maxBytes`
 */
export const decompressBody = (...args: Parameters<typeof decompressInSteps>): Buffer | undefined =>
  runToCompletion(decompressInSteps(...args));

/** {@link decompressBody} for a `DecompressionQueue`. A step is one block of LZ4 or ZSTD, or a whole zlib stream. */
export function* decompressInSteps(
  { sysFlag, body }: { readonly sysFlag: number; readonly body: Buffer },
  compression: Pick<Compression, 'inflate'>,
  maxBytes = MAX_DECOMPRESSED_BYTES,
): Steps<Buffer | undefined> {
  if ((sysFlag & COMPRESSED) === 0) return body;
  if (maxBytes <= 0) return undefined;
  const kind = sysFlag & KIND;
  try {
    if (kind === LZ4) return yield* decompressLz4(body, maxBytes);
    if (kind === ZSTD) return yield* decompressZstd(body, maxBytes);
    return compression.inflate(body, maxBytes);
  } catch {
    return undefined;
  }
}

/**
 * Like {@link decompressInSteps}, but stops after `maxBytes` instead of failing.
 * @returns `body` itself if it is not compressed; undefined if its start is corrupt
 */
export function* decompressStart(
  { sysFlag, body }: { readonly sysFlag: number; readonly body: Buffer },
  compression: Pick<Compression, 'inflate'>,
  maxBytes: number,
): Steps<Buffer | undefined> {
  if ((sysFlag & COMPRESSED) === 0) return body;
  const kind = sysFlag & KIND;
  const output = new TruncatedOutput(maxBytes);
  try {
    if (kind === LZ4) yield* decompressLz4(body, maxBytes, output);
    else if (kind === ZSTD) yield* decompressZstd(body, maxBytes, output);
    else output.append(inflateAtLeast(body, compression, maxBytes));
  } catch {
    if (output.length < maxBytes) return undefined;
  }
  return output.bytes;
}

/** zlib cannot stop at a length of its output, so it gets ever longer starts of the input. */
function inflateAtLeast(body: Buffer, compression: Pick<Compression, 'inflate'>, minBytes: number): Buffer {
  for (let inputBytes = 64; ; inputBytes *= 2) {
    const isPartial = inputBytes < body.length;
    const start = compression.inflate(body.subarray(0, inputBytes), minBytes + MAX_SURPLUS_BYTES, isPartial);
    if (!isPartial || start.length >= minBytes) return start;
  }
}

/** Clears the compression bits of a sysFlag. */
export const withoutCompression = (sysFlag: number): number => sysFlag & ~(COMPRESSED | KIND);

/** Whether the sysFlag of a message says that its body is compressed. */
export const isCompressed = ({ sysFlag }: { readonly sysFlag: number }): boolean => (sysFlag & COMPRESSED) !== 0;
