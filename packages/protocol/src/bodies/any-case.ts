import { RemotingError } from '@batonmq/remoting';

/**
 * Finds a member of a JSON object whatever the case of its name, as fastjson does. Authorization and decoding both use
 * this function, so they cannot choose different members.
 * @returns the name as the client has written it; undefined if the member is absent
 * @throws RemotingError BODY_MALFORMED if it is there twice
 */
export function spellingOf(json: object, name: string): string | undefined {
  const wanted = name.toLowerCase();
  const found = Object.keys(json).filter((key) => key.length === name.length && key.toLowerCase() === wanted);
  if (found.length <= 1) return found[0];
  throw new RemotingError('BODY_MALFORMED', `expected one member ${name}, found both ${found[0]} and ${found[1]}`);
}

/** Renames the members that differ from one of `names` only in case. Does not change `json`. */
export function withSpellings(json: unknown, names: readonly string[]): unknown {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return json;
  if (Object.keys(json).every((key) => names.includes(key))) return json;
  const declared = new Map(names.map((name) => [spellingOf(json, name), name]));
  return Object.fromEntries(Object.entries(json).map(([key, value]) => [declared.get(key) ?? key, value]));
}
