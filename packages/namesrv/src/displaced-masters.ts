import { DEFAULT_BROKER_TIMEOUT_MS } from './registration';
import type { RouteTable } from './route-table';

/**
 * By broker name, the classic masters that may still be running although an elected master has their route. No other
 * node knows of them. Undefined if there are none.
 */
export function displacedMasters(table: RouteTable, nowMs: number): Record<string, string> | undefined {
  const displaced = [...table.allGroups()].flatMap(({ name, members, masterEpoch, classicMaster }) => {
    if (classicMaster === undefined || masterEpoch === 0) return [];
    const { address, heardMs } = classicMaster;
    const isMember = [...members.values()].some((member) => member.address === address);
    return isMember || nowMs - heardMs > DEFAULT_BROKER_TIMEOUT_MS ? [] : [[name, address] as const];
  });
  return displaced.length === 0 ? undefined : Object.fromEntries(displaced);
}
