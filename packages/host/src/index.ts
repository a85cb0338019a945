export { parseAddress } from './address';
export { Diagnostics, warnOfSetting, type ConfigWarning, type DiagnosticsReport, type LogSummary } from './diagnostics';
export { BatonError, HostError, codeOf, errorFields, textOf, type HostErrorCode } from './errors';
export { freePorts } from './node/free-ports';
export { declareLimit, type LimitName } from './limit-name';
export { Limits } from './limits';
export { Scope } from './scope';
export { startAll } from './lifecycle';
export { nodeHost } from './node/node-host';
export { nodeNetwork } from './node/network';
export { consoleLog, silentLog } from './node/log';
export type {
  Cancel,
  Checksums,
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
  InputTurns,
  Lifecycle,
  ListenAddress,
  Listener,
  Logger,
  Machine,
  Network,
  OpenFile,
  OpenMode,
  Random,
  TimeOwner,
  Timers,
  TimeShares,
  TlsClientOptions,
  TlsPolicy,
  TlsServerOptions,
  Watchdog,
  WatchdogOptions,
} from './host';
