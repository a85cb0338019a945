import { FORMAT_VERSION, RELEASE } from '@batonmq/host/internals';

/** BatonMQ extension: the fields that every server adds to its status response. */
export const OWN_RELEASE = { batonmqRelease: RELEASE, batonmqFormatVersion: FORMAT_VERSION } as const;
