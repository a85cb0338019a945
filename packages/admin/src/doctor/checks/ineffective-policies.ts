import type { AdminApis } from '../../admin-apis';
import { mapLimited } from '../../concurrency';
import { findIneffectiveEntries } from '../../user-tables/ineffective-policies';
import { finding, type Check } from '../finding';
import { shortList } from '../short-list';
import type { BrokerSnapshot, IneffectivePolicy } from '../snapshot';

/** The masters of a cluster usually have the same policies, so they share a finding. */
export const ineffectivePolicies: Check = ({ ineffectivePolicies: all = [] }) => {
  const byPolicy = new Map<string, { policy: IneffectivePolicy; names: string[] }>();
  for (const policy of all) {
    const about = `${policy.subject} ${policy.resource}`;
    byPolicy.getOrInsert(about, { policy, names: [] }).names.push(policy.brokerName);
  }
  return Array.from(byPolicy, ([about, { policy, names }]) =>
    finding('policy-ineffective', about, { user: policy.subject, problem: policy.reason, names: shortList(names) }),
  );
};

export async function findIneffectivePolicies(
  admin: AdminApis,
  masters: readonly BrokerSnapshot[],
): Promise<IneffectivePolicy[]> {
  const guarded = masters.filter(({ config }) => config?.get('authorizationEnabled') === 'true');
  const found = await mapLimited(guarded, async ({ address, brokerName }) => {
    const acls = await admin.access.acls(address);
    const reasons = await findIneffectiveEntries(admin, address, acls);
    return acls.flatMap(({ subject, policies }) =>
      policies
        .flatMap(({ entries }) => entries)
        .flatMap((entry) => {
          const reason = reasons.get(entry);
          return reason === undefined ? [] : [{ brokerName, subject, resource: entry.resource, reason }];
        }),
    );
  });
  return found.flat();
}
