/** What decides whether a broker has the users of its replica group. */
export interface UserFacts {
  /** Its store had users when this process started. */
  readonly hadUsers: boolean;
  /** It has copied the users of a Java master. */
  readonly hasCopiedFromJava: boolean;
  /** See `Metadata.followsLog`. False on a new replica, until it has installed a snapshot or has become master. */
  readonly followsLog: boolean;
  readonly hasRole: boolean;
  /** The number of confirmed users. */
  readonly userCount: number;
  /** See `UserTable.awaitsFirstUser`. */
  readonly awaitsFirstUser: boolean;
}

/** See `Accounts.whyNoUsers`. A table that may be outdated counts as known, as it does on every slave. */
export function whyNoUsers(facts: UserFacts): string | undefined {
  if (facts.hadUsers || facts.hasCopiedFromJava) return undefined;
  if (facts.awaitsFirstUser) return 'its replicas have not confirmed the first ones';
  // A new master creates the first administrator only when it assumes its role.
  if (facts.followsLog && (facts.userCount > 0 || facts.hasRole)) return undefined;
  return 'it has neither copied them from a master nor become master';
}
