import { readAuthSettings } from './settings';

const off = { authenticationEnabled: false, authorizationEnabled: false };

describe('readAuthSettings', () => {
  it('reads RocketMQ keys', () => {
    const settings = readAuthSettings({
      authenticationEnabled: true,
      authorizationEnabled: true,
      authenticationWhitelist: '10, 34,',
      initAuthenticationUser: '{"username":"admin","password":"p"}',
      innerClientAuthenticationCredentials: '{"accessKey":"inner","secretKey":"s"}',
    });
    expect(settings).toEqual({
      isOn: true,
      readsAclFiles: false,
      authorizationEnabled: true,
      auditGrants: false,
      authenticationWhitelist: new Set([10, 34]),
      authorizationWhitelist: new Set(),
      firstUser: { username: 'admin', password: 'p' },
      inner: { accessKey: 'inner', secretKey: 's' },
    });
    expect(readAuthSettings({ ...off, aclEnable: true })).toMatchObject({ isOn: true, authorizationEnabled: true });
    expect(readAuthSettings(off)).toMatchObject({ isOn: false, firstUser: undefined, inner: undefined });
  });

  it.each([
    [{ ...off, authorizationEnabled: true }, 'authenticationEnabled is not'],
    [{ ...off, authenticationWhitelist: 'SEND' }, 'expected comma-separated request codes'],
    [{ ...off, initAuthenticationUser: '{"username":"a"}' }, 'initAuthenticationUser is not JSON like'],
    [{ ...off, innerClientAuthenticationCredentials: 'a:topsecret' }, 'innerClientAuthenticationCredentials is not'],
  ])('rejects %j', (keys, expected) => {
    expect(() => readAuthSettings(keys)).toThrow(expected);
    expect(() => readAuthSettings(keys)).not.toThrow('topsecret');
  });
});
