import { missingPeer } from '@batonmq/host/internals';
import type { OpenObjectStore } from '../object-store';

/**
 * Connects to Amazon S3 or a compatible store. The AWS SDK, an optional peer, is loaded only when this is called.
 * @throws BatonError PACKAGE_MISSING
 */
export const openS3: OpenObjectStore = async (settings) => {
  const { S3ObjectStore } = await import('./s3-object-store.js').catch((cause: unknown) => {
    throw missingPeer(cause, '@aws-sdk/client-s3@3', 'tiered storage');
  });
  return new S3ObjectStore(settings);
};
