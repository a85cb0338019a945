import { textOf } from '@batonmq/host';
import { javaUserStores } from '@batonmq/protocol';
import { finding, type Finding } from '../doctor/finding';
import { shortList } from '../doctor/short-list';
import { differencesOf, isJava, readUserTable, type DescribedBroker, type UserApis } from './read-user-table';

type Keys = DescribedBroker['config'];

const authenticates = (config: Keys): boolean => config.get('authenticationEnabled') === 'true';

/** Whether a broker of either kind is configured for ACL 2.0. */
export const usesUsers = (config: Keys): boolean => authenticates(config) || javaUserStores(config).hasUsers;

/**
 * Checks that a slave has its master's users, if one of them is a Java broker. Between BatonMQ's brokers the log
 * ensures that. Never throws, and the result has no secrets.
 */
export async function compareReplicaUsers(
  apis: UserApis,
  name: string,
  master: DescribedBroker,
  slave: DescribedBroker,
): Promise<Finding[]> {
  if (!usesUsers(master.config) || !(isJava(master) || isJava(slave))) return [];
  const key = `users of ${slave.address}`;
  const pair = { name, master: master.address, address: slave.address };
  const result = await differingUsers(apis, master, slave).catch((error: unknown) => ({ problem: textOf(error) }));
  if ('problem' in result) return [finding('replica-users-uncopied', key, { ...pair, ...result })];
  return result.length === 0 ? [] : [finding('replica-users-differ', key, { ...pair, users: shortList(result) })];
}

async function differingUsers(
  apis: UserApis,
  master: DescribedBroker,
  slave: DescribedBroker,
): Promise<string[] | { problem: string }> {
  const problem = slave.status.get('userCopyProblem');
  if (problem) return { problem };
  const [original, copy] = await Promise.all([readUserTable(apis, master), readUserTable(apis, slave)]);
  if (original === undefined) return [];
  if (copy === undefined) return { problem: 'the slave has no authenticationMetadataProvider' };
  if (!copy.hasPolicies && original.hasPolicies && master.config.get('authorizationEnabled') === 'true') {
    return { problem: 'the slave has no authorizationMetadataProvider' };
  }
  const usernames = [...differencesOf(original, copy).keys()];
  if (usernames.length === 0 && authenticates(master.config) && !(original.hasPasswords && copy.hasPasswords)) {
    return { problem: 'only a Super user can compare the passwords' };
  }
  return usernames;
}
