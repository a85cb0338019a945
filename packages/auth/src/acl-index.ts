import { isInside, type AddressSegments } from './addresses';
import type { Policies, PolicyEntry } from './acl';
import type { ResourceType } from './resource';

export type Verdict = 'allowed' | 'denied' | 'not mentioned';

/** The entries of one resource type, indexed by name. */
class TypeRules {
  readonly literal = new Map<string, PolicyEntry[]>();
  /** Prefix entries grouped by prefix length, longest first. */
  readonly prefixes: { readonly length: number; readonly byName: Map<string, PolicyEntry[]> }[] = [];
  readonly any: PolicyEntry[] = [];
  readonly denials: PolicyEntry[] = [];

  add(entry: PolicyEntry): void {
    const { resource } = entry;
    if (resource.type === 'Any') return;
    if (!entry.allow) this.denials.push(entry);
    if (resource.pattern === 'any') {
      this.any.push(entry);
    } else {
      const byName = resource.pattern === 'literal' ? this.literal : this.ofLength(resource.name.length);
      byName.getOrInsert(resource.name, []).push(entry);
    }
  }

  private ofLength(length: number): Map<string, PolicyEntry[]> {
    const at = this.prefixes.findIndex((one) => one.length <= length);
    const found = this.prefixes[at];
    if (found?.length === length) return found.byName;
    const byName = new Map<string, PolicyEntry[]>();
    this.prefixes.splice(at < 0 ? this.prefixes.length : at, 0, { length, byName });
    return byName;
  }
}

/** Index over the entries of one policy type. */
class Rules {
  private readonly byType: Readonly<Record<ResourceType, TypeRules>> = {
    Cluster: new TypeRules(),
    Namespace: new TypeRules(),
    Topic: new TypeRules(),
    Group: new TypeRules(),
  };
  private readonly everything: PolicyEntry[] = [];

  constructor(entries: readonly PolicyEntry[]) {
    for (const entry of entries) {
      if (entry.resource.type === 'Any') this.everything.push(entry);
      else this.byType[entry.resource.type].add(entry);
    }
  }

  /** The most specific match decides: exact name, longest prefix, all of the type, everything. */
  verdict(type: ResourceType, name: string, action: number, source: () => AddressSegments | undefined): Verdict {
    const rules = this.byType[type];
    const exact = rules.literal.get(name);
    let verdict = exact === undefined ? 'not mentioned' : decide(exact, action, source);
    for (const { length, byName } of rules.prefixes) {
      if (verdict !== 'not mentioned') return verdict;
      const entries = length <= name.length ? byName.get(name.slice(0, length)) : undefined;
      if (entries !== undefined) verdict = decide(entries, action, source);
    }
    if (verdict === 'not mentioned') verdict = decide(rules.any, action, source);
    return verdict === 'not mentioned' ? decide(this.everything, action, source) : verdict;
  }

  /** Access to all resources of a type is denied if any one of them is denied. */
  verdictOnAll(type: ResourceType, action: number, source: () => AddressSegments | undefined): Verdict {
    const rules = this.byType[type];
    if (decide(rules.denials, action, source) === 'denied') return 'denied';
    const verdict = decide(rules.any, action, source);
    return verdict === 'not mentioned' ? decide(this.everything, action, source) : verdict;
  }
}

/** Among equally specific entries, Deny wins. RocketMQ documents this but implements the opposite. */
function decide(entries: readonly PolicyEntry[], action: number, source: () => AddressSegments | undefined): Verdict {
  let verdict: Verdict = 'not mentioned';
  for (const entry of entries) {
    if ((entry.actions & action) === 0 || !matchesSource(entry, source)) continue;
    if (!entry.allow) return 'denied';
    verdict = 'allowed';
  }
  return verdict;
}

/** As a source, it matches every Allow entry and no Deny entry that names addresses. */
export const BEST_SOURCE: AddressSegments = [];

function matchesSource(entry: PolicyEntry, source: () => AddressSegments | undefined): boolean {
  if (entry.from.length === 0) return true;
  const address = source();
  if (address === BEST_SOURCE) return entry.allow;
  // Fail closed: with an unknown source address, Deny entries match and Allow entries do not.
  return address === undefined ? !entry.allow : entry.from.some((range) => isInside(address, range));
}

/** Longer than any topic or group. */
const MAX_CACHED_NAME_LENGTH = 255;

interface CachedVerdict {
  readonly name: string;
  readonly actions: number;
  readonly verdict: Verdict;
}

/**
 * Index over a user's policies. It is rebuilt when they change, so it needs no invalidation. A lookup by name costs
 * about the same for one rule as for thousands.
 * @source AclAuthorizationHandler
 */
export class AclIndex {
  /** Whether any entry is restricted to source addresses. */
  readonly dependOnAddress: boolean;
  private readonly custom: Rules;
  private readonly byDefault: Rules;
  /** The last verdict per type, since most users repeat one request. Address-dependent verdicts are not cached. */
  private readonly last: Record<ResourceType, CachedVerdict | undefined> = {
    Cluster: undefined,
    Namespace: undefined,
    Topic: undefined,
    Group: undefined,
  };

  constructor(policies: Policies) {
    this.dependOnAddress = [...policies.Custom, ...policies.Default].some(({ from }) => from.length > 0);
    this.custom = new Rules(policies.Custom);
    this.byDefault = new Rules(policies.Default);
  }

  /**
   * @param name undefined means all resources of the type
   * @param actions `Action` bits; one allowed action is enough
   * @param source called only for entries that are restricted to source addresses
   */
  verdict(
    type: ResourceType,
    name: string | undefined,
    actions: number,
    source: () => AddressSegments | undefined,
  ): Verdict {
    const last = this.last[type];
    if (last !== undefined && last.name === name && last.actions === actions) return last.verdict;
    return this.evaluateAndCache(type, name, actions, source);
  }

  private evaluateAndCache(
    type: ResourceType,
    name: string | undefined,
    actions: number,
    source: () => AddressSegments | undefined,
  ): Verdict {
    let isAddressIndependent = true;
    const verdict = this.onAny(type, name, actions, () => {
      isAddressIndependent = false;
      return source();
    });
    if (isAddressIndependent && name !== undefined && name.length <= MAX_CACHED_NAME_LENGTH) {
      this.last[type] = { name, actions, verdict };
    }
    return verdict;
  }

  private onAny(
    type: ResourceType,
    name: string | undefined,
    actions: number,
    source: () => AddressSegments | undefined,
  ): Verdict {
    let result: Verdict = 'not mentioned';
    // Check each action separately: a user who is denied Sub may still fetch the route in order to publish.
    for (let left = actions; left !== 0; left &= left - 1) {
      const one = this.onOne(type, name, left & -left, source);
      if (one === 'allowed') return one;
      if (one === 'denied') result = one;
    }
    return result;
  }

  private onOne(
    type: ResourceType,
    name: string | undefined,
    action: number,
    source: () => AddressSegments | undefined,
  ): Verdict {
    const first = evaluate(this.custom, type, name, action, source);
    return first === 'not mentioned' ? evaluate(this.byDefault, type, name, action, source) : first;
  }
}

function evaluate(
  rules: Rules,
  type: ResourceType,
  name: string | undefined,
  action: number,
  source: () => AddressSegments | undefined,
): Verdict {
  return name === undefined ? rules.verdictOnAll(type, action, source) : rules.verdict(type, name, action, source);
}
