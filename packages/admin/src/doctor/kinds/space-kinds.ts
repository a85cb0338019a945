const HELD = {
  severity: 'major',
  section: 'full-disk',
  why: 'that space is not freed early, so the broker rejects sends once its disk is full',
} as const;

/** Findings about the messages that fill a disk, or keep it from deleting its oldest log files. */
export const SPACE_KINDS = {
  'space-held-by-group': {
    ...HELD,
    what: 'the unread messages of group {group} in {topic} hold disk space on {address}',
    remedy: 'start its consumers, or let them catch up; to give those messages up: {$giveUpBacklog}',
  },
  'space-held-by-lite-group': {
    ...HELD,
    what: 'the unread messages of lite group {group} in {topic} hold disk space on {address}',
    remedy: 'start its consumers, or let them catch up; to give those messages up: {$giveUpBacklog}',
  },
  'space-held-by-topic': {
    ...HELD,
    what: 'the messages of {topic}, which no group has read, hold disk space on {address}',
    remedy: 'start a consumer of that topic; to give those messages up: {$giveUpTopic}',
  },
  'space-held-by-retention': {
    ...HELD,
    what: 'the messages that the reserve.time of {topic} keeps hold disk space on {address}',
    remedy: 'enlarge the disk, or shorten that time; this shows it, and how to change it: {$retention}',
  },
  'space-held-by-dead-letters': {
    ...HELD,
    what: 'the dead letters of group {group} hold disk space on {address}',
    remedy: 'deliver them again: {$redrive}; to give them up: {$giveUpTopic}',
  },
  'space-held-by-pending': {
    ...HELD,
    what: 'pending {work} hold disk space on {address}',
    remedy: 'wait for them, or enlarge the disk; to give them up: {$giveUpPending}',
  },
  'owed-deleted': {
    severity: 'major',
    section: 'full-disk',
    what: '{name} has deleted expired messages in the last day that were still owed: {losses}',
    why: 'its disk needed their space, and their readers will never get them',
    remedy: 'send them again if they are needed; start their consumers, or enlarge the disk',
  },
} as const;
