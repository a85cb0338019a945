import { asHost } from '../address-keys';
import { flag, int, long, onlyDefault, text } from '../key-spec';
import { noNetty, noRequestQueues, noThreads, notConfigurable, notNeeded } from './no-effect';

/** @source NettyServerConfig. `listenPort` is 0 in the class; components set their own. */
export const remotingServerKeys = {
  listenPort: int(0, {
    min: 0,
    max: 65535,
    unit: 'port',
    doc: 'where to listen; name server 9876, broker 10911; 0: ephemeral port',
  }),
  bindAddress: asHost(
    text('', {
      doc: 'interface to listen on; empty: all. If empty or private, a server without access control admits only its surroundings',
    }),
  ),
  serverWorkerThreads: int(8, { ...noThreads, doc: 'threads of the Netty pipeline' }),
  serverCallbackExecutorThreads: int(0, { ...noThreads, doc: 'threads of the default executor' }),
  serverSelectorThreads: int(3, { ...noThreads, doc: 'threads that read sockets' }),
  serverOnewaySemaphoreValue: int(256, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'maximum in-flight one-way requests to peers',
  }),
  serverAsyncSemaphoreValue: int(64, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'maximum in-flight requests to peers',
  }),
  serverChannelMaxIdleTimeSeconds: int(120, { min: 1, unit: 's', doc: 'idle timeout of inbound connections' }),
  serverSocketSndBufSize: int(0, {
    ...noNetty,
    min: 0,
    unit: 'B',
    doc: 'send buffer of a socket; 0: OS default',
  }),
  serverSocketRcvBufSize: int(0, {
    ...noNetty,
    min: 0,
    unit: 'B',
    doc: 'receive buffer of a socket; 0: OS default',
  }),
  writeBufferHighWaterMark: int(0, {
    ...notNeeded,
    min: 0,
    unit: 'B',
    doc: 'unsent bytes that make a connection unwritable; 0: the default',
  }),
  writeBufferLowWaterMark: int(0, {
    ...notNeeded,
    min: 0,
    unit: 'B',
    doc: 'buffered bytes below which a connection is writable again; 0: the default',
  }),
  serverSocketBacklog: int(1024, { ...noNetty, min: 0, doc: 'listen backlog' }),
  serverNettyWorkerGroupEnable: flag(true, { ...noNetty, doc: 'uses a separate worker group' }),
  serverPooledByteBufAllocatorEnable: flag(true, { ...noNetty, doc: 'pooled buffers' }),
  enableShutdownGracefully: flag(false, { ...notConfigurable, doc: 'sends GO_AWAY to clients before shutdown' }),
  shutdownWaitTimeSeconds: int(30, { min: 0, unit: 's', doc: 'drain timeout of a graceful shutdown' }),
  useEpollNativeSelector: flag(false, { ...noNetty, doc: 'native epoll' }),
};

/** @source NettyClientConfig */
export const remotingClientKeys = {
  clientWorkerThreads: int(4, { ...noThreads, doc: 'threads of the Netty pipeline' }),
  clientCallbackExecutorThreads: int((machine) => machine.cores ?? 1, {
    ...noThreads,
    defaultText: 'cores',
    doc: 'threads of callbacks',
  }),
  clientOnewaySemaphoreValue: int(65535, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'maximum in-flight one-way requests',
  }),
  clientAsyncSemaphoreValue: int(65535, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'maximum in-flight requests',
  }),
  connectTimeoutMillis: int(3000, { ...notConfigurable, min: 1, unit: 'ms', doc: 'connect timeout' }),
  channelNotActiveInterval: long(60000, { ...noNetty, unit: 'ms', doc: 'interval between scans for idle connections' }),
  scanAvailableNameSrv: flag(true, {
    ...notNeeded,
    doc: 'looks for name servers that can be reached; RocketMQ prints this key as isScanAvailableNameSrv',
  }),
  clientChannelMaxIdleTimeSeconds: int(120, {
    ...notConfigurable,
    min: 0,
    unit: 's',
    doc: 'idle timeout of outbound connections',
  }),
  clientSocketSndBufSize: int(0, {
    ...noNetty,
    min: 0,
    unit: 'B',
    doc: 'send buffer of a socket; 0: OS default',
  }),
  clientSocketRcvBufSize: int(0, {
    ...noNetty,
    min: 0,
    unit: 'B',
    doc: 'receive buffer of a socket; 0: OS default',
  }),
  clientPooledByteBufAllocatorEnable: flag(false, { ...noNetty, doc: 'pooled buffers' }),
  clientCloseSocketIfTimeout: flag(true, { ...notNeeded, doc: 'closes the connection on which a request timed out' }),
  useTLS: flag(false, { securitySensitive: true, defaultText: '`tls.enable`', doc: 'TLS towards peers' }),
  socksProxyConfig: onlyDefault(
    text('{}', { doc: 'SOCKS5 proxies: JSON from CIDR to addr, username, password', secret: true }),
    'connections would bypass the proxy; route them in the network, and remove the key',
  ),
  writeBufferHighWaterMark: int(0, {
    ...notNeeded,
    min: 0,
    unit: 'B',
    doc: 'unsent bytes that make a connection unwritable; 0: the default',
  }),
  writeBufferLowWaterMark: int(0, {
    ...notNeeded,
    min: 0,
    unit: 'B',
    doc: 'buffered bytes below which a connection is writable again; 0: the default',
  }),
  disableCallbackExecutor: flag(false, { ...noThreads, doc: 'runs callbacks on the I/O thread' }),
  disableNettyWorkerGroup: flag(false, { ...noNetty, doc: 'disables the separate worker group' }),
  maxReconnectIntervalTimeSeconds: long(60, { ...notNeeded, min: 0, unit: 's', doc: 'maximum reconnect backoff' }),
  enableReconnectForGoAway: flag(true, { ...notNeeded, doc: 'reconnects after a GO_AWAY response' }),
};
