/** Warnings about requests that servers keep rejecting, by their usual causes. */
export const REJECTION_KINDS = {
  'requests-denied': {
    severity: 'minor',
    section: 'rejected-requests',
    what: 'requests keep being denied: {requests}, at {addresses}',
    why: 'those applications can neither send nor consume there',
    remedy:
      "usually an access key or secret is wrong, or the user lacks a policy for the topic or group; the client's error says which; also check the permissions of the topic",
  },
  'topics-not-found': {
    severity: 'minor',
    section: 'rejected-requests',
    what: 'clients keep asking for topics that do not exist: {requests}, at {addresses}',
    why: 'their sends fail, and their consumers get nothing, often without an error',
    remedy:
      "usually the name or its namespace is misspelt, the client uses another cluster's name servers, or the topic was deleted or is not created yet; compare it with {$topicList}",
  },
  'groups-not-found': {
    severity: 'minor',
    section: 'rejected-requests',
    what: 'clients keep asking for consumer groups that do not exist: {requests}, at {addresses}',
    why: 'those consumers get no messages',
    remedy:
      'usually the name is misspelt, or autoCreateSubscriptionGroup is off and the group was not created; create it in the console or with mqadmin updateSubGroup',
  },
  'filters-rejected': {
    severity: 'minor',
    section: 'rejected-requests',
    what: 'filters keep being rejected: {requests}, at {addresses}',
    why: 'those consumers get no messages',
    remedy:
      "usually an SQL filter needs enablePropertyFilter=true on the brokers, or its expression is invalid; the consumer's error says which",
  },
  'requests-throttled': {
    severity: 'minor',
    section: 'rejected-requests',
    what: 'requests keep being throttled: {requests}, at {addresses}',
    why: 'those applications fail or fall behind',
    remedy:
      "usually the server is overloaded, or a quota or limit is reached, which the client's error names; reduce the load, add a replica group, or raise that limit",
  },
  'requests-invalid': {
    severity: 'minor',
    section: 'rejected-requests',
    what: 'requests keep being rejected as invalid: {requests}, at {addresses}',
    why: 'those messages are not stored or not consumed, and retries do not help',
    remedy:
      "usually a message exceeds maxMessageSize, its type (FIFO, delayed, transactional) is not the topic's message.type, or a property or time is out of range; the client's error says which",
  },
  'requests-failing': {
    severity: 'minor',
    section: 'rejected-requests',
    what: 'requests keep failing: {requests}, at {addresses}',
    why: 'those applications fail or fall behind',
    remedy:
      "read the client's error and the server's log; for consumers, the usual cause is an SQL filter without enablePropertyFilter=true; for producers, a feature that is turned off, a slow replica, or a proxy that cannot reach a master",
  },
} as const;

/** Warnings about what applications suffer: errors, latency, lag and wasted work. */
export const SIGNAL_KINDS = {
  ...REJECTION_KINDS,
  'sends-slow': {
    severity: 'minor',
    section: 'slow-sends',
    what: 'sends to {name} have taken about {ms} ms each for {seconds} s ({count} at {address})',
    why: 'producers wait, and their sends may time out and be repeated',
    remedy:
      'usually the master is overloaded, or a disk, a slave or a send hook is slow; check its CPU and disk, and {$haStatus}',
  },
  'sends-slow-replica': {
    severity: 'minor',
    section: 'slow-sends',
    what: 'sends to {name} have taken about {ms} ms each for {seconds} s ({count} at {address}); they wait for the slave {slave}',
    why: 'producers wait, and their sends may time out and be repeated',
    remedy:
      'usually the network, disk or CPU of that slave is slow or overloaded; {$haStatus} shows how far it is behind',
  },
  'sends-slow-disk': {
    severity: 'minor',
    section: 'slow-sends',
    what: "sends to {name} have taken about {ms} ms each for {seconds} s ({count} at {address}); they wait for the master's disk",
    why: 'producers wait, and their sends may time out and be repeated',
    remedy: 'usually the volume is throttled, shared or failing; check it, or make another in-sync replica master',
  },
  'sends-slow-process': {
    severity: 'minor',
    section: 'slow-sends',
    what: "sends to {name} have taken about {ms} ms each for {seconds} s ({count} at {address}); the master's process keeps pausing",
    why: 'producers wait, and their sends may time out and be repeated',
    remedy:
      'usually a CPU limit throttles it, or its machine is overloaded or swapping; give it more CPU or memory, or make another in-sync replica master',
  },
  'group-behind': {
    severity: 'minor',
    section: 'growing-lag',
    what: 'the group {group} falls further behind in {topics}: its oldest message has waited {age} s, and its backlog has gone from {before} to {lag} in {seconds} s, in {queues} (members: {members})',
    why: 'messages are handled ever later, and retention may delete them unconsumed',
    remedy:
      'usually a handler or what it calls is slow, there are too few consumers, or one queue gets most messages; {$consumerStatus} shows the members',
  },
  'offsets-beyond': {
    severity: 'minor',
    section: 'growing-lag',
    what: 'the offsets of the group {group} lie beyond the ends of {queues}; the first is {offset}, and its queue of {topic} ends at {end}',
    why: 'its lag shows as 0, and it may skip new messages',
    remedy:
      'usually the offsets were set by hand or copied from another cluster, or the store was restored; find out since when, and reset them to that time in the console or with mqadmin resetOffsetByTime',
  },
  'messages-repeated': {
    severity: 'minor',
    section: 'repeated-messages',
    what: 'the group {group} gets the same messages of {topics} again and again: {count} {count|retry|retries} after a third or later failure in {seconds} s, and up to {failures} failures of one message',
    why: 'the work and its side effects are repeated, and those messages may never be finished',
    remedy:
      "usually the handler keeps throwing, takes longer than the invisible time (invisibleMs), or does not acknowledge; read the consumers' logs; {$consumerStatus} shows the members",
  },
} as const;
