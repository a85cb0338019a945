import { missingPeer } from '@batonmq/host/internals';
import { version } from './version';

/**
 * Loads a BatonMQ package that a program needs only with some settings, and that is therefore not installed with it.
 * @param neededFor the setting, such as `controllerConsensus=etcd`
 * @param load calls `require` in the program's own module, from which the package is resolved
 * @throws BatonError PACKAGE_MISSING, which names the package and its version
 */
export function loadOptionalPeer<T>(name: string, neededFor: string, load: (name: string) => T): T {
  try {
    return load(name);
  } catch (cause) {
    throw missingPeer(cause, `${name}@${version()}`, neededFor);
  }
}
