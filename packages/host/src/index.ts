export { isHostName, listenHost, parseAddress, splitAddresses, type HostAndPort } from './address';
export { DecayingBackoff } from './decaying-backoff';
export { BatonError, HostError, codeOf, textOf, type HostErrorCode } from './errors';
export { freePorts } from './free-ports';
export { missingPeer } from './missing-peer';
export { parentDirectory } from './path';
export { resolveServers } from './resolve';
export { Scope, isScopeEnded } from './scope';
export { startAll } from './lifecycle';
export { TaskScheduler, runToCompletion, type Steps } from './task-scheduler';
export { Admission, type AdmissionLimits } from './node/admission';
export { PassedSockets } from './node/passed-sockets';
export { nodeScheduler } from './node/clock';
export { nodeHost } from './node/node-host';
export { NodeNetwork, nodeNetwork, type NetworkOptions } from './node/network';
export { nodeWatchdog } from './node/watchdog';
export { certificateExpiryMs, isCertificateOf, newKeyPair, selfSigned } from './node/self-signed';
export { checkClientTls, hasLegacyEncryption, supportsCipherSuite } from './node/tls-support';
export { WatchdogLoop, TICK_MS } from './watchdog/watchdog-loop';
export { diskProbe } from './watchdog/disk-probe';
export { repeating } from './repeating';
export { consoleLog, silentLog, withChildLoggers } from './node/log';
export { nodeCipher } from './node/cipher';
export { nodeChecksums, nodeCompression } from './node/machine';
export type {
  Cancel,
  Checksums,
  Clock,
  Cipher,
  Compression,
  ConnectAddress,
  Connection,
  ConnectionHandlers,
  DiskUsage,
  Fields,
  FileLock,
  FileStat,
  Files,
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
  Watchdog,
  WatchdogOptions,
  Random,
  Timers,
  Scheduler,
  TlsClientOptions,
  TlsPolicy,
  TlsServerOptions,
} from './host';
