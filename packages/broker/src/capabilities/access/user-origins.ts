import { USER_FIELDS, differingEntries, type AccountEntries } from '@batonmq/protocol';

// Java brokers do not replicate users, so each has a table of its own, which can be stale or incomplete. These rules
// decide what a slave takes from such a table (docs/operations/access-control-details.md, "Users in a group with
// Java brokers").

/** What is known about one entry of an account. */
interface Origin {
  /** Whether a BatonMQ master has set or deleted it. */
  readonly isOwn: boolean;
  /** By Java broker: a hash of what it has last listed since then, or `ABSENT`. */
  readonly listed: Readonly<Record<string, string>>;
}

/**
 * By entry name. An entry that exists without an origin was set at a BatonMQ master, so a group without Java brokers
 * stores origins only for what it has deleted.
 */
export type Origins = Readonly<Record<string, Origin>>;

export interface TrackedAccount {
  /** Empty if the user does not exist. */
  readonly entries: AccountEntries;
  readonly origins: Origins;
}

/** What one Java broker says about an account. */
export interface Listing {
  readonly broker: string;
  readonly entries: AccountEntries;
  /** False if that broker stores no policies. The listing then says nothing about the rules. */
  readonly hasPolicies: boolean;
}

const ABSENT = '';
/** An account's origins must fit into one metadata record. The oldest are dropped. */
const MAX_ORIGINS = 1000;

/** The origins after a BatonMQ master has changed an account to `entries`. */
export function originsAfterEdit(before: TrackedAccount, entries: AccountEntries): Origins {
  const origins = new Map(Object.entries(before.origins));
  for (const name of differingEntries(before.entries, entries)) {
    origins.delete(name);
    if (!entries.has(name)) origins.set(name, { isOwn: true, listed: {} });
  }
  return Object.fromEntries([...origins].slice(-MAX_ORIGINS));
}

/** Merges what a Java master lists into a slave's account. */
export function afterListing(local: TrackedAccount, listing: Listing, hash: (text: string) => string): TrackedAccount {
  const entries = new Map(local.entries);
  const origins = new Map(Object.entries(local.origins));
  for (const name of new Set([...entries.keys(), ...origins.keys(), ...listing.entries.keys()])) {
    if (!listing.hasPolicies && !USER_FIELDS.includes(name)) continue;
    const { isOwn, listed } = origins.get(name) ?? { isOwn: entries.has(name), listed: {} };
    const text = listing.entries.get(name);
    const now = text === undefined ? ABSENT : hash(text);
    if (follows(isOwn, listed[listing.broker], now)) {
      if (text === undefined) entries.delete(name);
      else entries.set(name, text);
    }
    if (isOwn || entries.has(name)) origins.set(name, { isOwn, listed: { ...listed, [listing.broker]: now } });
    else origins.delete(name);
  }
  const exists = USER_FIELDS.every((name) => entries.has(name));
  return { entries: exists ? entries : new Map(), origins: Object.fromEntries(origins) };
}

/**
 * A difference between two listings of one broker is a change that was made there, and always counts. Otherwise the
 * listing may be stale, so it deletes nothing, and replaces only what came from a Java broker.
 */
function follows(isOwn: boolean, earlier: string | undefined, now: string): boolean {
  const hasChanged = earlier !== undefined && earlier !== now;
  return hasChanged || (!isOwn && now !== ABSENT);
}
