import { RELEASE } from '@batonmq/host/internals';

/** The BatonMQ release. All packages have the same version. */
export const version = (): string => RELEASE;
