// Cost of registrations and route queries at a real name server, for docs/evaluation/capacity.md. Needs a build and
// Linux.
//   node tools/bench/capacity/name-server.mjs [--groups 334] [--topics 1000]
// Every group has three brokers and all topics.
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { optionsOf } from '../../support/options.mjs';
import { startServer, stopServers } from './server.mjs';
import { cpuDuring, report, residentMbOf } from './usage.mjs';

const require = createRequire(import.meta.url);
const { freePorts } = require('../../../packages/batonmq/dist/index.js');
const { nodeHost, silentLog } = require('../../../packages/host/dist/index.js');
const { RemotingClient, RequestCode } = require('../../../packages/remoting/dist/index.js');

const options = optionsOf(import.meta.url, {
  groups: { type: 'string', default: '334' },
  topics: { type: 'string', default: '1000' },
});
const AT_ONCE = 30;
const groups = Number(options.groups);
const topics = Array.from({ length: Number(options.topics) }, (_, at) => `topic-with-a-name-of-usual-length-${at}`);
const topicConfigTable = Object.fromEntries(
  topics.map((topicName) => [topicName, { topicName, readQueueNums: 8, writeQueueNums: 8, perm: 6 }]),
);

const directory = mkdtempSync(join(tmpdir(), 'batonmq-capacity-'));
const [port] = await freePorts(1);
const server = await startServer('mqnamesrv', directory, { listenPort: port });
const client = new RemotingClient(nodeHost(silentLog));

async function invoke(code, header, body) {
  const response = await client.invoke(`127.0.0.1:${port}`, { code, header, ...(body && { body }) }, 60_000);
  if (response.code !== 0) throw new Error(`request ${code}: code ${response.code}: ${response.remark}`);
  return response.body;
}

/** A full registration, as after a start or a failover. */
function register(group, replica, brokerId, stateVersion) {
  const brokerAddr = `10.${100 + replica}.${100 + (group >> 7)}.${100 + (group & 127)}:10911`;
  const header = { clusterName: 'DefaultCluster', brokerName: `broker-${group}`, brokerAddr, brokerId: `${brokerId}` };
  const dataVersion = { counter: 1, stateVersion, timestamp: stateVersion };
  const body = Buffer.from(JSON.stringify({ topicConfigSerializeWrapper: { dataVersion, topicConfigTable } }));
  return invoke(
    RequestCode.REGISTER_BROKER,
    { ...header, haServerAddr: brokerAddr, heartbeatTimeoutMillis: '3600000' },
    body,
  );
}

/** @returns the server's CPU ms per call */
async function costOf(count, call) {
  const { cpuMs } = await cpuDuring([server.pid], async () => {
    for (let first = 0; first < count; first += AT_ONCE) {
      await Promise.all(Array.from({ length: Math.min(AT_ONCE, count - first) }, (_, at) => call(first + at)));
    }
  });
  return cpuMs[0] / count;
}

try {
  const route = (at) => invoke(RequestCode.GET_ROUTEINFO_BY_TOPIC, { topic: topics[at % topics.length] });
  const emptyMb = residentMbOf(server.pid);
  const registrationMs = await costOf(3 * groups, (at) => register(Math.floor(at / 3), at % 3, at % 3, 1));
  const registeredMb = residentMbOf(server.pid);
  const firstRouteMs = await costOf(topics.length, route);
  const cachedRouteMs = await costOf(1500, route);
  const cachedMb = residentMbOf(server.pid);
  await register(0, 1, 0, 2);
  const routeAfterFailoverMs = await costOf(topics.length, route);
  report('name server', {
    ...options,
    registrationMs,
    routeBytes: (await route(0)).length,
    firstRouteMs,
    cachedRouteMs,
    routeAfterFailoverMs,
    emptyMb,
    registeredMb,
    cachedMb,
  });
} finally {
  await client.stop();
  await stopServers([server]);
  rmSync(directory, { recursive: true, force: true });
}
