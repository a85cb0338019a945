import { whyNeverMatches, type AclInfo } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';

type Apis = Pick<AdminApis, 'brokers' | 'topics' | 'groups'>;
type Holder = Pick<AclInfo, 'policies'>;
type Entry = AclInfo['policies'][number]['entries'][number];

const entriesIn = ({ policies }: Holder): Entry[] => policies.flatMap(({ entries }) => entries);

/** Finds the entries that no request at this broker can match, with the reason. */
export async function findIneffectiveEntries(
  { brokers, topics, groups }: Apis,
  address: string,
  holders: readonly Holder[],
): Promise<Map<Entry, string>> {
  const suspects = holders.flatMap(entriesIn).filter((entry) => whyNeverMatches(entry) !== undefined);
  const found = new Map<Entry, string>();
  if (suspects.length === 0) return found;

  const names = {
    cluster: [(await brokers.config(address)).get('brokerClusterName') ?? ''],
    topic: (await topics.configs(address)).map(({ topicName }) => topicName),
    group: (await groups.configs(address)).map(({ groupName }) => groupName),
  };
  for (const entry of suspects) {
    const reason = whyNeverMatches(entry, (type) => names[type]);
    if (reason !== undefined) found.set(entry, reason);
  }
  return found;
}

/**
 * Prepares stored policies for a copy to the broker at `address`, which would refuse such entries. Leaving them out
 * changes no permission.
 * @param onSkipped receives the reason for each
 */
export async function withoutIneffectiveEntries<T extends Holder>(
  apis: Apis,
  address: string,
  holders: readonly T[],
  onSkipped: (holder: T, reason: string) => void,
): Promise<T[]> {
  const ineffective = await findIneffectiveEntries(apis, address, holders);
  return holders.map((holder) => {
    const reasons = entriesIn(holder).flatMap((entry) => ineffective.get(entry) ?? []);
    if (reasons.length === 0) return holder;
    for (const reason of reasons) onSkipped(holder, reason);
    const policies = holder.policies
      .map((policy) => ({ ...policy, entries: policy.entries.filter((entry) => !ineffective.has(entry)) }))
      .filter(({ entries }) => entries.length > 0);
    return { ...holder, policies };
  });
}
