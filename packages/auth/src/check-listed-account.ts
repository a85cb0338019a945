import { textOf } from '@batonmq/host';
import type { ListedAccount } from '@batonmq/protocol';
import { readAccount } from './directory';
import { AuthError } from './errors';

/**
 * Checks an account that may come from a Java broker, which accepts some rules that BatonMQ rejects. Leaving such a
 * rule out could grant what it was meant to deny.
 * @throws AuthError BAD_USER
 */
export function checkListedAccount(account: ListedAccount): void {
  try {
    readAccount({ ...account, policies: account.policies.filter(({ entries }) => entries.length > 0) });
  } catch (cause) {
    throw new AuthError('BAD_USER', `the user ${account.username} is invalid: ${textOf(cause)}`, {
      cause,
      hint: 'correct it at the Java broker first',
    });
  }
}
