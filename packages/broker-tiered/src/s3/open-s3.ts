import { missingPeer } from '@batonmq/host/internals';
import type { OpenObjectStore } from '../object-store';

const open: OpenObjectStore = async (settings) => {
  const { S3ObjectStore } = await import('./s3-object-store.js').catch((cause: unknown) => {
    throw missingPeer(cause, '@aws-sdk/client-s3@3', 'tiered storage');
  });
  return new S3ObjectStore(settings);
};

/**
 * Connects to Amazon S3 or a compatible store, on a worker thread. The AWS SDK, an optional peer, is loaded only when
 * this is called.
 * @throws BatonError PACKAGE_MISSING
 */
export const openS3: OpenObjectStore = Object.assign(open, { source: [__filename, 'openS3'] as const });
