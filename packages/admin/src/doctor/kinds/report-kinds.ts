/** What servers say about themselves. */
export const REPORT_KINDS = {
  'key-misspelt': {
    severity: 'minor',
    section: 'what-servers-report',
    what: 'line {line} in the configuration of {addresses} has an unknown key; did you mean {key}?',
    why: 'the line is ignored, so it does not set {key}',
    remedy: 'correct or remove the line, and restart; the server names the file when it starts',
  },
  'option-misspelt': {
    severity: 'minor',
    section: 'what-servers-report',
    what: 'an unknown key was given to {addresses}; did you mean {key}?',
    why: 'it is ignored, so it does not set {key}',
    remedy: 'correct or remove it on the command line, and restart',
  },
  'setting-doubtful': {
    severity: 'minor',
    section: 'what-servers-report',
    what: 'in the configuration of {addresses}, {problem}',
    why: 'the server probably does not work as intended',
    remedy: 'correct or remove the setting, and restart',
  },
  'errors-recurring': {
    severity: 'minor',
    section: 'what-servers-report',
    what: '{addresses} keeps logging errors: {errors}',
    why: 'some of its work keeps failing, even if no client has noticed yet',
    remedy: 'search its log for this text; the lines there have the details',
  },
} as const;
