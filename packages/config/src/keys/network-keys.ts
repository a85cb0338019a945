import { choice, flag, int, long, optionalFlag, optionalText, text } from '../key-spec';

/**
 * TLS, PROXY protocol and connection limits. The `tls.*` keys are system properties in RocketMQ; BatonMQ also reads
 * them from the configuration file.
 * @source TlsSystemConfig; remoting.md 7
 */
export const networkKeys = {
  'tls.server.mode': choice(['disabled', 'permissive', 'enforcing'], 'permissive', {
    securitySensitive: true,
    doc: 'what listeners accept: plain text only, both, or TLS only',
  }),
  'tls.enable': flag(false, {
    securitySensitive: true,
    defaultText: 'true if `tls.server.mode` is enforcing',
    doc: 'TLS on the connections that this process opens',
  }),
  'tls.config.file': text('/etc/rocketmq/tls.properties', {
    securitySensitive: true,
    doc: 'properties file that overrides the other tls.* keys if it exists; its tls.server.mode and tls.enable apply only if not set elsewhere',
  }),
  'tls.test.mode.enable': optionalFlag('true without any path below', {
    securitySensitive: true,
    doc: 'uses a self-signed certificate and trusts all peers; certificate files are ignored, and startup fails if a key requests verification',
  }),
  'tls.protocols': optionalText({
    securitySensitive: true,
    doc: 'allowed versions, comma-separated: TLSv1.2, TLSv1.3; older ones are never enabled',
  }),
  'tls.ciphers': optionalText({
    securitySensitive: true,
    doc: 'allowed cipher suites, comma-separated, by their Java or OpenSSL names',
  }),
  'tls.server.certPath': optionalText({ securitySensitive: true, doc: 'certificate chain of this server, PEM' }),
  'tls.server.keyPath': optionalText({ securitySensitive: true, doc: 'server private key, PEM' }),
  'tls.server.keyPassword': optionalText({
    securitySensitive: true,
    secret: true,
    doc: 'password of the server private key',
  }),
  'tls.server.need.client.auth': choice(['none', 'optional', 'require'], 'none', {
    securitySensitive: true,
    doc: 'whether clients must present a certificate',
  }),
  'tls.server.authClient': flag(false, {
    securitySensitive: true,
    doc: 'client certificates have to be signed by tls.server.trustCertPath',
  }),
  'tls.server.trustCertPath': optionalText({
    securitySensitive: true,
    doc: 'CA certificates for verifying clients; defaults to the system CAs',
  }),
  'tls.client.certPath': optionalText({ securitySensitive: true, doc: 'client certificate chain, PEM' }),
  'tls.client.keyPath': optionalText({ securitySensitive: true, doc: 'client private key, PEM' }),
  'tls.client.keyPassword': optionalText({
    securitySensitive: true,
    secret: true,
    doc: 'password of the client private key',
  }),
  'tls.client.authServer': optionalFlag('true with `tls.client.trustCertPath`, except in test mode', {
    securitySensitive: true,
    doc: 'servers have to be signed by tls.client.trustCertPath',
  }),
  'tls.client.checkHostName': flag(false, {
    securitySensitive: true,
    doc: "a server's certificate has to name the host or IP address that is connected to; needs tls.client.authServer",
  }),
  'tls.client.trustCertPath': optionalText({
    securitySensitive: true,
    doc: 'CA certificates for verifying servers; defaults to the system CAs',
  }),
  trustedProxies: text('', {
    securitySensitive: true,
    doc: 'addresses and networks (such as 10.0.0.0/8) whose PROXY headers are trusted, separated by ;',
  }),
  maxClientMemoryBytes: long(0, {
    min: 0,
    unit: 'B',
    doc: 'memory for the buffers, requests and state of clients, shared by the workers of a proxy; 0: half of the memory of the container or machine, at most 3 GiB per process',
  }),
  maxConnections: int(0, {
    min: 0,
    doc: 'maximum inbound connections; 0: derived from the open file limit',
  }),
  maxConnectionsPerAddress: int(0, {
    min: 0,
    doc: 'maximum inbound connections per client address (from the PROXY header behind a trusted proxy); 0: no limit',
  }),
};
