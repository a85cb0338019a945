import { fullWidthHint } from '@batonmq/config';
import { Action, whyNeverMatches } from '@batonmq/protocol';
import { RETRY_PREFIX, TRACE_TOPIC } from '@batonmq/message';
import type { Policies, PolicyEntry } from './acl';
import { EVERY_ACTION } from './action';
import { addressOf, isInside, readWhitelist, type AddressRange } from './addresses';
import { accountOf, type Account, type Accounts } from './directory';
import { AuthError } from './errors';
import type { TrustedAddresses } from './access-interceptor';
import { readYamlMap, type YamlMap as Json } from './read-yaml';
import type { Resource } from './resource';
import { ACCOUNT_KEYS, FILE_KEYS, checkAclKeys } from './unknown-acl-keys';

const bad = (what: string, hint?: string): AuthError => new AuthError('BAD_ACL_FILE', what, { hint });
const MIN_LENGTH = 7;
/** Get allows reading messages by key, so only SUB includes it. */
const SUB = Action.Sub | Action.Get;
const RIGHTS = new Map([
  ['DENY', 0],
  ['PUB', Action.Pub],
  ['SUB', SUB],
  ['PUB|SUB', Action.Pub | SUB],
  ['SUB|PUB', Action.Pub | SUB],
]);

/**
 * Parsed ACL 1.0 configuration: accounts with publish and subscribe permissions, and address whitelists. Accounts are
 * converted to users with policies; an admin becomes a Super user.
 * @source PlainPermissionManager, PlainAccessResource, Permission
 */
export class PlainAcl implements Accounts, TrustedAddresses {
  /** One line for each key, account or rule that has no effect. */
  readonly warnings: string[] = [];
  private readonly accounts = new Map<string, Account>();
  private readonly addresses = new Map<string, readonly AddressRange[]>();

  private constructor(private readonly globalWhitelist: readonly AddressRange[]) {}

  /**
   * @param texts YAML file contents; the first definition of an account wins
   * @param paths their names in messages
   * @throws AuthError BAD_ACL_FILE
   */
  static read(texts: readonly string[], paths: readonly string[] = []): PlainAcl {
    const pathOf = (index: number): string => paths[index] ?? 'the ACL file';
    const files = texts.map((text, index) => readYamlMap(text, pathOf(index)));
    const white = files.flatMap((file) => listOf(file['globalWhiteRemoteAddresses'], 'globalWhiteRemoteAddresses'));
    const acl = new PlainAcl(white.flatMap((one) => whiteAddresses(String(one))));
    for (const [index, file] of files.entries()) {
      for (const warning of checkAclKeys(file, FILE_KEYS, `in ${pathOf(index)}`)) acl.warnings.push(warning);
      for (const one of listOf(file['accounts'], 'accounts')) acl.add((one ?? {}) as Json, pathOf(index));
    }
    return acl;
  }

  /** Number of accounts. */
  get size(): number {
    return this.accounts.size;
  }

  /** The account with this access key; undefined if there is none. */
  account(username: string): Account | undefined {
    return this.accounts.get(username);
  }

  /** Iterates over all accounts. */
  all(): IterableIterator<Account> {
    return this.accounts.values();
  }

  /** Whether `remote` (`ip:port`) is on the global whitelist or on that of the user. False if it does not parse. */
  trusts(username: string | undefined, remote: string): boolean {
    const own = username === undefined ? undefined : this.addresses.get(username);
    if (own === undefined && this.globalWhitelist.length === 0) return false;
    const address = addressOf(remote);
    if (address === undefined) return false;
    const isIn = (range: AddressRange): boolean => isInside(address, range);
    return this.globalWhitelist.some(isIn) || (own?.some(isIn) ?? false);
  }

  private add(json: Json, path: string): void {
    const username = textOf(json, 'accessKey');
    const password = textOf(json, 'secretKey');
    if (username.length < MIN_LENGTH || password.length < MIN_LENGTH) {
      throw bad(`account "${username}": accessKey and secretKey must have at least ${MIN_LENGTH} characters`);
    }
    const place = `of the account ${username} in ${path}`;
    for (const warning of checkAclKeys(json, ACCOUNT_KEYS, place)) this.warnings.push(warning);
    if (this.accounts.has(username)) {
      this.warnings.push(`the definition ${place} is ignored, because an earlier one has the same accessKey`);
      return;
    }
    for (const problem of ineffectiveRules(json)) this.warnings.push(`a rule ${place} has no effect: ${problem}`);
    const isAdmin = textOf(json, 'admin').toLowerCase() === 'true';
    const user = { username, password, userType: isAdmin ? 'Super' : 'Normal', userStatus: 'enable' } as const;
    const hasRules = ['topicPerms', 'groupPerms'].some((key) => listOf(json[key], key).length > 0);
    this.accounts.set(username, { ...accountOf(user, policiesOf(json)), isLimitedAdmin: isAdmin && hasRules });
    const white = textOf(json, 'whiteRemoteAddress');
    if (white !== '') this.addresses.set(username, whiteAddresses(white));
  }
}

