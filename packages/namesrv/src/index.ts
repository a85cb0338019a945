export { NameServer, type NameServerOptions, type NameServerHost } from './name-server';
export type { NameServerConfig } from './runtime-config';
export { NamesrvError, type NamesrvErrorCode } from './errors';
