import type { Policies, PolicyEntry, PolicyType } from './acl';
import { actionNames, readAction } from './action';
import { readNetwork } from './addresses';
import { AuthError } from './errors';
import { readResource, resourceKey } from './resource';

type Json = Readonly<Record<string, unknown>>;

const bad = (what: string): AuthError => new AuthError('BAD_POLICY', what);
const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
const objectsOf = (value: unknown): Json[] => listOf(value).map((one) => (one ?? {}) as Json);

/**
 * Parses the body of AUTH_CREATE_ACL (3006) and AUTH_UPDATE_ACL (3007).
 * @throws AuthError BAD_POLICY
 * @source AclInfo, AclConverter
 */
export function readPolicies(json: unknown): Policies {
  const policies: Record<PolicyType, PolicyEntry[]> = { Custom: [], Default: [] };
  for (const policy of objectsOf((json as Json | undefined)?.['policies'])) {
    const type = readPolicyType(policy['policyType']);
    const entries = objectsOf(policy['entries']);
    if (entries.length === 0) throw bad('The policy entries is empty.');
    for (const entry of entries) policies[type].push(readEntry(entry));
  }
  if (policies.Custom.length + policies.Default.length === 0) throw bad('The policies is empty.');
  return policies;
}

/** @throws AuthError BAD_POLICY */
export function readPolicyType(value: unknown): PolicyType {
  if (value === undefined || value === null || value === '') return 'Custom';
  const name = String(value).toLowerCase();
  if (name !== 'custom' && name !== 'default') {
    throw bad(`the policy type is "${String(value)}", expected Custom or Default`);
  }
  return name === 'custom' ? 'Custom' : 'Default';
}

function readEntry(json: Json): PolicyEntry {
  const resource = readResource(String(json['resource'] ?? ''));
  if (resource === undefined) {
    throw bad(`invalid resource "${String(json['resource'])}", expected Topic:name, Group:prefix*, Cluster:* or *`);
  }

  const names = listOf(json['actions']).map(String);
  const actions = names.map(readAction);
  const unknown = names.find((_, index) => actions[index] === undefined);
  // RocketMQ ignores unknown actions, so a rule that denies `Publish` would deny nothing.
  if (unknown !== undefined) throw bad(`the action "${unknown}" cannot be granted`);
  if (actions.length === 0) throw bad('The actions is empty.');

  const sourceIps = listOf(json['sourceIps']).map(String);
  const from = sourceIps.map(readNetwork).map((range, index) => {
    if (range === undefined) throw bad(`the source ip "${sourceIps[index]}" is neither an address nor a network`);
    return range;
  });

  const decision = String(json['decision'] ?? '').toLowerCase();
  if (decision !== 'allow' && decision !== 'deny') throw bad('The decision is null or illegal.');

  return {
    resource,
    actions: actions.reduce<number>((all, one) => all | (one as number), 0),
    sourceIps,
    from,
    allow: decision === 'allow',
  };
}

/** Serializes policies in the AclInfo format; the inverse of `readPolicies`. */
export function policiesJson(policies: Policies): object[] {
  return (['Custom', 'Default'] as const)
    .filter((policyType) => policies[policyType].length > 0)
    .map((policyType) => ({ policyType, entries: policies[policyType].map(entryJson) }));
}

function entryJson(entry: PolicyEntry): object {
  return {
    resource: resourceKey(entry.resource),
    actions: actionNames(entry.actions),
    ...(entry.sourceIps.length === 0 ? {} : { sourceIps: entry.sourceIps }),
    decision: entry.allow ? 'Allow' : 'Deny',
  };
}
