import { USER_FIELDS, entriesOf, listedAccounts, type AccountEntries } from '@batonmq/protocol';
import type { AdminApis } from '../../admin-apis';
import { mapLimited } from '../../concurrency';
import { finding, type Check } from '../finding';
import { shortList } from '../short-list';
import type { BrokerSnapshot, UserDifference } from '../snapshot';

const ASPECTS = ['users', 'passwords', 'policies'] as const;

/** By user name: a text for each aspect, which is equal for equivalent accounts. */
type Accounts = ReadonlyMap<string, Record<UserDifference['aspect'], string | undefined>>;

export const differingUsers: Check = ({ userDifferences = [] }) =>
  userDifferences.map(({ aspect, cluster, reference, brokerNames, usernames }) => {
    const values = { cluster, reference, names: shortList(brokerNames), users: shortList(usernames) };
    return finding(`${aspect}-differ`, `${aspect} of ${cluster}`, values);
  });

/** Compares the accounts of each cluster's masters. The result has only names, so no report can show a secret. */
export async function compareUsers(admin: AdminApis, masters: readonly BrokerSnapshot[]): Promise<UserDifference[]> {
  const guarded = masters.filter(({ config }) => config?.get('authenticationEnabled') === 'true');
  const differences: UserDifference[] = [];
  for (const cluster of new Set(guarded.map((one) => one.cluster))) {
    const own = guarded.filter((one) => one.cluster === cluster);
    const [first, ...others] = own;
    if (first === undefined || others.length === 0) continue;
    // Java brokers without authorization fail the request for policies.
    const withPolicies = own.every(({ config }) => config?.get('authorizationEnabled') === 'true');
    const reference = await accountsAt(admin, first.address, withPolicies);
    const compared = await mapLimited(others, async ({ address, brokerName }) =>
      differencesOf(reference, await accountsAt(admin, address, withPolicies)).map((one) => ({ ...one, brokerName })),
    );
    for (const aspect of ASPECTS) {
      const found = compared.flat().filter((one) => one.aspect === aspect);
      if (found.length === 0) continue;
      const brokerNames = [...new Set(found.map(({ brokerName }) => brokerName))];
      const usernames = [...new Set(found.map(({ username }) => username))].sort();
      differences.push({ aspect, cluster, reference: first.brokerName, brokerNames, usernames });
    }
  }
  return differences;
}

function differencesOf(one: Accounts, other: Accounts) {
  return [...new Set([...one.keys(), ...other.keys()])].flatMap((username) => {
    const here = one.get(username);
    const there = other.get(username);
    const aspects = here && there ? ASPECTS.filter((aspect) => here[aspect] !== there[aspect]) : (['users'] as const);
    return aspects.map((aspect) => ({ aspect, username }));
  });
}

async function accountsAt({ access }: AdminApis, address: string, withPolicies: boolean): Promise<Accounts> {
  const [users, acls] = await Promise.all([access.users(address), withPolicies ? access.acls(address) : []]);
  return new Map(listedAccounts(users, acls).map((account) => [account.username, aspectsOf(entriesOf(account))]));
}

function aspectsOf(entries: AccountEntries) {
  const rules = [...entries].filter(([name]) => !USER_FIELDS.includes(name)).map(([, text]) => text);
  return {
    users: `${entries.get('userType')} ${entries.get('userStatus')}`,
    passwords: entries.get('password'),
    // The order in which rules were added has no effect.
    policies: rules.sort().join(),
  };
}
