/** Losses that have happened, and states that do harm later, such as at the next failover. */
export const TRAP_KINDS = {
  'transactions-discarded': {
    severity: 'minor',
    section: 'losses-and-traps',
    what: '{name} has discarded {count} {count|transaction|transactions} that no check could resolve',
    why: 'such a message is delivered only if its producer still commits it; no check asks for that any more',
    remedy:
      "{$showDiscarded}; fix the producers' transaction check; then send again those that were committed but have not arrived",
  },
  'messages-skipped': {
    severity: 'minor',
    section: 'losses-and-traps',
    what: 'the group {group} has skipped {count} {count|message|messages} of {topics} that expired unread in the last day',
    why: 'the group will never get them',
    remedy: 'send them again if they are needed; add consumers, or raise fileReservedTime',
  },
  'topics-unwritable': {
    severity: 'minor',
    section: 'losses-and-traps',
    what: 'no queue of {topics} is writable',
    why: 'every send to such a topic fails',
    remedy: 'unless that is intended, set perm 6 and write queues, in the console or with mqadmin updateTopic',
  },
  'other-settings-differ': {
    severity: 'minor',
    section: 'losses-and-traps',
    what: 'the replicas of {name} differ in {settings}',
    why: 'the group behaves differently after a failover',
    remedy: 'unless that is intended, use one value: mqadmin updateBrokerConfig, or edit the file and restart',
  },
  'client-ids-shared': {
    severity: 'minor',
    section: 'losses-and-traps',
    what: 'several members of the group {group} have the same client id: {ids}',
    why: 'they read the same queues, so messages are consumed twice, and other queues may stay unread',
    remedy: 'give each member its own instanceName; a connection that a member has replaced disappears within 2 min',
  },
  'certificate-expiring': {
    severity: 'minor',
    section: 'losses-and-traps',
    what: 'a TLS certificate or trusted authority of {addresses} is valid only until {time}',
    why: 'from then on, new connections that rely on it fail',
    remedy: "renew it; the server's log names the file, which is reloaded without a restart",
  },
  'store-times-ahead': {
    severity: 'minor',
    section: 'store-times-in-the-future',
    what: 'the store times of {name} are ahead of the clock: every new message gets the time {time} until then',
    why: 'lag has no age, so its alert cannot fire; offset resets and key queries by time are wrong; lite topics and uploads expire late',
    remedy:
      'if the clock of {address} is behind, correct it; otherwise wait until that time, or add a replica group and retire this one, because no restart or failover helps',
  },
  'replication-port-closed': {
    severity: 'major',
    section: 'losses-and-traps',
    what: 'the replication port {haAddress} of {address} in {name} cannot be reached: {problem}',
    why: 'while it is master, no slave can copy from it, and sends that need a slave fail',
    remedy: 'check its brokerIP2 and haListenPort, and the firewall',
  },
  'missing-files': {
    severity: 'minor',
    section: 'a-replica-lacks-old-files',
    what: '{address} of {name} lacks {count} of the unexpired commit log files that {source} has',
    why: 'while it is master, consumers skip the messages in them, and pending timer messages are lost',
    remedy:
      'keep {source} master until those files expire; or refill the replica meanwhile: stop it, remove it with mqadmin cleanBrokerMetadata, and start it with an empty store and syncFromLastFile=false',
  },
  'replica-unfit': {
    severity: 'major',
    section: 'losses-and-traps',
    what: '{address} of {name} reports that it is unfit to be master: {reason}',
    why: 'elections avoid it, and as master it hands over only if another replica is fit',
    remedy: 'the warning "this broker is unfit to be master" in its log has the details',
  },
  'flushing-differs': {
    severity: 'minor',
    section: 'losses-and-traps',
    what: 'the replicas of {name} differ in flushDiskType: {addresses} acknowledge messages that are not on their disks yet',
    why: 'a power loss can lose a message that only replicas with ASYNC_FLUSH have acknowledged, as when the others are out of the SyncStateSet',
    remedy: 'finish the upgrade, or give all replicas the same flushDiskType',
  },
  'failover-can-lose': {
    severity: 'minor',
    section: 'losses-and-traps',
    what: 'with the present settings, a failover in {names} can lose acknowledged messages',
    why: 'a producer can be told that a message is stored although only the master has it',
    remedy: 'unless you accept that, set {settings}',
  },
} as const;
