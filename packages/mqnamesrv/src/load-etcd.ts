import type * as etcd from '@batonmq/controller-etcd';
import { missingPeer } from '@batonmq/host/internals';
import { version } from '@batonmq/launcher/internals';

/** Loads the optional peer. @throws BatonError PACKAGE_MISSING */
export function loadEtcd(): typeof etcd {
  try {
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- a program is composed synchronously
    return require('@batonmq/controller-etcd') as typeof etcd;
  } catch (cause) {
    throw missingPeer(cause, `@batonmq/controller-etcd@${version()}`, 'controllerConsensus=etcd');
  }
}
