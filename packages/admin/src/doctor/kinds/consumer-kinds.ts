/** Findings about consumer groups. */
export const CONSUMER_KINDS = {
  'no-consumers': {
    severity: 'minor',
    section: 'growing-lag',
    what: 'no member of the group {group} is online, and {lag} {lag|message waits|messages wait} in {topics}',
    why: 'they hold disk space, and can be deleted unconsumed once they have expired',
    remedy: 'start its consumers, unless they run on a schedule; {$consumerProgress} shows the backlog',
  },
  'messages-expired': {
    severity: 'minor',
    section: 'growing-lag',
    what: 'retention has deleted {count} {count|message|messages} of {topics} that the group {group} had not read',
    why: 'the group will never get them, and they count as lag until it has moved past them',
    remedy: 'start or add consumers, or raise fileReservedTime',
  },
  'backlog-unreadable': {
    severity: 'major',
    section: 'growing-lag',
    what: '{lag} {lag|message waits|messages wait} for the group {group} in {queues}, beyond the read queues',
    why: 'no consumer reads those queues, so the messages hold disk space, and can be deleted unconsumed once they have expired',
    remedy: 'raise readQueueNums again, in the console or with mqadmin updateTopic, until the group has read them',
  },
  'group-missing': {
    severity: 'major',
    section: 'growing-lag',
    what: '{name} lacks the consumer group {group}, for which {lag} {lag|message waits|messages wait} there',
    why: 'its consumers are rejected there, so the messages hold disk space, and can be deleted unconsumed once they have expired',
    remedy:
      '{$createGroup}, with the settings that {$groupConfig} shows; its consumers may then start at the end, so reset each of its queues there, beginning with: {$rewindQueue}',
  },
  'group-settings-differ': {
    severity: 'major',
    section: 'growing-lag',
    what: 'the group {group} has different values of {keys} at {names}',
    why: 'a proxy applies one of them to all brokers of a topic, and prefers an ordered one',
    remedy:
      '{$groupConfig} shows them; set them for the whole cluster with mqadmin updateSubGroup, and restart its gRPC consumers',
  },
  'group-stuck': {
    severity: 'major',
    section: 'growing-lag',
    what: 'the group {group} is online, but has made no progress for {seconds} s in {queues} (members: {members})',
    why: 'the backlog grows; usually a handler hangs or keeps failing on one message, or the consumers cannot read the queue',
    remedy:
      '{$consumerStatus}; the message: {$showMessage}; to skip it, so that the group never gets it: {$skipMessage}; if the next message stalls too, restart the member before you skip more',
  },
  'lite-topic-waits': {
    severity: 'major',
    section: 'growing-lag',
    what: 'the lite topic {liteTopic} of {topic} has waited {seconds} s for the group {group}, which has {lag} unacknowledged {lag|message|messages} in all',
    why: 'it is suspended, its handler is slow or keeps failing, or no consumer subscribes to it; lite topics can expire unread',
    remedy:
      '{$consumerProgress}; to end a suspension: {$resumeLiteTopic}; to skip its first message, so that the group never gets it: {$skipLiteMessage}',
  },
  'dead-letters': {
    severity: 'minor',
    section: 'growing-lag',
    what: '{count} {count|message|messages} of the group {group} {count|is|are} in the dead-letter queue',
    why: 'they are no longer retried',
    remedy: '{$showDeadLetters}; fix the cause; then {$redrive}; to give them up: {$discardDeadLetters}',
  },
  'group-disabled': {
    severity: 'minor',
    section: 'growing-lag',
    what: 'consuming is disabled for the group {group}',
    why: 'the brokers reject its consumers',
    remedy:
      'set consumeEnable in the console or with mqadmin updateSubGroup, keeping the settings that {$groupConfig} shows',
  },
  'subscriptions-differ': {
    severity: 'major',
    section: 'growing-lag',
    what: 'the members of the group {group} have different subscriptions to {topics}',
    why: "they may skip each other's messages, or leave queues unread",
    remedy:
      'give all members the same topics and filters, or use one group for each subscription; {$consumerStatus} lists them',
  },
  'batch-stuck': {
    severity: 'major',
    section: 'growing-lag',
    what: 'a handler of the group {group} has not finished a batch that begins at offset {offset} of queue {queueId} of {topic} at {brokerName}',
    why: 'any message of the batch can be the cause, so skipping the first may drop a healthy one',
    remedy: 'restart that member with a batch size of 1, so that doctor can name the message; {$consumerStatus}',
  },
  'queues-unowned': {
    severity: 'major',
    section: 'growing-lag',
    what: 'no member of the group {group} reads {queues}',
    why: 'the messages there wait until retention deletes them',
    remedy:
      'check that the topic is readable, that client ids are unique, and that all members assign queues in the same way: {$consumerStatus}',
  },
  'queues-unreadable': {
    severity: 'major',
    section: 'growing-lag',
    what: '{name} has more write queues than read queues for {topics}',
    why: 'no consumer gets the messages in the extra queues',
    remedy: 'raise readQueueNums to writeQueueNums, in the console or with mqadmin updateTopic',
  },
  'not-readable': {
    severity: 'major',
    section: 'growing-lag',
    what: 'the master {address} of {name} is not readable: its brokerPermission is {permission}',
    why: 'consumers get no messages from it',
    remedy: '{$resetPermission}',
  },
  'topics-dropped': {
    severity: 'minor',
    section: 'growing-lag',
    what: 'the group {group} no longer subscribes to {topics}',
    why: 'the messages there wait until retention deletes them',
    remedy: 'subscribe again, or skip the backlog with an offset reset',
  },
} as const;
