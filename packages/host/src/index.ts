export { parseAddress, type HostAndPort } from './address';
export { Diagnostics, type ConfigWarning, type DiagnosticsReport, type LogSummary } from './diagnostics';
export type { Rejection, RejectionSummary } from './rejections';
export { BatonError, HostError, codeOf, errorFields, textOf, type HostErrorCode } from './errors';
export { freePorts } from './node/free-ports';
export { declareLimit, type LimitName } from './limit-name';
export { Limits } from './limits';
export { Scope } from './scope';
export { startAll } from './lifecycle';
export { nodeHost } from './node/node-host';
export { nodeNetwork, type NetworkOptions } from './node/network';
export { consoleLog, silentLog } from './node/log';
export type { AdmissionLimits } from './node/admission';
export type {
  Cancel,
  Checksums,
  Cipher,
  Clock,
  Compression,
  ConnectAddress,
  Connection,
  ConnectionHandlers,
  DiskUsage,
  Fields,
  FileLock,
  FileStat,
  Files,
  FixedText,
  Host,
  HostTls,
  HostTlsServer,
  Lifecycle,
  ListenAddress,
  Listener,
  Logger,
  Machine,
  Network,
  OpenFile,
  OpenMode,
  Random,
  Timers,
  TlsClientOptions,
  TlsPolicy,
  TlsServerOptions,
  Watchdog,
  WatchdogOptions,
} from './host';
