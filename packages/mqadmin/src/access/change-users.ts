import type { Admin, BrokerLocation } from '@batonmq/admin';
import { forEachBroker } from '../brokers/for-each-broker';
import type { View } from '../output/view';

/** Applies a change of users or ACLs, and reports the result for each broker. */
export async function changeUsers(
  admin: Admin,
  locations: readonly BrokerLocation[],
  change: (location: BrokerLocation) => Promise<void>,
  success: (address: string) => string,
): Promise<View> {
  return forEachBroker(locations, await admin.access.oncePerTable(locations, change), success);
}
