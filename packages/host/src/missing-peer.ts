import { BatonError, codeOf } from './errors';

/**
 * Explains why an optional peer dependency failed to load.
 * @param cause what `require` or `import` threw
 * @param spec the argument of `npm install`
 * @param neededFor the setting that needs the package, such as `controllerConsensus=etcd`
 * @returns BatonError PACKAGE_MISSING if a module was not found, and `cause` otherwise
 */
export function missingPeer(cause: unknown, spec: string, neededFor: string): unknown {
  if (!['MODULE_NOT_FOUND', 'ERR_MODULE_NOT_FOUND'].includes(codeOf(cause) ?? '')) return cause;
  const hint = `run: npm install ${spec}`;
  return new BatonError('PACKAGE_MISSING', `${neededFor} needs an optional package that is not installed`, {
    hint,
    cause,
  });
}
