// Starts a cluster of real processes, a worker process and the gateway. Runs until Ctrl-C.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LocalCluster } from 'batonmq';
import { startGateway } from './gateway.mjs';

const shutdown = Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
const directory = process.argv[2] ?? mkdtempSync(join(tmpdir(), 'agent-sessions-'));
const cluster = new LocalCluster({
  directory,
  nameServers: 1,
  brokers: 2,
});
let worker;
let gateway;

async function createTopicsAndGroups() {
  const { topics, groups } = cluster.admin;
  const { address } = await cluster.masterNode();
  // A conversation is deleted a day after its last message.
  const parent = {
    readQueueNums: 1,
    writeQueueNums: 1,
    perm: 6,
    attributes: '+message.type=LITE,+lite.topic.expiration=1440',
  };
  for (const topicName of ['prompts', 'replies']) await topics.save(address, { topicName, ...parent });
  await groups.save(address, {
    groupName: 'workers',
    attributes: { '+lite.bind.topic': 'prompts', '+lite.sub.wildcard': 'true' },
  });
  for (const groupName of ['gateway', 'history']) {
    await groups.save(address, {
      groupName,
      attributes: { '+lite.bind.topic': 'replies', '+lite.sub.model': 'Exclusive' },
    });
  }
}

function startWorker() {
  worker = fork(new URL('worker.mjs', import.meta.url), [cluster.namesrvAddress]);
  worker.once('exit', () => setTimeout(() => worker && startWorker(), 500).unref());
}

async function killWorker() {
  const { pid } = worker;
  const exited = once(worker, 'exit');
  if (!worker.kill('SIGKILL')) return 'The worker is restarting.';
  await exited;
  return `Killed the worker, process ${pid}.`;
}

async function killMaster() {
  await cluster.until(
    'both replicas are in sync',
    120_000,
    async () => (await cluster.groupState()).syncStateSet.length === 2,
  );
  const { name, address } = await cluster.masterNode();
  await cluster.kill(name);
  await cluster.until(
    'a new master',
    120_000,
    async () => ((await cluster.groupState()).masterAddress ?? address) !== address,
  );
  await cluster.restart(name);
  return `Killed the master ${name}; it is now a slave.`;
}

try {
  await cluster.start();
  await createTopicsAndGroups();
  startWorker();
  const controls = { '/kill/worker': killWorker, '/kill/master': killMaster };
  gateway = await startGateway({
    nameServers: cluster.namesrvAddress,
    port: Number(process.env.PORT ?? 3000),
    controls,
  });
  console.log(`Open ${gateway.url}`);
  await shutdown;
} finally {
  worker?.kill();
  worker = undefined;
  await gateway?.stop();
  await cluster.stop();
}
