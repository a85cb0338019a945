import { MAX_DEPTH } from './long-keys';

/** The limit on the total expansion of references, in characters. */
const MAX_EXPANDED = 1024 * 1024;
/** Minimum cost of a value and of a reference, so that their number is bounded too. */
const VALUE_COST = 8;
const REFERENCE_COST = 64;

/** `{"$ref":"$.a[0].b"}` as the member `key` of `holder`. */
export interface Reference {
  readonly holder: object;
  readonly key: string | number;
  readonly path: string;
}

/** The path when this object is a reference. */
export function pathOf(value: object): string | undefined {
  const path = (value as { $ref?: unknown }).$ref;
  return typeof path === 'string' ? path : undefined;
}

/** All references below `holder`, in the order of the text. @throws Error when the value is nested too deeply */
export function findReferences(holder: object, found: Reference[] = [], depth = MAX_DEPTH): Reference[] {
  if (depth < 0) throw new Error('nested too deeply');
  for (const [key, value] of Object.entries(holder) as [string, unknown][]) {
    if (value === null || typeof value !== 'object') continue;
    const path = pathOf(value);
    if (path === undefined) findReferences(value, found, depth - 1);
    else found.push({ holder, key, path });
  }
  return found;
}

/**
 * Replaces references in `[root]` with their targets. fastjson writes one when an object occurs twice, as in a
 * heartbeat whose groups share a subscription. Unsupported paths, missing targets and targets that contain an
 * unresolved reference (including cycles) become null.
 * @throws Error when the references expand to more than 1 Mi characters
 */
export function resolveReferences([root]: readonly unknown[], references: readonly Reference[]): void {
  let expanded = 0;
  const count = (characters: number): void => {
    expanded += characters;
    if (expanded > MAX_EXPANDED) throw new Error(`references expand to more than ${MAX_EXPANDED} characters`);
  };
  /** Charges the target's size to the limit, even on failure. Returns false if it has an unresolved reference. */
  const isWhole = (value: unknown, depth: number): boolean => {
    count(VALUE_COST + (typeof value === 'string' ? value.length : 0));
    if (value === null || typeof value !== 'object') return true;
    if (pathOf(value) !== undefined || depth === 0) return false;
    // No early exit: listing the members has already taken the time for all of them.
    let areAllWhole = true;
    for (const [key, item] of Object.entries(value) as [string, unknown][]) {
      count(key.length);
      if (!isWhole(item, depth - 1)) areAllWhole = false;
    }
    return areAllWhole;
  };
  for (const { holder, key, path } of references) {
    count(REFERENCE_COST + path.length);
    const members = holder as Record<string | number, unknown>;
    // Overwritten by a later duplicate key.
    if (pathOf(members[key] ?? {}) !== path) continue;
    const target = find(root, path);
    members[key] = isWhole(target, MAX_DEPTH) ? target : null;
  }
}

const REFERENCE = /^\$((\.(\\.|[^.[\\])+)|\[\d+\])*$/;

function find(root: unknown, path: string): unknown {
  if (path.length > 1024 || !REFERENCE.test(path)) return null;
  let value: unknown = root;
  for (const [, name, index] of path.matchAll(/\.((?:\\.|[^.[\\])+)|\[(\d+)\]/g)) {
    const key = index ?? (name as string).replace(/\\(.)/g, '$1');
    if (value === null || typeof value !== 'object' || !Object.hasOwn(value, key)) return null;
    value = (value as Record<string, unknown>)[key];
  }
  return value ?? null;
}
