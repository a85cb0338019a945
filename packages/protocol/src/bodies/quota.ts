import { integer, maybe, object, string } from './schemas';

/** The rates that a quota can limit. */
export const QUOTA_RATES = ['sentMessages', 'sentBytes', 'readBytes', 'changes'] as const;

/** The user name of the quota that applies to each user who has no value of its own. */
export const DEFAULT_QUOTA = '*';

/**
 * What one user may do per second at one broker. 0 is unlimited, and an absent rate is that of {@link DEFAULT_QUOTA}.
 */
export type Quota = { readonly [Rate in (typeof QUOTA_RATES)[number]]?: number | undefined };

export const userQuota = object({
  username: string,
  sentMessages: maybe(integer),
  sentBytes: maybe(integer),
  readBytes: maybe(integer),
  changes: maybe(integer),
});
