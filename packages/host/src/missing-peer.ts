import { BatonError, codeOf } from './errors';

/**
 * Explains why an optional peer dependency failed to load.
 * @param cause what `require` or `import` threw
 * @param spec the package's name and version, such as `@batonmq/otlp@0.1.0`
 * @param neededFor the setting that needs the package, such as `controllerConsensus=etcd`
 * @returns BatonError PACKAGE_MISSING if a module was not found, and `cause` otherwise
 */
export function missingPeer(cause: unknown, spec: string, neededFor: string): unknown {
  if (!['MODULE_NOT_FOUND', 'ERR_MODULE_NOT_FOUND'].includes(codeOf(cause) ?? '')) return cause;
  // The hint names no command, because a package must come from the same source as the others: a registry or tarballs.
  const hint = `install ${spec}; see docs/start/install.md#optional-packages`;
  return new BatonError('PACKAGE_MISSING', `${neededFor} needs an optional package that is not installed`, {
    hint,
    cause,
  });
}
