import {
  USER_FIELDS,
  differingEntries,
  entriesOf,
  javaUserStores,
  listedAccounts,
  type ListedAccount,
} from '@batonmq/protocol';
import type { AccessAdmin } from '../access';
import type { BrokerAdmin } from '../brokers';
import { brokerReleaseOf } from '../release';

export interface UserApis {
  readonly access: AccessAdmin;
  readonly brokers: BrokerAdmin;
}

/** A broker with its runtime info and configuration. */
export interface DescribedBroker {
  readonly address: string;
  readonly status: ReadonlyMap<string, string>;
  readonly config: ReadonlyMap<string, string>;
}

/** The users and policies of one broker. */
export interface UserTable {
  readonly accounts: ReadonlyMap<string, ListedAccount>;
  /** False for a Java broker that stores only users. */
  readonly hasPolicies: boolean;
  /** False if the broker has hidden them. */
  readonly hasPasswords: boolean;
  /** A Java broker stores its cluster credentials as this user, and needs it. BatonMQ has them in its configuration. */
  readonly clusterUser?: string | undefined;
}

export const isJava = ({ status }: Pick<DescribedBroker, 'status'>): boolean => brokerReleaseOf(status) === undefined;

export async function describeBroker({ brokers }: UserApis, address: string): Promise<DescribedBroker> {
  const [status, config] = await Promise.all([brokers.status(address), brokers.config(address)]);
  return { address, status, config };
}

/** @returns undefined for a Java broker without ACL 2.0 */
export async function readUserTable({ access }: UserApis, broker: DescribedBroker): Promise<UserTable | undefined> {
  const { address, config } = broker;
  const { hasUsers, hasPolicies } = isJava(broker) ? javaUserStores(config) : { hasUsers: true, hasPolicies: true };
  if (!hasUsers) return undefined;
  const [users, acls] = await Promise.all([access.users(address), hasPolicies ? access.acls(address) : []]);
  const credentials = isJava(broker) ? config.get('innerClientAuthenticationCredentials') : undefined;
  return {
    accounts: new Map(listedAccounts(users, acls).map((account) => [account.username, account])),
    hasPolicies,
    hasPasswords: users.every(({ password }) => password !== undefined),
    clusterUser: /accessKey["']?\s*:\s*["']([^"']*)/.exec(credentials ?? '')?.[1],
  };
}

/** By user name, the entries in which two tables differ. Only what both of them show is compared. */
export function differencesOf(one: UserTable, other: UserTable): Map<string, string[]> {
  const isShown = (name: string): boolean => {
    if (name === 'password') return one.hasPasswords && other.hasPasswords;
    return USER_FIELDS.includes(name) || (one.hasPolicies && other.hasPolicies);
  };
  const differences = new Map<string, string[]>();
  for (const username of [...new Set([...one.accounts.keys(), ...other.accounts.keys()])].sort()) {
    const here = entriesOf(one.accounts.get(username));
    const there = entriesOf(other.accounts.get(username));
    const names = differingEntries(here, there).filter(isShown);
    if (names.length > 0) differences.set(username, names);
  }
  for (const { clusterUser } of [one, other]) if (clusterUser !== undefined) differences.delete(clusterUser);
  return differences;
}
