import type { Principal } from '@batonmq/auth';

/**
 * A reply address is the value of REPLY_TO_CLIENT: a client id, which any user can claim, and optionally a user.
 * Consumers copy it from the request to the reply, so the user is known to every broker, also after a failover.
 */
const USER_SEPARATOR = '#user=';

/** An address that has a user keeps it: a consumer may send another client's request on. */
export const withUser = (address: string, user: string | undefined): string =>
  address === '' || user === undefined || address.includes(USER_SEPARATOR)
    ? address
    : address + USER_SEPARATOR + encodeURIComponent(user);

/** The client id in a reply address. */
export const clientIdOf = (address: string): string => address.split(USER_SEPARATOR, 1)[0] ?? '';

/** Whether the address has no user, or this one. */
export function isOpenTo(address: string, { username }: Pick<Principal, 'username'>): boolean {
  const clientId = clientIdOf(address);
  return address === clientId || address === withUser(clientId, username);
}
