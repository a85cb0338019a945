import { ReadCache, SegmentReader } from '@batonmq/broker/internals';
import { codeOf, declareLimit, type Limits } from '@batonmq/host';
import type { Bucket } from './bucket';
import { TieredError } from './errors';

/** Reads the segments of a bucket through a cache of `cacheBytes`. Its promises reject with TieredError. */
export function bucketReader(bucket: Bucket, cacheBytes: number, limits: Limits): SegmentReader {
  const cache = new ReadCache(cacheBytes, limits, {
    limit: declareLimit('tieredReadCacheSize'),
    busy: (text) => new TieredError('TIERED_BUSY', text, { hint: 'try again, or raise tieredReadCacheSize' }),
    isOutage: (error) => codeOf(error) === 'TIERED_UNAVAILABLE',
  });
  const hint = 'reset the offsets of the group to continue without it';
  return new SegmentReader(
    {
      getFrames: (path, extent) => bucket.getFrames(path, extent),
      inconsistent: (problem) => new TieredError('TIERED_CORRUPT', problem, { hint }),
    },
    cache,
  );
}
