import { HostError } from '../errors';

const OLDEST_MAJOR = 26;

/**
 * npm only warns about `engines`. Without this check, an older Node.js would fail at the first call that it lacks,
 * which may be during a failover.
 * @throws HostError OLD_NODE
 */
export function checkNodeVersion(versions: NodeJS.Dict<string> = process.versions): void {
  // These report the version of Node.js that they imitate, which says nothing about their language features.
  if ('bun' in versions || 'deno' in versions) return;
  const found = versions['node'] ?? '';
  if (Number.parseInt(found, 10) >= OLDEST_MAJOR) return;
  throw new HostError('OLD_NODE', `BatonMQ needs Node.js ${OLDEST_MAJOR} or later, found ${found}`, {
    hint: 'install it from https://nodejs.org',
  });
}
