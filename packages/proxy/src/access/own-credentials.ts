import { AuthError, readAuthSettings, type AuthKeys } from '@batonmq/auth';
import type { Credentials } from '@batonmq/remoting';
import type { ProxySettings } from '../settings';

type AccessKeys = Pick<ProxySettings, 'authenticationEnabled'> & Partial<ProxySettings>;

/** A proxy does not know whether its brokers ask for policies: unless it is told otherwise it takes them to. */
export const authKeysOf = (config: AccessKeys): AuthKeys => ({
  ...config,
  authorizationEnabled: config.authorizationEnabled ?? config.authenticationEnabled,
});

/**
 * The user as whom the proxy itself speaks to name servers and brokers. It has one exactly when it checks its clients.
 * @throws AuthError BAD_SETTING
 */
export function ownCredentials(config: AccessKeys): Credentials | undefined {
  const { isOn, inner } = readAuthSettings(authKeysOf(config));
  if (isOn && inner === undefined) {
    throw new AuthError('BAD_SETTING', 'with access control the proxy needs a user of its own', {
      hint: 'innerClientAuthenticationCredentials={"accessKey":"...","secretKey":"..."}, a Super of the brokers',
    });
  }
  if (!isOn && inner !== undefined) {
    throw new AuthError('BAD_SETTING', `the proxy checks nobody, so every client would act as ${inner.accessKey}`, {
      hint: 'set authenticationEnabled=true, or take innerClientAuthenticationCredentials away',
    });
  }
  return inner;
}
