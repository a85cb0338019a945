// Measures how many other connections affect one client, by comparing a loaded group with an unloaded one.
import { once } from 'node:events';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { createConnection } from 'node:net';
import { createRequire } from 'node:module';
import { sendLoad } from '../send-load.mjs';

const require = createRequire(import.meta.url);
const { Requests } = require('../../../packages/protocol/dist/index.js');
const { RequestCode, encodeFrame } = require('../../../packages/remoting/dist/index.js');

export const title =
  'sends of 1 KB beside 10,000 connections: 1,000 wait for messages, 100 ask for 8 MB again and again and never read';
export const variants = { 'four at a time': 1 };
export const measurements = {
  aloneP99Ms: 'less',
  crowdedP99Ms: 'less',
  aloneMb: 'less',
  crowdedMb: 'less',
  closed: 'less',
};

const CONNECTIONS = 10_000;
const POLLS = 1000;
const READERS = 100;
const PULLS_OF_A_READER = 200;
const MESSAGES = 2000;

export async function open(side, window) {
  const groups = [await side.cluster({ brokers: 1 }), await side.cluster({ brokers: 1 })];
  const loads = [];
  for (const cluster of groups) {
    await cluster.createTopic('Others', 4);
    await cluster.createTopic('Fat', 1);
    const { masterAddress } = await cluster.groupState();
    const load = await sendLoad(masterAddress, { topic: 'Others', bytes: 1024, window });
    await load.run(MESSAGES * 4);
    loads.push(load);
  }
  const crowd = await gather((await groups[1].groupState()).masterAddress);
  return {
    async round() {
      const alone = await loads[0].run(MESSAGES);
      const crowded = await loads[1].run(MESSAGES);
      const [aloneMb, crowdedMb] = groups.map(({ nodes }) =>
        Math.max(...nodes.filter(({ running }) => running).map(({ pid }) => residentMb(pid))),
      );
      // Closed background connections generate no load, so report them.
      const closed = crowd.filter(({ destroyed }) => destroyed).length;
      return { aloneP99Ms: alone.p99Ms, crowdedP99Ms: crowded.p99Ms, aloneMb, crowdedMb, closed };
    },
    close() {
      for (const load of loads) load.close();
      for (const socket of crowd) socket.destroy();
    },
  };
}

/** Of a process and its children. */
function residentMb(pid) {
  if (!existsSync('/proc/self/status')) return NaN;
  const own = Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024;
  const children = readdirSync(`/proc/${pid}/task`).flatMap((task) =>
    readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8').trim().split(' ').filter(Boolean),
  );
  return own + children.reduce((sum, child) => sum + residentMb(child), 0);
}

async function gather(address) {
  const [host, port] = address.split(':');
  const fat = await sendLoad(address, { topic: 'Fat', bytes: 256 * 1024, connections: 1, window: 4 });
  await fat.run(64);
  fat.close();
  const crowd = [];
  while (crowd.length < CONNECTIONS) {
    const some = Array.from({ length: 200 }, () => createConnection({ host, port: Number(port) }));
    await Promise.all(some.map((socket) => once(socket, 'connect')));
    for (const socket of some) socket.on('error', () => {});
    crowd.push(...some);
  }
  for (const [at, socket] of crowd.entries()) {
    if (at < READERS) {
      socket.pause();
      socket.write(Buffer.concat(Array.from({ length: PULLS_OF_A_READER }, () => pull('Fat', 0, 0))));
    } else if (at < READERS + POLLS) {
      socket.resume();
      socket.write(pull('Fat', 64, 3600_000));
    } else {
      socket.resume();
    }
  }
  await new Promise((resolve) => setTimeout(resolve, 3000));
  return crowd;
}

function pull(topic, queueOffset, suspendTimeoutMillis) {
  const header = Requests.PullMessage.header.encode({
    consumerGroup: 'crowd',
    topic,
    queueId: 0,
    queueOffset,
    maxMsgNums: 32,
    commitOffset: 0,
    subVersion: 0,
    sysFlag: suspendTimeoutMillis > 0 ? 6 : 4,
    suspendTimeoutMillis,
    subscription: '*',
    expressionType: 'TAG',
  });
  const parts = [];
  encodeFrame({ code: RequestCode.PULL_MESSAGE, opaque: 1, flag: 0, header }, (part) => parts.push(part));
  return Buffer.concat(parts);
}
