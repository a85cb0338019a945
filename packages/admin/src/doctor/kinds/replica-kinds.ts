/** Findings about replica groups and their members. */
export const REPLICA_KINDS = {
  'stale-master': {
    severity: 'critical',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {staleId} of {name} lacks acknowledged messages that replica {id} at {address} has; was it restored from a backup?',
    why: 'consumers cannot read these messages',
    remedy:
      'back up both stores first; to get the messages back: {$elect}; this loses all messages after offset {offset} of epoch {epoch}, that is, what the master has accepted since; to discard them: restart {address} with haTruncateBelowConfirm=true',
  },
  'stale-candidates': {
    severity: 'critical',
    section: 'no-master',
    what: 'replica {staleId} of {name} lacks acknowledged messages that replica {id} at {address} has; was it restored from a backup?',
    why: '{name} has no master: the controllers elect neither replica',
    remedy: 'check that replica {id} has the store that you expect; then elect it: {$elect}',
  },
  'two-masters': {
    severity: 'critical',
    section: 'two-masters',
    what: '{name} has two running masters: the route names {routed}, and {address} has also registered as its master',
    why: 'they do not share their messages, and consumers miss those that were sent to the other one',
    remedy:
      'stop the brokers that do not belong to this cluster, their slaves first, and correct their namesrvAddr or brokerName; keep their stores, which may have acknowledged messages',
  },
  'no-brokers': {
    severity: 'critical',
    section: 'no-master',
    what: 'no broker was found',
    why: 'clients can neither send nor consume',
    remedy: 'start the brokers, and check that their namesrvAddr is {nameServerList}',
  },
  'group-down': {
    severity: 'critical',
    section: 'no-master',
    what: 'all replicas of {name} are down: {addresses}',
    why: 'its queues can be neither written nor read',
    remedy: 'start them; or, if the group is retired: {$removeGroup}',
  },
  'group-unknown': {
    severity: 'major',
    section: 'no-failover',
    what: 'the controllers {controllerList} do not know {name}',
    why: 'they cannot fail it over',
    remedy: 'check its controllerAddr; if the controllers have lost their state: mqadmin restoreControllerState',
  },
  'master-unregistered': {
    severity: 'critical',
    section: 'no-master',
    what: 'no master of {name} is registered',
    why: 'the group cannot accept messages',
    remedy: 'start its master, and check that it reaches the name servers',
  },
  'no-master': {
    severity: 'critical',
    section: 'no-master',
    what: '{name} has no master; its SyncStateSet is [{ids}]',
    why: 'the group cannot accept messages',
    remedy: 'start one of its in-sync replicas: {addresses}; if they are permanently lost: {$preview}',
  },
  'too-few-copies': {
    severity: 'critical',
    section: 'failing-sends',
    what: 'the SyncStateSet of {name} has {count} {count|member|members}, but inSyncReplicas is {needed}',
    why: 'sends to the master fail',
    remedy: 'start or add replicas; or, to accept fewer copies, lower inSyncReplicas and restart the master',
  },
  'too-few-in-sync': {
    severity: 'critical',
    section: 'failing-sends',
    what: 'the SyncStateSet of {name} has {count} {count|member|members}, but minInSyncReplicas is {needed}',
    why: 'sends to the master fail',
    remedy:
      'start or add replicas; if {name} should not exist, correct the brokerName of {address}; only as a last resort, accept fewer copies, with which a failure can lose messages: {$acceptFewerCopies}; set it back to {needed} afterwards',
  },
  'too-few-joined': {
    severity: 'critical',
    section: 'failing-sends',
    what: 'the SyncStateSet of {name} has {count} {count|member|members}, but minInSyncReplicas is {needed}; running outside it: {addresses}',
    why: 'sends to the master fail',
    remedy:
      'wait if they are catching up, which {$haStatus} shows; otherwise read their logs, and check that they reach the master and have its TLS settings and credentials',
  },
  'replica-expired': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {id} of {name} at {address} cannot catch up: the master has deleted the log that it needs next',
    why: 'the group has one copy fewer',
    remedy:
      'wait a minute, because it normally starts over by itself; otherwise stop it, move its store directory aside, and start it with only brokerIdentity',
  },
  'replica-behind': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {id} of {name} at {address} is up, but is not in sync',
    why: 'the SyncStateSet of {name} has {count} live {count|member|members} without it',
    remedy: '{$haStatus}; if it is not catching up, check its log',
  },
  'replica-down': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {id} of {name} at {address} is down',
    why: 'the SyncStateSet of {name} has {count} live {count|member|members} without it',
    remedy: 'start it, and read its output if it exits again; only if it is permanently lost: {$removeReplica}',
  },
  'no-successor': {
    severity: 'critical',
    section: 'a-replica-does-not-rejoin',
    what: '{name} has no successor for its master {master} until a slave rejoins the SyncStateSet, and new messages are on one disk',
    why: 'only the master has the new messages, so the group waits for it if it fails',
    remedy: 'start or reconnect a slave, and wait until it has caught up',
  },
  'replica-unregistered': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {id} of {name} at {address} is up, but is not registered with the name servers',
    why: 'it could not be checked, and clients will not find it if it becomes master',
    remedy: 'check that its namesrvAddr is {nameServerList}, and that it reaches them',
  },
  'epoch-ahead': {
    severity: 'critical',
    section: 'no-failover',
    what: '{address} is in epoch {epoch} of {name}, the controllers in {masterEpoch}',
    why: 'the controllers have lost state and may elect a replica that lacks messages',
    remedy:
      'do not restart brokers; correct controllerStorePath if it is wrong; if the store is an old copy, stop all controllers, move their stores away and start them empty: see "Restore a controller" in docs/operations/manual.md',
  },
  'epoch-behind': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: '{address} is in epoch {epoch} of {name}, the controllers in {masterEpoch}',
    why: 'it is not replicating from the current master',
    remedy: 'check that {address} reaches the controllers and the master; restart it if it does',
  },
  'replication-lag': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'the slave {slave} is {mib} MiB behind its master {address}',
    why: 'it cannot become master, and causes heavy disk reads on the master',
    remedy: 'repeat {$haStatus}: if the difference grows, its network or disk is too slow',
  },
  'replicas-together': {
    severity: 'minor',
    section: 'other-findings',
    what: '{domain} holds the whole SyncStateSet of {name}',
    why: 'if it fails, no replica that has all acknowledged messages is left to be elected',
    remedy: 'run an in-sync replica of {name} elsewhere',
  },
  'no-master-electable': {
    severity: 'critical',
    section: 'no-master',
    what: '{name} has no master; its SyncStateSet is [{ids}]',
    why: 'the group cannot accept messages',
    remedy:
      'start its in-sync replicas: {addresses}; only if they are permanently lost: {$elect}; this loses all messages after offset {offset} of epoch {epoch}; {$preview} estimates their size',
  },
  'master-cut-off': {
    severity: 'critical',
    section: 'no-master',
    what: 'the controllers have no master for {name}: its in-sync replica {address} is running, but they get no heartbeats from it',
    why: 'the group cannot fail over, and accepts messages only if that broker may continue alone',
    remedy:
      'check its disk, its controllerAddr, and that it reaches {controllerList}; or start another in-sync replica, if there is one',
  },
  'slaves-disconnected': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'only {count} of the {total} running slaves of {name} {count|is|are} connected to its master',
    why: 'the others do not get new messages',
    remedy: "{$haStatus} lists the connected ones; check that the others reach the master's brokerIP2 and haListenPort",
  },
  'group-unadopted': {
    severity: 'critical',
    section: 'no-master',
    what: '{name} has no master: its brokers at {addresses} are running, but the controllers do not know the group',
    why: 'the group cannot accept messages, and the controllers wait for replicas that may have more',
    remedy:
      'start all replicas that still have their stores; only if no other store is left: {$elect}; this loses all messages after offset {offset} of epoch {epoch}',
  },
  'history-replaced': {
    severity: 'critical',
    section: 'a-replica-does-not-rejoin',
    what: '{address} is running outside {name}, and has a log that the master {master} does not continue; has an empty broker taken over?',
    why: 'consumers cannot read the messages in that log',
    remedy:
      'keep the store of {address}; to return to its log, stop the new brokers, move their stores aside (the messages that they have accepted remain only there), run mqadmin cleanBrokerMetadata -l for the group and restart the old replicas: see "An empty broker has taken over" in docs/operations/manual.md',
  },
  'broker-unlisted': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'the broker {address} is running, but is not a replica of {name}: {problem}',
    why: 'it cannot become master, and does not count as a copy',
    remedy:
      'check its controllerAddr and its log; if its id was removed or copied, and {name} has another master, stop it, move its store directory aside, and start it empty',
  },
  'replica-cut-off': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {id} of {name} at {address} is running, but the controllers get no heartbeats from it',
    why: 'it cannot become master',
    remedy: 'check its disk, its controllerAddr, and that it reaches {controllerList}',
  },
  'replica-replaced': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {id} of {name} at {address} is down, and a replica with another id has its address',
    why: 'after a restart of the group, the controllers may wait for it',
    remedy: 'check that the right volume is mounted there; only if its store was replaced on purpose: {$removeReplica}',
  },
} as const;
