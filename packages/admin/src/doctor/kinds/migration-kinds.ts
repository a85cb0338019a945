/** Findings about a replica group that is being upgraded to controller mode, or has Java brokers. */
export const MIGRATION_KINDS = {
  'modes-mixed': {
    severity: 'critical',
    section: 'during-a-migration',
    what: '{name} has brokers in controller mode ({controlled}) and without it ({classic})',
    why: 'the two modes do not replicate to each other, and the group cannot fail over between them',
    remedy:
      'restart {classic} in controller mode, the master first; if the group has two masters, stop its producers before that',
  },
  'replica-users-differ': {
    severity: 'critical',
    section: 'during-a-migration',
    what: 'the master {master} of {name} and its slave {address} differ in the accounts or policies of {users}',
    why: 'a failover would lock out valid users, or restore revoked access',
    remedy:
      'run mqadmin exportUsers at the broker that is right, and mqadmin importUsers at the other; see "Move the users" in docs/operations/manual.md',
  },
  'replica-users-uncopied': {
    severity: 'critical',
    section: 'during-a-migration',
    what: 'the users of the master {master} of {name} are not known to be on its slave {address}: {problem}',
    why: 'a failover could lock out valid users, or restore revoked access',
    remedy:
      'remove that cause, and give both brokers the same innerClientAuthenticationCredentials; see "Move the users" in docs/operations/manual.md',
  },
} as const;
