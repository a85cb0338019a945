// The servers that are compared. `command(kind, directory, file, proxyFile)` returns the command line of a name server or
// a broker with that configuration file; with `proxyFile`, the broker has a proxy in its process.
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { javaClassPath } from '../../../e2e/dist/java-programs.js';
import { builtOf } from '../../old-build.mjs';
import { ROOT } from '../documents.mjs';

/** The collector settings of RocketMQ's runbroker.sh. Its heap is 8 GB, and touched at the start. */
const BROKER_JVM = [
  ...['-Xms1g', '-Xmx2g', '-XX:+UseG1GC', '-XX:G1HeapRegionSize=16m', '-XX:G1ReservePercent=25'],
  ...['-XX:InitiatingHeapOccupancyPercent=30', '-XX:SoftRefLRUPolicyMSPerMB=0', '-XX:MaxDirectMemorySize=15g'],
];
const OPENS = ['java.nio', 'jdk.internal.ref', 'sun.nio.ch'].map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`);

function batonmq(node, root, prefix = 'BatonMQ') {
  const version = execFileSync(node, ['-p', 'process.versions.node'], { encoding: 'utf8' }).trim();
  return {
    name: `${prefix}, Node.js ${version.split('.')[0]}`,
    runtime: `Node.js ${version}`,
    node,
    properties: { namesrv: { hungMasterTimeoutMills: 0 }, broker: {} },
    proxyProperties: (proxyConfigPath) => ({ enableProxy: true, proxyConfigPath }),
    command: (kind, _directory, file) => [node, join(root, `packages/mq${kind}/dist/cli.js`), '-c', file],
  };
}

async function rocketmq() {
  const classPath = await javaClassPath('proxy-5.5.0');
  const main = (kind, file, proxyFile) => {
    if (kind === 'namesrv') return ['org.apache.rocketmq.namesrv.NamesrvStartup', '-c', file];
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
    name: 'RocketMQ 5.5.0',
    runtime: `Java ${/"(.*)"/.exec(spawnSync('java', ['-version'], { encoding: 'utf8' }).stderr)[1]}`,
    properties: { namesrv: {}, broker },
    proxyProperties: () => ({}),
    command: (kind, directory, file, proxyFile) => [
      ...['java', ...(kind === 'broker' ? BROKER_JVM : ['-Xmx512m']), ...OPENS, `-Duser.home=${directory}`],
      ...['-cp', classPath, ...main(kind, file, proxyFile)],
    ],
  };
}

/**
 * @param against `java`, a commit or undefined @param nodes further Node.js executables
 * @returns the reference, if there is one; this build on each Node.js; then the ceiling on each
 */
export async function sidesOf(against, nodes, say) {
  const ours = [process.execPath, ...nodes].map((node) => ({ ...batonmq(node, ROOT), role: 'ours' }));
  if (new Set(ours.map(({ name }) => name)).size < ours.length)
    throw new Error('expected a different major version of Node.js for each --node');
  const ceilings = ours.map((side) => ({ ...side, name: side.name.replace('BatonMQ,', 'bare'), role: 'ceiling' }));
  if (against === undefined) return [...ours, ...ceilings];
  const reference =
    against === 'java' ? await rocketmq() : batonmq(process.execPath, builtOf(against, say).directory, against);
  return [{ ...reference, role: 'reference' }, ...ours, ...ceilings];
}
