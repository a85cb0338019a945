# TLS and access control for a new release. docs/deployment/kubernetes.md creates the two Secrets, and has the steps
# for a release that already runs.

# Has tls.crt, tls.key and ca.crt.
tlsSecret: batonmq-tls
# Has a properties file with innerClientAuthenticationCredentials and initAuthenticationUser.
existingSecret: batonmq-credentials

properties:
  authenticationEnabled: true
  authorizationEnabled: true

console:
  login: true
