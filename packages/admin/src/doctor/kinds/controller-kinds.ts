/** Findings about the controllers. */
export const CONTROLLER_KINDS = {
  'mixed-consensus': {
    severity: 'critical',
    section: 'no-failover',
    what: 'some controllers use etcd, but {controllers} use Raft',
    why: 'they do not form one group, so brokers may be unable to fail over',
    remedy: 'give all the same controllerConsensus: see "Moving between Raft and etcd" in docs/deployment/etcd.md',
  },
  'etcd-unusable': {
    severity: 'critical',
    section: 'no-failover',
    what: 'the controller {controller} cannot use etcd: {problem}',
    why: 'brokers cannot fail over or change their SyncStateSet; current masters keep serving',
    remedy: 'check etcd with etcdctl endpoint health, and the controllerEtcd keys of this controller',
  },
  'etcd-unusable-for-standby': {
    severity: 'major',
    section: 'no-failover',
    what: 'the controller {controller} cannot use etcd: {problem}',
    why: 'it cannot take over from the active controller',
    remedy: 'check etcd with etcdctl endpoint health, and the controllerEtcd keys of this controller',
  },
  'controller-down': {
    severity: 'minor',
    section: 'no-failover',
    what: 'the controller {controller} does not respond: {problem}',
    why: 'the controller group tolerates fewer failures',
    remedy:
      'start it again, with the same controllerStorePath unless it uses etcd; if it is retired from Raft, run mqadmin removeControllerPeer',
  },
  'controller-down-no-reserve': {
    severity: 'major',
    section: 'no-failover',
    what: 'the controller {controller} does not respond: {problem}',
    why: '{living} of {total} are up and the quorum is {needed}: elections cannot survive another failure',
    remedy:
      'start it again, with the same controllerStorePath unless it uses etcd; if it is retired from Raft, run mqadmin removeControllerPeer',
  },
  'controller-damaged': {
    severity: 'major',
    section: 'no-failover',
    what: 'the controller {controller} does not vote: {problem}',
    why: 'the controller group tolerates fewer failures',
    remedy:
      'start the other controllers, from which it copies the store; if it is new, run mqadmin addControllerPeer; if most stores are lost, keep the brokers running and start all controllers with empty stores: see "Lost controller quorum" in docs/operations/manual.md',
  },
  'controller-unsigned': {
    severity: 'major',
    section: 'other-findings',
    what: 'the brokers have access control, but these controllers do not sign their requests: {controllers}',
    why: 'unless a whitelist admits them, planned switches such as electMaster fail',
    remedy: 'give them the same innerClientAuthenticationCredentials as the brokers, and restart them one at a time',
  },
  'other-history': {
    severity: 'critical',
    section: 'no-failover',
    what: 'the stores of {controllers} belong to another Raft group than those of {others}',
    why: 'the groups never merge, and may elect different masters',
    remedy:
      'find out which group the brokers follow, and back up the stores; then stop {controllers}, move their controllerStorePath away and start them again; to keep their state instead, see "Two controller groups" in docs/operations/manual.md',
  },
  'states-differ': {
    severity: 'critical',
    section: 'controllers-differ',
    what: 'at index {index}, the state of the controllers {controllers} differs from that of {reference}',
    why: 'if one of them becomes the leader, replica groups may lose their master or their SyncStateSet',
    remedy:
      'keep {reference} running; one at a time, stop {controllers}, move its controllerStorePath away unless it uses etcd, and start it with the release of {reference}',
  },
  'apply-failed': {
    severity: 'major',
    section: 'controllers-differ',
    what: 'the controller {controller} has failed to apply {problem}',
    why: 'the change may not have taken effect there, or on any controller',
    remedy:
      'check that group with mqadmin getSyncStateSet, and report the error as a bug; if it began with an upgrade, return to the previous release; this finding ends an hour after the last failure',
  },
  'controller-too-old': {
    severity: 'major',
    section: 'controllers-differ',
    what: 'the controller {controller} has stopped at {problem}',
    why: 'it cannot follow or replace the leader',
    remedy: 'restart it with the newest release that any controller has run, and keep its store',
  },
  'no-quorum': {
    severity: 'critical',
    section: 'no-failover',
    what: 'no controller is active; {living} of {total} respond',
    why: 'brokers cannot fail over',
    remedy: 'start controllers until {needed} are running',
  },
  'no-leader': {
    severity: 'critical',
    section: 'no-failover',
    what: 'no controller is active; {living} of {total} respond',
    why: 'brokers cannot fail over',
    remedy: 'check the controller logs for why the leader election fails',
  },
  'several-leaders': {
    severity: 'critical',
    section: 'no-failover',
    what: 'several controllers lead: {controllers}',
    why: 'they may elect different masters for one group',
    remedy: 'check that the controllers reach each other or the same etcd cluster, and agree on {keys}',
  },
  'other-leader': {
    severity: 'major',
    section: 'no-failover',
    what: 'the controller {controller} follows {followed}, but {leader} leads',
    why: 'the controller group tolerates fewer failures',
    remedy: 'check that the controllers reach each other or the same etcd cluster, and agree on {keys}',
  },
  'without-leader': {
    severity: 'major',
    section: 'no-failover',
    what: 'the controller {controller} follows no leader, but {leader} leads',
    why: 'the controller group tolerates fewer failures',
    remedy: 'check that the controllers reach each other or the same etcd cluster, and agree on {keys}',
  },
  'controller-learner': {
    severity: 'minor',
    section: 'no-failover',
    what: 'the controller {id}:{controller} is still a learner',
    why: 'it adds no fault tolerance until it has caught up',
    remedy: 'start it with controllerDLegerSelfId={id}; or, if it is not needed, remove it: {$removeController}',
  },
  'controllers-together': {
    severity: 'minor',
    section: 'no-failover',
    what: '{domain} holds so many controllers that the others are no majority',
    why: 'if it fails, its masters cannot be replaced',
    remedy: 'run three controllers in three different places',
  },
  'etcd-controllers-together': {
    severity: 'minor',
    section: 'no-failover',
    what: '{domain} holds all controllers',
    why: 'if it fails, its masters cannot be replaced',
    remedy: 'run another controller elsewhere',
  },
} as const;
