const HELD = {
  severity: 'major',
  section: 'full-disk',
  why: 'those files are not deleted early, so the broker rejects sends once its disk is full',
} as const;

/** Findings about what keeps a filling disk from deleting its oldest log files. */
export const SPACE_KINDS = {
  'space-held-by-group': {
    ...HELD,
    what: 'the unread messages of group {group} in {topic} hold the old log files of {address}',
    remedy:
      'start its consumers, or let them catch up; to give those messages up: {$skipBacklog}; if the group is retired: {$deleteGroup}',
  },
  'space-held-by-lite-group': {
    ...HELD,
    what: 'the unread messages of lite group {group} in {topic} hold the old log files of {address}',
    remedy: 'start its consumers, or let them catch up; to give those messages up: {$deleteGroup}',
  },
  'space-held-by-topic': {
    ...HELD,
    what: 'the messages of {topic}, which no group has read, hold the old log files of {address}',
    remedy: 'start a consumer of that topic; to give those messages up: {$deleteTopic}',
  },
  'space-held-by-dead-letters': {
    ...HELD,
    what: 'the dead letters of group {group} hold the oldest log file of {address}',
    remedy: 'deliver them again: {$redrive}; to give them up: {$deleteDeadLetters}',
  },
  'space-held-by-pending': {
    ...HELD,
    what: 'pending {work} hold the oldest log file of {address}',
    remedy:
      'wait for them, or enlarge the disk; to give up the oldest files of every full disk, with all that is unconsumed in them: {$deleteOldestFiles}; set that key to an empty value afterwards',
  },
} as const;
