import { responseCodeOf } from '@batonmq/cluster-client';
import type { GroupConfig } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import { unlessUnsupported } from '../errors';

/** Undefined if a part is unknown, or there is none: a partial sum would look like the whole. */
export function sumOfKnown(parts: readonly (number | undefined)[]): number | undefined {
  const known = parts.filter((part) => part !== undefined);
  return known.length === 0 || known.length < parts.length ? undefined : known.reduce((sum, part) => sum + part);
}

/** The parent topic of a lite group; undefined for any other group. */
export const liteParentOf = (config: GroupConfig | undefined): string | undefined =>
  config?.attributes?.['lite.bind.topic'];

/** The groups that read a parent topic through its lite topics. They have no offsets in the parent. */
export async function liteGroupsAt(admin: AdminApis, address: string, topic: string): Promise<readonly string[]> {
  return (await unlessUnsupported(admin.liteTopics.parent(address, topic)))?.groups ?? [];
}

/** Undefined until the broker has measured it, or if it does not tell. */
export async function liteLagAt(admin: AdminApis, address: string, group: string): Promise<number | undefined> {
  try {
    const { totalLagCount, batonMeasuredAt } = await admin.liteTopics.group(address, group, { topK: 1 });
    return batonMeasuredAt === 0 ? undefined : totalLagCount;
  } catch (error) {
    if (responseCodeOf(error) === undefined) throw error;
    return undefined;
  }
}
