/** Findings about kept files, and the retention of topics that depends on them. */
export const RETENTION_KINDS = {
  'keeps-no-files': {
    severity: 'minor',
    section: 'full-disk',
    what: '{name} does not keep files, although all its replicas could',
    why: 'one old unread message holds all later log files, and topics cannot have their own retention',
    remedy: 'once you need no rollback to an earlier release or to RocketMQ: {$keepFiles}',
  },
  'reserve-time-ignored': {
    severity: 'minor',
    section: 'full-disk',
    what: 'the reserve.time of {topics} has no effect on {name}, which does not keep files',
    why: "those messages are deleted by the broker's retention, which may be sooner or later",
    remedy: 'remove the attribute, or let the group keep files; to see what that would delete: {$previewKeepFiles}',
  },
  'reserve-time-tiered': {
    severity: 'minor',
    section: 'full-disk',
    what: 'the reserve.time of {topics} has no effect on {name}, which has tiered storage',
    why: 'all topics stay in the bucket for tieredStoreFileReservedTime',
    remedy: 'remove the attribute, and set that key to the longest retention that a topic needs',
  },
  'kept-files-incomplete': {
    severity: 'major',
    section: 'a-replica-lacks-old-files',
    what: 'the kept files of {address} of {name} are incomplete or damaged',
    why: 'some old messages have one copy less, and cannot be read from this broker',
    remedy:
      'start the other replicas, from which it repairs itself, and make room on its disk; if none has the messages, see {$listDamage}',
  },
  'missing-kept-files': {
    severity: 'minor',
    section: 'a-replica-lacks-old-files',
    what: '{address} of {name} lacks the messages that {source} has in kept files',
    why: 'while it is master, consumers skip those messages',
    remedy: 'keep {source} master, and upgrade that replica; or, for a migration to RocketMQ: {$stopKeepingFiles}',
  },
} as const;