function listOf(value: unknown, name: string): unknown[] {
  if (value === undefined || value === null || value === '') return [];
  if (!Array.isArray(value)) throw bad(`${name} is not a list`);
  return value;
}

/** A list that is indented too far becomes the value of an empty key before it. */
function textOf(json: Json, name: string): string {
  const value = json[name] ?? '';
  if (typeof value === 'string') return value.trim();
  throw bad(`${name} is not a single value`, 'check the indentation of the lines after it');
}

function whiteAddresses(text: string): AddressRange[] {
  const ranges = readWhitelist(text);
  if (ranges === undefined) {
    throw bad(`invalid address "${text}", expected a pattern such as 10.0.0.1, 10.0.0.* or 10.0.0.{1,2}`);
  }
  return ranges;
}

/**
 * A named rule replaces the default in ACL 1.0, while policies fall back to the default for each action. What a rule
 * withholds is therefore denied by name, in a `Default` entry, because a policy has one entry per resource.
 */
function policiesOf(json: Json): Policies {
  const Custom: PolicyEntry[] = [];
  const Default: PolicyEntry[] = [];
  const rules = rulesOf(json);
  for (const type of ['Topic', 'Group'] as const) {
    const byDefault = actionsOf(textOf(json, `default${type}Perm`) || 'DENY');
    const named = rules[type];
    // Every account may publish message traces, whatever its rules say.
    if (type === 'Topic') named.set(TRACE_TOPIC, (named.get(TRACE_TOPIC) ?? byDefault) | Action.Pub);
    for (const [name, actions] of named) {
      // ACL 1.0 has no wildcards, so such a rule matches nothing. In a stored policy it would become a pattern.
      if (name.includes('*')) continue;
      const resource = { type, pattern: 'literal', name } as const;
      const withheld = byDefault & ~actions;
      Custom.push(granting(resource, actions));
      if (actions !== 0 && withheld !== 0) Default.push(entry(resource, withheld, false));
    }
    Default.push(granting({ type, pattern: 'any' }, byDefault));
  }
  return { Custom, Default };
}

/** `Action` bits by name. The last rule for a name wins, and the topic `%RETRY%g` is the group `g`. */
function rulesOf(json: Json): Record<'Topic' | 'Group', Map<string, number>> {
  const rules = { Topic: new Map<string, number>(), Group: new Map<string, number>() };
  for (const key of ['groupPerms', 'topicPerms']) {
    for (const perm of listOf(json[key], key).map(String)) {
      const [name, right, ...more] = perm.split('=').map((part) => part.trim());
      const topic = key === 'groupPerms' ? RETRY_PREFIX + name : name;
      if (!name || !topic || topic === RETRY_PREFIX || right === undefined || more.length > 0) {
        throw bad(`invalid permission "${perm}", expected a value such as name=PUB|SUB`, fullWidthHint(perm));
      }
      if (topic.startsWith(RETRY_PREFIX)) rules.Group.set(topic.slice(RETRY_PREFIX.length), actionsOf(right));
      else rules.Topic.set(topic, actionsOf(right));
    }
  }
  return rules;
}

/** Describes the rules whose name nothing can have, and those that a later one overrides. */
function ineffectiveRules(json: Json): string[] {
  const problems: string[] = [];
  for (const [key, type] of [
    ['groupPerms', 'Group'],
    ['topicPerms', 'Topic'],
  ] as const) {
    const rights = new Map<string, string>();
    for (const perm of listOf(json[key], key)) {
      const [name = '', right = ''] = String(perm)
        .split('=')
        .map((part) => part.trim());
      const problem = name.includes('*')
        ? `ACL 1.0 has no wildcards, as in ${name}`
        : whyNeverMatches({ resource: `${type}:${name}` });
      if (problem !== undefined) problems.push(problem);
      if ((rights.get(name) ?? right) !== right) {
        problems.push(`${name}=${right} overrides ${name}=${rights.get(name)}`);
      }
      rights.set(name, right);
    }
  }
  return problems;
}

function actionsOf(right: string): number {
  const actions = RIGHTS.get(right);
  if (actions === undefined) throw bad(`invalid permission "${right}", expected PUB, SUB, PUB|SUB or DENY`);
  return actions;
}

const granting = (resource: Resource, actions: number): PolicyEntry =>
  actions === 0 ? entry(resource, EVERY_ACTION, false) : entry(resource, actions, true);

function entry(resource: Resource, actions: number, allow: boolean): PolicyEntry {
  return { resource, actions, sourceIps: [], from: [], allow };
}
