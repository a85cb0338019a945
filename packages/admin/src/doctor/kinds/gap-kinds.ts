/** What could not be checked. For the `-unknown` kinds, `what` is the subject and `why` is the obstacle. */
export const GAP_KINDS = {
  unchecked: {
    severity: 'minor',
    section: 'other-findings',
    what: 'could not check {subject}: {problem}',
    why: 'problems there would go unreported',
    remedy: 'fix any problems above; check the addresses (-n, -a) and the permissions of the user',
  },
  'symptoms-unknown': {
    severity: 'minor',
    section: 'what-was-not-checked',
    what: 'failing sends and waiting syncs at {addresses}',
    why: "RocketMQ's brokers do not report them",
    remedy: 'mqadmin doctor --probe tries a send',
  },
  'inventory-unknown': {
    severity: 'minor',
    section: 'what-was-not-checked',
    what: 'replica groups that are entirely down',
    why: 'no controller listed the replica groups',
    remedy: 'name them with mqadmin doctor -b',
  },
  'lite-unknown': {
    severity: 'minor',
    section: 'what-was-not-checked',
    what: 'whether the backlogs of lite topics move',
    why: 'there can be millions of them',
    remedy: 'the console and the metrics show their lag',
  },
  'proxies-unknown': {
    severity: 'minor',
    section: 'what-was-not-checked',
    what: 'proxies',
    why: 'they register nowhere',
    remedy: 'if there are any, list them with --proxyAddress',
  },
  'consumers-unknown': {
    severity: 'minor',
    section: 'what-was-not-checked',
    what: 'the consumer groups in {names}',
    why: 'no master responded',
    remedy: 'fix that first',
  },
  'progress-unknown': {
    severity: 'minor',
    section: 'what-was-not-checked',
    what: 'whether the backlog of the group {group} moves',
    why: 'it has not been observed for long enough',
    remedy: 'check again, with a longer --grace-period',
  },
  'subscriptions-unknown': {
    severity: 'minor',
    section: 'what-was-not-checked',
    what: 'whether the members of the group {group} have the same subscriptions',
    why: 'one did not report them: {problem}',
    remedy: 'compare their configuration',
  },
} as const;
