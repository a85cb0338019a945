export const RELEASE_KINDS = {
  'releases-mixed': {
    severity: 'minor',
    section: 'releases-and-formats',
    what: 'the servers run different releases: {releases}',
    why: 'that is expected during an upgrade or a migration; afterwards it means that a server was left out',
    remedy: 'finish the upgrade or the rollback',
  },
  'format-unknown': {
    severity: 'major',
    section: 'releases-and-formats',
    what: 'the master of {name} has written format {format}, but {address} runs BatonMQ {release}, which reads only formats up to {known}',
    why: 'that slave does not replicate, so the group has one copy less',
    remedy: "upgrade it to the master's release",
  },
} as const;
