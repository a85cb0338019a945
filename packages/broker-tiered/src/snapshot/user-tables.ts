/** The metadata table with the users, their passwords and their policies. */
export const USERS_TABLE = 'users';

/**
 * Whether only an encrypted snapshot may have this table. Whoever can read the bucket would otherwise get passwords, or
 * in `userOrigins` their hashes, and whoever can write to it could add a Super user to a restored group.
 */
export const isUserTable = (name: string): boolean => name === USERS_TABLE || name === 'userOrigins';
