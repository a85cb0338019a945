/** Findings about users and their policies. */
export const USER_KINDS = {
  'users-differ': {
    severity: 'major',
    section: 'other-findings',
    what: 'in the cluster {cluster}, {reference} and {names} differ in the existence, type or status of the users {users}',
    why: 'a revoked user may still have access, or a valid one be denied',
    remedy: 'repeat the last createUser, updateUser or deleteUser for the whole cluster',
  },
  'passwords-differ': {
    severity: 'major',
    section: 'other-findings',
    what: 'in the cluster {cluster}, {reference} and {names} have different passwords for {users}',
    why: 'an old password still works on some servers, which deny the new one',
    remedy: 'repeat updateUser for the whole cluster, with the cluster credentials if the password is your own',
  },
  'policies-differ': {
    severity: 'major',
    section: 'other-findings',
    what: 'in the cluster {cluster}, {reference} and {names} have different policies for {users}',
    why: 'a revoked permission may still apply, or a granted one be denied',
    remedy: 'compare them with getAcl, and repeat the last createAcl, updateAcl or deleteAcl for the whole cluster',
  },
  'policy-ineffective': {
    severity: 'major',
    section: 'other-findings',
    what: 'a policy of {user} on {names} has no effect: {problem}',
    why: 'what it was meant to deny may be allowed, and what it was meant to allow denied',
    remedy: 'add the intended policy with createAcl, and remove this one with deleteAcl',
  },
} as const;
