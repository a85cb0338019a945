/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { isHostName, listenHost, splitAddresses, type HostAndPort } from './address';
export { AdmissionGate } from './admission-gate';
export { admissionScope } from './admission-scope';
export { hasChosenAddress, withDefaultAddress } from './default-address';
export { Backoff } from './backoff';
export { CheckedFile } from './checked-file';
export { ChurnMap, ChurnSet } from './churn-map';
export { copyString } from './copy-string';
export { warnOfSetting } from './diagnostics';
export { firstIndex } from './first-index';
export { canonicalIp, isLoopback, withoutIpv4Mapping } from './ip-address';
export { JobRuns } from './job-runs';
export { Recurrence } from './recurrence';
export { MAX_REPORTED_REJECTIONS } from './rejections';
export { EXPIRY_WARNING_MS, expiringCertificateMs } from './expiring-certificate';
export type {
  HostTlsServer,
  InputTurns,
  Watchdog,
  WatchdogOptions,
  Scheduler,
  TimeOwner,
  TimeShares,
  TlsPolicy,
} from './host';
export { InFlight } from './in-flight';
export { InterruptibleSleep } from './interruptible-sleep';
export type { LimitName } from './limit-name';
export { defaultClientMemory, silentLimits } from './limits';
export { Listeners } from './listeners';
export { missingPeer } from './missing-peer';
export { Admission } from './node/admission';
export { nodeCipher } from './node/cipher';
export { nodeScheduler } from './node/clock';
export { ignoreClosedPipes } from './node/closed-pipes';
export { withoutIpServerName } from './node/grpc-credentials';
export { withChildLoggers } from './node/log';
export { nodeChecksums, nodeCompression } from './node/machine';
export { NodeNetwork } from './node/network';
export { PassedSockets } from './node/passed-sockets';
export { certificateExpiryMs, isCertificateOf, newKeyPair, selfSigned } from './node/self-signed';
export { refuseRootOnForeignStore } from './node/store-owner';
export { NodeTimeShares } from './node/time-shares';
export { checkClientTls, hasLegacyEncryption, supportsCipherSuite } from './node/tls-support';
export { nodeWatchdog } from './node/watchdog';
export { parentDirectory } from './path';
export { FORMAT_VERSION, RELEASE } from './release';
export { repeating } from './repeating';
export { resolveAhead, resolveServers } from './resolve';
export { isScopeEnded } from './scope';
export { SharedTask } from './shared-task';
export { shellQuoted, shellWord } from './shell-word';
export { sleep } from './sleep';
export { SyncQueue, replaceFile, replacing, type SyncSteps } from './sync-queue';
export {
  TaskScheduler,
  awaitInSteps,
  runInTicks,
  runToCompletion,
  yieldToEventLoop,
  type Steps,
  type WaitingSteps,
} from './task-scheduler';
export { TimeSlice } from './time-slice';
export { allocatedBytes } from './allocated-bytes';
export { unshared } from './unshared';
export { diskProbe } from './watchdog/disk-probe';
export { WatchdogLoop, TICK_MS } from './watchdog/watchdog-loop';
export { identifyNode } from './identify-node';
export { jsonSlices } from './json-slices';
export { probePort } from './probe-port';
export { FILE_MODE } from './node/file-modes';
export { withAdmission } from './node/with-admission';
export { screenPeer, type PeerGate } from './peer-gate';
