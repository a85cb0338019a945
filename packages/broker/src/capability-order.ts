import type { Capability } from './capability';
import { readsAccessKeys } from './core/access/require-access-control';
import { BrokerError } from './errors';

/**
 * The standard capabilities, by name, in the one order in which they are correct. Access control must see a request
 * before forwarding signs it with the cluster credentials, a quota counts only what this broker serves, and a
 * transactional message must be held back before its delay applies.
 */
const STANDARD_ORDER = [
  'access control',
  'forwarding',
  'quotas',
  'static topics',
  'cold reads',
  'operators',
  'transactions',
  'delay levels',
  'timers',
  'recall',
  'repair',
  'replies',
  'compaction',
  'pop',
  'priorities',
  'liteTopics',
  'sqlFilters',
  'traces',
  'tiered storage',
];

/**
 * Returns the order in which capabilities are built, and so that of their interceptors and hooks. Access control is
 * first. The standard capabilities have a fixed order, and any other follows all those that are listed before it.
 * @throws BrokerError BAD_CONFIG if the name of a standard capability occurs twice
 */
export function inBuildOrder(capabilities: readonly Capability[]): Capability[] {
  const names = capabilities.map(({ keys }) => keys.name);
  const repeated = STANDARD_ORDER.find((name) => names.indexOf(name) !== names.lastIndexOf(name));
  if (repeated !== undefined) {
    throw new BrokerError('BAD_CONFIG', `two capabilities are named "${repeated}"`, {
      hint: 'list each standard capability once, and give other names to your own',
    });
  }
  const hasStandardAccess = names.includes('access control');
  let latest = 0;
  const ranked = capabilities.map((one) => {
    const position = STANDARD_ORDER.indexOf(one.keys.name);
    latest = Math.max(latest, position);
    const isAccessControl = hasStandardAccess ? position === 0 : readsAccessKeys(one);
    if (isAccessControl) return { one, rank: -1 };
    return { one, rank: position < 0 ? latest : position };
  });
  return ranked.sort((a, b) => a.rank - b.rank).map(({ one }) => one);
}
