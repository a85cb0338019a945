import type { AclInfo, UserInfo } from './bodies/metadata';
import { Action } from './permissions';

type Policies = AclInfo['policies'];
type Rule = Policies[number]['entries'][number];

/** A user with its policies, as requests 3005 and 3010 list them. */
export type ListedAccount = UserInfo & { readonly policies: Policies };

/**
 * The parts of an account that can be changed independently. Each of `USER_FIELDS` is one, and so is each rule, under
 * the name `<policy type> <resource>`. Equivalent parts have equal texts, whichever kind of broker has listed them.
 */
export type AccountEntries = ReadonlyMap<string, string>;

export const USER_FIELDS: readonly string[] = ['password', 'userType', 'userStatus'];

/** Joins a broker's two lists. An ACL without a user has no effect, and is left out. */
export function listedAccounts(users: readonly UserInfo[], acls: readonly AclInfo[]): ListedAccount[] {
  const policies = new Map(acls.map((acl) => [acl.subject, acl.policies]));
  return users.map((user) => ({ ...user, policies: policies.get(`User:${user.username}`) ?? [] }));
}

/** An account that does not exist has no entries, and a hidden password is not among them. */
export function entriesOf(account: ListedAccount | undefined): AccountEntries {
  const entries = new Map<string, string>();
  if (account === undefined) return entries;
  for (const { policyType = 'Custom', entries: rules } of account.policies) {
    for (const rule of rules) entries.set(`${policyType} ${rule.resource}`, textOf(policyType, rule));
  }
  if (account.password !== undefined) entries.set('password', account.password);
  entries.set('userType', account.userType ?? 'Normal');
  entries.set('userStatus', account.userStatus ?? 'enable');
  return entries;
}

/** The rules among `entries`, by policy type. */
export function policiesOf(entries: AccountEntries): Policies {
  const byType = new Map<string, Rule[]>();
  for (const [name, text] of entries) {
    if (USER_FIELDS.includes(name)) continue;
    const [policyType, rule] = JSON.parse(text) as [string, Rule];
    byType.getOrInsert(policyType, []).push(rule);
  }
  return Array.from(byType, ([policyType, rules]) => ({ policyType, entries: rules }));
}

/** The names of the entries that only one side has, or that have different texts. */
export const differingEntries = (one: AccountEntries, other: AccountEntries): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter((name) => one.get(name) !== other.get(name));

/**
 * What a Java broker with this configuration stores. It fails the request for any other list with the same code as
 * after a real error, so its response cannot tell.
 * @source AuthenticationFactory.getMetadataProvider, AuthorizationFactory.getMetadataProvider
 */
export function javaUserStores(config: ReadonlyMap<string, string>): { hasUsers: boolean; hasPolicies: boolean } {
  return {
    hasUsers: Boolean(config.get('authenticationMetadataProvider')),
    hasPolicies: Boolean(config.get('authorizationMetadataProvider')),
  };
}

function textOf(policyType: string, { resource, actions, sourceIps = [], decision }: Rule): string {
  const isAll = actions.includes('All') || Object.keys(Action).every((name) => actions.includes(name));
  const names = isAll ? ['All'] : [...new Set(actions)].sort();
  return JSON.stringify([policyType, { resource, actions: names, sourceIps: sourceIps.toSorted(), decision }]);
}
