import { ClientError } from '@batonmq/cluster-client';
import { USER_FIELDS, entriesOf, policiesOf, type ListedAccount } from '@batonmq/protocol';
import {
  describeBroker,
  differencesOf,
  isJava,
  readUserTable,
  type DescribedBroker,
  type UserApis,
  type UserTable,
} from './read-user-table';

/** All users of a broker, as plain JSON. It contains their passwords. */
export interface UserExport {
  readonly users: readonly ListedAccount[];
  /** False if the broker stores no policies. An import then leaves the target's unchanged. */
  readonly hasPolicies: boolean;
}

/** The names of the users that an import creates or changes, and of those that it deletes. */
export interface UserImport {
  readonly written: readonly string[];
  readonly deleted: readonly string[];
}

/**
 * Reads the users and policies of a BatonMQ or Java broker.
 * @throws ClientError NOT_FOUND if it has no ACL 2.0, BAD_OPTION if it hides the passwords, REQUEST_FAILED
 */
export async function exportUsers(apis: UserApis, address: string): Promise<UserExport> {
  const { accounts, hasPolicies } = await completeTable(apis, await describeBroker(apis, address));
  return { users: [...accounts.values()], hasPolicies };
}

/**
 * Makes the users and policies of a BatonMQ master or of any Java broker equal to an export, and verifies the result.
 * Safe to repeat after a failure.
 * @param confirm is awaited before the first change
 * @throws ClientError as {@link exportUsers} does, and BAD_OPTION for a BatonMQ slave
 */
export async function importUsers(
  apis: UserApis,
  address: string,
  { users, hasPolicies }: UserExport,
  confirm: (plan: UserImport) => Promise<void>,
): Promise<UserImport> {
  const broker = await describeBroker(apis, address);
  if (!isJava(broker) && !(await apis.brokers.haStatus(address)).master) {
    throw new ClientError('BAD_OPTION', `${address} is not a master, and gets its users only from one`, {
      hint: 'import them at the master of its group; see "Move the users" in docs/operations/manual.md',
    });
  }
  const wanted = { accounts: new Map(users.map((user) => [user.username, user])), hasPolicies, hasPasswords: true };
  const present = await completeTable(apis, broker);
  if (!present.hasPolicies && users.some(({ policies }) => policies.length > 0)) {
    throw new ClientError('NOT_FOUND', `${address} cannot store policies: it has no authorizationMetadataProvider`);
  }
  const differences = differencesOf(wanted, present);
  const written = [...differences.keys()].filter((username) => wanted.accounts.has(username));
  const deleted = [...differences.keys()].filter((username) => !wanted.accounts.has(username));
  await confirm({ written, deleted });

  for (const account of users) {
    const names = differences.get(account.username);
    if (names !== undefined) {
      await write(apis, address, account, present.accounts.get(account.username), new Set(names));
    }
  }
  for (const username of deleted) await apis.access.deleteUser(address, username);

  const left = [...differencesOf(wanted, await completeTable(apis, broker)).keys()];
  if (left.length > 0) throw new ClientError('REQUEST_FAILED', `${address} still differs in ${left.join(', ')}`);
  return { written, deleted };
}

/** Changes only the entries in `names`, so that a user under traffic never lacks a permission that it keeps. */
async function write(
  { access }: UserApis,
  address: string,
  account: ListedAccount,
  present: ListedAccount | undefined,
  names: ReadonlySet<string>,
): Promise<void> {
  const { policies: _policies, ...user } = account;
  if (present === undefined) await access.createUser(address, user);
  else if (USER_FIELDS.some((name) => names.has(name))) await access.updateUser(address, user);

  const subject = `User:${user.username}`;
  const wanted = entriesOf(account);
  const policies = policiesOf(new Map([...wanted].filter(([name]) => names.has(name))));
  if (policies.length > 0) await access.createAcl(address, { subject, policies });
  const surplus = [...entriesOf(present)].filter(([name]) => names.has(name) && !wanted.has(name));
  for (const { policyType, entries } of policiesOf(new Map(surplus))) {
    for (const { resource } of entries) await access.deleteAcl(address, subject, resource, policyType);
  }
}

async function completeTable(apis: UserApis, broker: DescribedBroker): Promise<UserTable> {
  const table = await readUserTable(apis, broker);
  if (table === undefined) {
    throw new ClientError('NOT_FOUND', `${broker.address} stores no users: it has no authenticationMetadataProvider`);
  }
  if (table.hasPasswords) return table;
  throw new ClientError('BAD_OPTION', `${broker.address} shows passwords only to a Super user`, {
    hint: 'sign with the cluster credentials',
  });
}
