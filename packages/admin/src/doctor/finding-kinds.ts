/**
 * Every kind of finding. `section` is an anchor in docs/troubleshooting.md. In the texts, `{name}` stands for a value
 * and `{count|one|many}` for the word that agrees with one. The console has the Chinese texts.
 */
export const FINDING_KINDS = {
  'name-server-down': {
    severity: 'major',
    section: 'other-findings',
    what: 'the name server {nameServer} does not respond: {problem}',
    why: 'clients that use only this name server get no routes; the others lose redundancy',
    remedy: 'start it: mqnamesrv, listenPort={port}',
  },
  'routes-differ': {
    severity: 'major',
    section: 'failing-sends',
    what: 'the name server {nameServer} does not know {missing}, which another one does',
    why: 'clients get different routes from different name servers',
    remedy: 'list all name servers in namesrvAddr of the broker, and check that it can reach {nameServer}',
  },
  'mixed-consensus': {
    severity: 'critical',
    section: 'no-failover',
    what: 'some controllers use etcd, but {controllers} use Raft',
    why: 'they do not form one group, so brokers may be unable to fail over',
    remedy: 'give all the same controllerConsensus: see "Moving between Raft and etcd" in docs/etcd.md',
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
      'start the other controllers, from which it copies the store; if it is new, run mqadmin addControllerPeer; if most stores are lost, see "Lost controller quorum" in docs/operations.md',
  },
  'other-history': {
    severity: 'critical',
    section: 'no-failover',
    what: 'the stores of {controllers} belong to another Raft group than those of {others}',
    why: 'the groups never merge, and may elect different masters',
    remedy:
      'stop {controllers}, move their controllerStorePath away and start them again; to keep their state instead, see "Two controller groups" in docs/operations.md',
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
    remedy:
      "start it with controllerDLegerSelfId={id}, or remove it: mqadmin removeControllerPeer -a '{controllerList}' -i {id}",
  },
  'stale-master': {
    severity: 'critical',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {staleId} of {name} lacks acknowledged messages that replica {id} at {address} has; was it restored from a backup?',
    why: 'consumers cannot read these messages',
    remedy:
      "to get them back, losing what the master has accepted since: mqadmin electMaster -a '{controllerList}' -c {cluster} -bn {name} -b {id} --unclean; to discard them: restart {address} with haTruncateBelowConfirm=true",
  },
  'stale-candidates': {
    severity: 'critical',
    section: 'no-master',
    what: 'replica {staleId} of {name} lacks acknowledged messages that replica {id} at {address} has; was it restored from a backup?',
    why: '{name} has no master: the controllers elect neither replica',
    remedy:
      "elect the replica that has them: mqadmin electMaster -a '{controllerList}' -c {cluster} -bn {name} -b {id} --unclean",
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
    remedy:
      "start them; or, if the group is retired: mqadmin cleanBrokerMetadata -a '{controllerList}' -bn {name} -c {cluster}",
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
    remedy:
      "start one of its in-sync replicas: {addresses}; if they are permanently lost: mqadmin previewElection -a '{controllerList}' -b {name}",
  },
  'too-few-in-sync': {
    severity: 'critical',
    section: 'failing-sends',
    what: 'the SyncStateSet of {name} has {count} {count|member|members}, but minInSyncReplicas is {needed}',
    why: 'the master rejects sends',
    remedy:
      'start or add replicas; or, to accept fewer copies: mqadmin updateBrokerConfig -b {address} -k minInSyncReplicas -v {count}',
  },
  'wrong-route': {
    severity: 'critical',
    section: 'failing-sends',
    what: 'the controllers made {address} master of {name}, but clients are sent to {routed}',
    why: 'a broker that is not master rejects sends',
    remedy: 'check that {address} reaches the name servers {nameServerList} (its namesrvAddr); restart it if it does',
  },
  'no-route': {
    severity: 'critical',
    section: 'failing-sends',
    what: 'the controllers made {address} master of {name}, but clients are sent to no broker',
    why: 'producers cannot use the group',
    remedy: 'check that {address} reaches the name servers {nameServerList} (its namesrvAddr); restart it if it does',
  },
  'broker-unreachable': {
    severity: 'major',
    section: 'failing-sends',
    what: 'the broker {address} of {name} is in the routes, but does not respond: {problem}',
    why: 'requests to it fail until the name servers remove it',
    remedy: 'start it, or find out why it hangs; it is removed from the routes 10 s to 2 min after its last heartbeat',
  },
  'disk-unreadable': {
    severity: 'major',
    section: 'full-disk',
    what: 'could not check the disk of {address}: the broker cannot read its usage',
    why: 'the volume may be full or unmounted',
    remedy: 'check that its commit log directory exists and is accessible',
  },
  'disk-full': {
    severity: 'critical',
    section: 'full-disk',
    what: 'the disk of {address} is {percent} % full',
    why: 'the broker rejects sends',
    remedy: 'mqadmin deleteExpiredCommitLog -b {address}; or a larger disk, or a shorter fileReservedTime',
  },
  'disk-filling': {
    severity: 'major',
    section: 'full-disk',
    what: 'the disk of {address} is {percent} % full',
    why: 'messages are deleted early; at diskSpaceWarningLevelRatio (default 90 %) the broker rejects sends',
    remedy: 'mqadmin deleteExpiredCommitLog -b {address}; or a larger disk, or a shorter fileReservedTime',
  },
  corruption: {
    severity: 'major',
    section: 'other-findings',
    what: 'the commit log of {address} has {count} corrupt {count|range|ranges}',
    why: 'the messages there cannot be read from this broker',
    remedy:
      'start the other replicas, from which it repairs itself; if none has the messages, see mqadmin listDamage -b {address}',
  },
  'misnamed-topics': {
    severity: 'major',
    section: 'other-findings',
    what: 'the file system of {address} cannot store these topics under their names: {topics}',
    why: 'elections treat the replica as damaged, and a Java broker would not find these topics in its store',
    remedy: 'replace the topics with others and delete them, or replace the replica with one on Linux',
  },
  'damaged-queues': {
    severity: 'major',
    section: 'other-findings',
    what: '{address} has damaged compacted queues: {queues}',
    why: 'the messages there cannot be read from this broker',
    remedy:
      'start the other replicas, from which it repairs itself; if none has the messages, see mqadmin listDamage -b {address}',
  },
  'tiered-failing': {
    severity: 'major',
    section: 'full-disk',
    what: 'tiered storage fails on {address}: {problem}',
    why: 'consumers of old messages wait; the commit log is not deleted until it is uploaded, and a full disk rejects sends',
    remedy: 'check the object store and the objectStore* keys of the broker; a failed read is reported for 5 min',
  },
  'uploads-behind': {
    severity: 'major',
    section: 'full-disk',
    what: 'the uploads of {name} are {minutes} min behind',
    why: 'the commit log is not deleted until it is uploaded, and a full disk rejects sends',
    remedy: 'check that tieredBehindBytes in mqadmin brokerStatus falls, and the bandwidth to the object store',
  },
  'replica-expired': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {id} of {name} at {address} cannot catch up: the master has deleted the log that it needs next',
    why: 'the SyncStateSet of {name} has {count} live {count|member|members} without it',
    remedy:
      'unless it starts over by itself, stop it, move its store directory aside, and start it with only brokerIdentity',
  },
  'replica-behind': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {id} of {name} at {address} is up, but is not in sync',
    why: 'the SyncStateSet of {name} has {count} live {count|member|members} without it',
    remedy: 'mqadmin haStatus -b {address}; if it is not catching up, check its log',
  },
  'replica-down': {
    severity: 'major',
    section: 'a-replica-does-not-rejoin',
    what: 'replica {id} of {name} at {address} is down',
    why: 'the SyncStateSet of {name} has {count} live {count|member|members} without it',
    remedy:
      "start it; or, if it is permanently lost: mqadmin cleanBrokerMetadata -a '{controllerList}' -bn {name} -c {cluster} -b {id}",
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
      'do not restart brokers; correct controllerStorePath if it is wrong; if the store is an old copy, stop all controllers, move their stores away and start them empty: see "Restore a controller" in docs/operations.md',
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
    remedy: 'mqadmin haStatus -b {address} -i 5: if the difference grows, its network or disk is too slow',
  },
  'clock-ahead': {
    severity: 'minor',
    section: 'other-findings',
    what: 'the clock of {address} is {seconds} s ahead of the others',
    why: 'delayed messages are delivered at the wrong time after a failover, and queries by time miss messages',
    remedy: 'synchronize the clock with NTP (chronyc tracking)',
  },
  'clock-behind': {
    severity: 'minor',
    section: 'other-findings',
    what: 'the clock of {address} is {seconds} s behind the others',
    why: 'delayed messages are delivered at the wrong time after a failover, and queries by time miss messages',
    remedy: 'synchronize the clock with NTP (chronyc tracking)',
  },
  'settings-differ': {
    severity: 'minor',
    section: 'other-findings',
    what: 'the replicas of {name} differ in {key}: {settings}',
    why: '{impact}',
    remedy:
      "use one value: mqadmin updateBrokerConfig -b <address> -k {key} -v '{value}'; if that is rejected, edit the file and restart",
  },
  'read-only': {
    severity: 'major',
    section: 'failing-sends',
    what: '{address} is not writable: its brokerPermission is {permission}',
    why: 'producers use other brokers, or fail if there are none',
    remedy:
      "mqadmin updateBrokerConfig -n '{nameServerList}' -b {address} -k brokerPermission -v 6; for {name} also addWritePerm",
  },
  'write-revoked': {
    severity: 'major',
    section: 'failing-sends',
    what: 'the write permission of {name} is revoked at {nameServers}',
    why: 'producers use other brokers, or fail if there are none',
    remedy: "mqadmin addWritePerm -n '{nameServerList}' -b {name}",
  },
  'no-consumers': {
    severity: 'minor',
    section: 'growing-lag',
    what: 'no member of the group {group} is online, and {lag} messages wait in {topics}',
    why: 'they will be deleted unconsumed when retention expires',
    remedy:
      'start its consumers; or, if it is not needed any more: mqadmin deleteSubGroup -c <cluster> -g {group} -r true',
  },
  'group-missing': {
    severity: 'major',
    section: 'growing-lag',
    what: '{name} lacks the consumer group {group}, for which {lag} {lag|message waits|messages wait} there',
    why: 'its consumers are rejected there, so the messages will be deleted unconsumed when retention expires',
    remedy:
      'mqadmin updateSubGroup -b {address} -g {group}, with the settings that mqadmin getConsumerConfig -g {group} shows; its consumers may then start at the end, so run for each queue: mqadmin resetOffsetByTime -g {group} -t <topic> -b {address} -q <queue> -s 0',
  },
  'group-stuck': {
    severity: 'major',
    section: 'growing-lag',
    what: 'the group {group} is online, but has made no progress for {seconds} s in {queues}',
    why: 'a handler hangs or keeps failing on one message, which blocks later messages',
    remedy:
      "mqadmin consumerStatus -g {group}; the message: mqadmin queryMsgByOffset -t '{topic}' -b {brokerName} -i {queueId} -o {offset}",
  },
  'dead-letters': {
    severity: 'minor',
    section: 'growing-lag',
    what: '{count} messages of the group {group} are in the dead-letter queue',
    why: 'they are no longer retried',
    remedy: "mqadmin printMsg -t '%DLQ%{group}'; fix the cause; then mqadmin redriveDeadLetters -g {group}",
  },
  'limit-reached': {
    severity: 'minor',
    section: 'other-findings',
    what: '{address} reached the limit {limit} {seconds} s ago',
    why: 'clients were delayed, rejected or disconnected, so sending or consuming may fall behind',
    remedy:
      'the warning "limit reached" in the log of the broker names the user and the reason; reduce that load, or raise the limit',
  },
  'proxy-limit-reached': {
    severity: 'minor',
    section: 'other-findings',
    what: 'the proxy {proxy} reached the limit {limit} {seconds} s ago',
    why: 'clients were delayed, rejected or disconnected, so sending or consuming may fall behind',
    remedy:
      'the warning "limit reached" in the log of the proxy names the user and the reason; reduce that load, raise the limit, or add a proxy',
  },
  unchecked: {
    severity: 'minor',
    section: 'other-findings',
    what: 'could not check {subject}: {problem}',
    why: 'problems there would go unreported',
    remedy: 'fix any problems above; check the addresses (-n, -a) and the permissions of the user',
  },
  'replicas-together': {
    severity: 'minor',
    section: 'other-findings',
    what: '{domain} holds the whole SyncStateSet of {name}',
    why: 'if it fails, no replica that has all acknowledged messages is left to be elected',
    remedy: 'run an in-sync replica of {name} elsewhere',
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
