// The systems that are compared. A side has an `id`, a `name`, a `role` (ours, reference, peer or ceiling), and
// the class of its `Servers`. For a Cluster, `command(kind, directory, file, proxyFile)` returns the command line of a
// name server, broker or proxy; with `proxyFile`, the broker has a proxy in its process. `relay` makes a master
// advertise another HA address. `secured` has, by kind, the `properties` for TLS and access control that the sides do
// not have in common, and the `flags` of the runtime.
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { freePorts } from '../../../../e2e/dist/free-ports.js';
import { javaClassPath } from '../../../../e2e/dist/java-programs.js';
import { builtOf } from '../../../build/old-build.mjs';
import { ROOT } from '../../documents.mjs';
import { updateConfig } from './admin.mjs';
import { Ceiling } from './ceiling.mjs';
import { Cluster } from './cluster.mjs';
import { goProgram } from './go-programs.mjs';
import { PeerCluster, startKafka, startNats } from './peers.mjs';
import { HOST } from './processes.mjs';
import { JAVA_PROXY_ACCESS, TLS_ONLY } from './properties.mjs';

const RELAY_HOST = '127.0.0.2';
/** The collector settings of RocketMQ's runbroker.sh. Its heap is 8 GB, and touched at the start. */
export const BROKER_JVM = [
  '-Xms1g',
  '-Xmx2g',
  '-XX:+UseG1GC',
  '-XX:G1HeapRegionSize=16m',
  '-XX:G1ReservePercent=25',
  '-XX:InitiatingHeapOccupancyPercent=30',
  '-XX:SoftRefLRUPolicyMSPerMB=0',
  '-XX:MaxDirectMemorySize=15g',
];
const OPENS = ['java.nio', 'jdk.internal.ref', 'sun.nio.ch'].map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`);

const javaVersion = () => `Java ${/"(.*)"/.exec(spawnSync('java', ['-version'], { encoding: 'utf8' }).stderr)[1]}`;

const batonmq = (root) => ({
  id: 'batonmq',
  name: 'BatonMQ',
  role: 'ours',
  Servers: Cluster,
  version: `on Node.js ${process.versions.node}`,
  properties: { namesrv: { hungMasterTimeoutMills: 0 }, broker: {} },
  secured: { properties: { namesrv: { 'tls.enable': true }, broker: TLS_ONLY, proxy: TLS_ONLY }, flags: [] },
  proxyProperties: (proxyConfigPath) => ({ enableProxy: true, proxyConfigPath }),
  relay: {
    properties: { brokerIP2: RELAY_HOST, haBindAddress: HOST },
    advertise: ({ haPort }) => `${RELAY_HOST}:${haPort}`,
  },
  command: (kind, _directory, file) => [process.execPath, join(root, `packages/mq${kind}/dist/cli.js`), '-c', file],
});

/** RocketMQ's HA port is open on all interfaces. A change of its key affects only what the broker advertises. */
async function advertiseOtherPort({ address }) {
  const haListenPort = await freePorts();
  await updateConfig(address, { haListenPort });
  return `${HOST}:${haListenPort}`;
}

async function rocketmq() {
  const classPath = await javaClassPath('proxy-5.5.1');
  const main = (kind, file, proxyFile) => {
    if (kind === 'namesrv') return ['org.apache.rocketmq.namesrv.NamesrvStartup', '-c', file];
    if (kind === 'proxy') return ['org.apache.rocketmq.proxy.ProxyStartup', '-pm', 'cluster', '-pc', file];
    if (proxyFile === undefined) return ['org.apache.rocketmq.broker.BrokerStartup', '-c', file];
    return ['org.apache.rocketmq.proxy.ProxyStartup', '-pm', 'local', '-pc', proxyFile, '-bc', file];
  };
  const broker = {
    // Under saturation, RocketMQ would reject requests that have been queued for 200 ms.
    brokerFastFailureEnable: false,
    osPageCacheBusyTimeOutMills: 60_000,
    // A request that times out during a suspension would close the connection to the controller, and cause a failover.
    clientCloseSocketIfTimeout: false,
    deleteCommitLogFilesInterval: 0,
    // BatonMQ's default. RocketMQ's is 32 KiB.
    haTransferBatchSize: 1 << 20,
  };
  return {
    id: 'rocketmq',
    name: 'RocketMQ',
    role: 'reference',
    Servers: Cluster,
    isJvm: true,
    version: `5.5.1 on ${javaVersion()}`,
    relay: { properties: {}, advertise: advertiseOtherPort },
    properties: { namesrv: {}, broker },
    // Its default. A slave can take a minute to join a new master, and sends would have to wait for that.
    failoverProperties: { broker: { minInSyncReplicas: 1 } },
    secured: {
      properties: { proxy: JAVA_PROXY_ACCESS },
      flags: Object.entries(TLS_ONLY).map(([key, value]) => `-D${key}=${value}`),
    },
    proxyProperties: () => ({}),
    command: (kind, directory, file, proxyFile) => [
      'java',
      ...(kind === 'namesrv' ? ['-Xmx512m'] : BROKER_JVM),
      ...OPENS,
      `-Duser.home=${directory}`,
      '-cp',
      classPath,
      ...main(kind, file, proxyFile),
    ],
  };
}

async function kafka() {
  const classPath = await javaClassPath('kafka-4.4.0');
  return {
    id: 'kafka',
    name: 'Kafka',
    role: 'peer',
    Servers: PeerCluster,
    isJvm: true,
    version: `4.4.0 on ${javaVersion()}`,
    client: goProgram('load'),
    lingersMs: [0, 1, 5],
    start: (cluster, addresses) => startKafka(classPath, cluster, addresses),
  };
}

function nats() {
  const server = goProgram('nats-server');
  return {
    id: 'nats',
    name: 'NATS JetStream',
    role: 'peer',
    Servers: PeerCluster,
    version: /\d\S+/.exec(execFileSync(server, ['--version'], { encoding: 'utf8' }))[0],
    client: goProgram('load'),
    start: (cluster, addresses) => startNats(server, cluster, addresses),
  };
}

/** The id of the side that runs another commit. */
export const COMMIT = 'commit';

/**
 * @param against a list, separated by commas, of `all`, `java`, `kafka`, `nats` and at most one commit; or undefined
 * @returns the sides in the order of their turns
 */
export async function sidesOf(against, say) {
  const commit = (name) => ({ ...batonmq(builtOf(name, say).directory), id: COMMIT, name, role: 'reference' });
  const systems = { java: rocketmq, kafka, nats };
  const names = against?.split(',').flatMap((name) => (name === 'all' ? Object.keys(systems) : name)) ?? [];
  const others = [];
  for (const name of names) others.push(await (systems[name] ?? commit)(name));
  return [...others, batonmq(ROOT), { id: 'bare', name: 'bare Node.js', role: 'ceiling', Servers: Ceiling }];
}
