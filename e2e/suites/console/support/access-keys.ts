export const ADMIN = { accessKey: 'admin', secretKey: 'admin-password' };

/** Enables access control on a broker or a name server. */
export const ACCESS = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  innerClientAuthenticationCredentials: JSON.stringify({ accessKey: 'cluster', secretKey: 'cluster-password' }),
  initAuthenticationUser: JSON.stringify({ username: ADMIN.accessKey, password: ADMIN.secretKey }),
};
