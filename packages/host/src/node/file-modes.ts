/** Other accounts get nothing. The umask decides about the group, to which a shared volume may belong. */
export const FILE_MODE = 0o660;
export const DIRECTORY_MODE = 0o770;
