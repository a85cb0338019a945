// Load on real controllers from many groups of three brokers, for docs/evaluation/capacity.md. Needs a build and Linux.
//   node tools/bench/capacity/controllers.mjs [--groups 334] [--controllers 3] [--all-ack] [--etcd]
// --all-ack sets allAckInSyncStateSet=true. --etcd starts a three-member etcd and puts the controllers on it.
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { optionsOf } from '../../support/options.mjs';
import { BrokerSession } from './broker-session.mjs';
import { startServer, stopServers } from './server.mjs';
import { cpuDuring, report, residentMbOf } from './usage.mjs';

const require = createRequire(import.meta.url);
const { Admin } = require('../../../packages/admin/dist/index.js');
const { freePorts } = require('../../../packages/batonmq/dist/index.js');
const { eventually } = require('../../../e2e/dist/deadline.js');
const { EtcdCluster } = require('../../../e2e/dist/etcd-cluster.js');

const options = optionsOf(import.meta.url, {
  groups: { type: 'string', default: '334' },
  controllers: { type: 'string', default: '3' },
  'all-ack': { type: 'boolean', default: false },
  etcd: { type: 'boolean', default: false },
});
const groupCount = Number(options.groups);
const controllerCount = Number(options.controllers);
const WINDOW_MS = 15_000;

/** Requests that a controller has handled, by type. */
async function requestsAt(port) {
  const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  const counts = {};
  for (const [, type, value] of text.matchAll(/^request_total\{.*request_type="CONTROLLER_(\w+)".*\} (\d+)/gm)) {
    counts[type] = (counts[type] ?? 0) + Number(value);
  }
  return counts;
}

async function startGroup(number, keys) {
  const addressOf = (replica) => `127.${replica}.${number >> 8}.${number & 255}:1`;
  const brokers = [1, 2, 3].map((replica) => new BrokerSession(`broker-${number}`, addressOf(replica), keys));
  await eventually(30_000, 'roles', () => brokers.every(({ role }) => role?.masterId !== undefined));
  await eventually(30_000, 'a full SyncStateSet', async () => {
    const { session, role } = brokers.find(({ isMaster }) => isMaster);
    if (role.set.length === 3) return true;
    const outcome = await session.propose({ ids: [1, 2, 3], masterEpoch: role.epoch, baseSetEpoch: role.setEpoch });
    return 'ids' in outcome && outcome.ids.length === 3;
  });
  return brokers;
}

const directory = mkdtempSync(join(tmpdir(), 'batonmq-capacity-'));
const etcd = options.etcd ? await EtcdCluster.start(join(directory, 'etcd')) : undefined;
const children = [];
try {
  const ports = await freePorts(2 * controllerCount);
  const addresses = ports.slice(controllerCount).map((port) => `127.0.0.1:${port}`);
  for (const at of addresses.keys()) {
    const keys = {
      controllerDLegerPeers: addresses.map((address, number) => `n${number}-${address}`).join(';'),
      controllerDLegerSelfId: `n${at}`,
      operatorPort: ports[at],
      // All brokers share this process, so one pause of it would look like hung masters.
      hungMasterTimeoutMills: 60_000,
      ...etcd?.keys,
    };
    children.push(await startServer('mqcontroller', join(directory, `n${at}`), keys));
  }
  const keys = { controllerAddr: addresses.join(';'), allAckInSyncStateSet: options['all-ack'] };
  const groups = [];
  while (groups.length < groupCount) {
    const numbers = Array.from({ length: Math.min(25, groupCount - groups.length) }, (_, at) => groups.length + at);
    groups.push(...(await Promise.all(numbers.map((number) => startGroup(number, keys)))));
  }
  await sleep(WINDOW_MS);

  const admin = new Admin({ nameServers: '127.0.0.1:1', controllers: keys.controllerAddr });
  const leader = addresses.indexOf(await admin.controllers.leader());
  const pids = [children[leader], ...children.filter((_, at) => at !== leader), ...(etcd?.members ?? [])].map(
    ({ pid }) => pid,
  );
  const before = await requestsAt(ports[leader]);
  let after;
  const { cpuMs, seconds } = await cpuDuring(pids, () =>
    sleep(WINDOW_MS).then(async () => {
      after = await requestsAt(ports[leader]);
    }),
  );
  /** @type {[string, number][]} */
  const rates = Object.entries(after).map(([type, count]) => [type, (count - (before[type] ?? 0)) / seconds]);
  const perSecond = rates.reduce((sum, [, rate]) => sum + rate, 0);
  report('steady state; the leader, the followers, then etcd', {
    ...options,
    perSecond,
    rates: Object.fromEntries(rates.filter(([, rate]) => rate > 0)),
    corePercent: cpuMs.map((ms) => ms / seconds / 10),
    leaderUsPerRequest: (cpuMs[0] * 1000) / (perSecond * seconds),
    residentMb: pids.map(residentMbOf),
    stateBytes: (await admin.controllers.saveState()).length,
  });

  const masters = groups.map((brokers) => brokers.find(({ isMaster }) => isMaster));
  const lost = new Map(masters.map(({ role }, at) => [`broker-${at}`, role.masterId]));
  const elections = await cpuDuring(pids, async () => {
    await Promise.all(masters.map((master) => master.stop()));
    const isDone = async () =>
      [...(await admin.controllers.inventory()).groups].every(
        ([name, { masterBrokerId }]) => ![undefined, lost.get(name)].includes(masterBrokerId),
      );
    await eventually(30_000, 'new masters', isDone, 100);
  });
  report('all masters fail at once', { seconds: elections.seconds, leaderCpuMs: elections.cpuMs[0] });
} finally {
  await stopServers(children);
  await etcd?.stop();
  rmSync(directory, { recursive: true, force: true });
}
process.exit(0);
