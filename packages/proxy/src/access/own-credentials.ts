import { AuthError, readAuthSettings, type AuthKeys } from '@batonmq/auth';
import type { Credentials } from '@batonmq/remoting';
import type { ProxySettings } from '../settings';

type AccessKeys = Pick<ProxySettings, 'authenticationEnabled'> & Partial<ProxySettings>;

/** The proxy cannot detect whether its brokers enforce authorization, so it defaults to authenticationEnabled. */
export const authKeysOf = (config: AccessKeys): AuthKeys => ({
  ...config,
  authorizationEnabled: config.authorizationEnabled ?? config.authenticationEnabled,
});

/**
 * Returns the proxy's credentials for name servers and brokers. They must be set if and only if access control is on.
 * @throws AuthError BAD_SETTING
 */
export function ownCredentials(config: AccessKeys): Credentials | undefined {
  const { isOn, inner } = readAuthSettings(authKeysOf(config));
  if (isOn && inner === undefined) {
    throw new AuthError('BAD_SETTING', 'with access control the proxy needs its own credentials', {
      hint: 'innerClientAuthenticationCredentials={"accessKey":"...","secretKey":"..."}, a Super user on the brokers',
    });
  }
  if (!isOn && inner !== undefined) {
    throw new AuthError('BAD_SETTING', `authentication is off, so every client would act as ${inner.accessKey}`, {
      hint: 'set authenticationEnabled=true, or remove innerClientAuthenticationCredentials',
    });
  }
  return inner;
}
