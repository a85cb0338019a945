import { capabilities as standardList } from './capabilities/standard-list';
import type { Capability } from './capability';
import { readsAccessKeys } from './core/access/require-access-control';
import { BrokerError } from './errors';

/** The names of the standard capabilities, in order. Tiered storage is in a package that this one cannot import. */
const STANDARD_ORDER = [...standardList.map(({ keys }) => keys.name), 'tiered storage'];

const ACCESS_CONTROL_RANK = -1;

/**
 * Returns the order in which capabilities are built, and so that of their interceptors and hooks:
 * - Access control is first. Without the standard one, a custom capability that reads its keys takes its place.
 * - The other standard capabilities have a fixed order, however they are listed.
 * - A custom capability follows all the capabilities that are listed before it.
 * @throws BrokerError BAD_CONFIG if the name of a standard capability occurs twice
 */
export function inBuildOrder(capabilities: readonly Capability[]): Capability[] {
  const names = capabilities.map(({ keys }) => keys.name);
  requireUniqueStandardNames(names);
  const isAccessControl = names.includes('access control')
    ? ({ keys }: Capability) => keys.name === 'access control'
    : readsAccessKeys;

  const ranked: { capability: Capability; rank: number }[] = [];
  let highestRankSoFar = 0;
  for (const capability of capabilities) {
    const { name } = capability.keys;
    const rank = STANDARD_ORDER.includes(name) ? STANDARD_ORDER.indexOf(name) : highestRankSoFar;
    highestRankSoFar = Math.max(highestRankSoFar, rank);
    ranked.push({ capability, rank: isAccessControl(capability) ? ACCESS_CONTROL_RANK : rank });
  }
  // The sort is stable, so a custom capability stays behind the standard one whose rank it shares.
  ranked.sort((a, b) => a.rank - b.rank);
  return ranked.map(({ capability }) => capability);
}

function requireUniqueStandardNames(names: readonly string[]): void {
  const repeated = STANDARD_ORDER.find((name) => names.indexOf(name) !== names.lastIndexOf(name));
  if (repeated === undefined) return;
  throw new BrokerError('BAD_CONFIG', `two capabilities are named "${repeated}"`, {
    hint: 'list each standard capability once, and give other names to your own',
  });
}
