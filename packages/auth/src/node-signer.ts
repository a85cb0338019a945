import type { Host } from '@batonmq/host';
import type { Sign } from '@batonmq/remoting';
import { signAsNode } from '@batonmq/remoting/internals';
import { readAuthSettings, type AuthKeys } from './settings';

/**
 * Signs a server's own requests with the cluster credentials, each for one request and address. Other nodes may have
 * access control although this one has none, so only the credentials matter.
 * @returns undefined without `innerClientAuthenticationCredentials`
 * @throws AuthError BAD_SETTING
 */
export function nodeSigner({ checksums }: Pick<Host, 'checksums'>, keys: AuthKeys): Sign | undefined {
  const { inner } = readAuthSettings(keys);
  return inner && signAsNode(checksums, inner);
}
