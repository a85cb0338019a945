import { createRequire } from 'node:module';
import { join } from 'node:path';
import { watchStalls } from '../event-loop-stalls.mjs';

const require = createRequire(import.meta.url);
const { RemotingClient, RequestCode } = require('../../../packages/remoting/dist/index.js');
const { nodeHost, silentLog } = require('../../../packages/host/dist/index.js');

export const title = 'cost of a metadata change by number of topics, with ten offsets each';
export const variants = { '10 topics': 10, '1,000 topics': 1000, '100,000 topics': 100_000 };
/**
 * Total CPU ms of all brokers and name servers for: creating a topic; a heartbeat with a new group; one second with an
 * offset commit and its replication; ten idle seconds with registrations; a master switch. `holdMs` is the longest
 * event-loop stall, in CPU time. The last two are not measured for RocketMQ.
 */
export const measurements = {
  topicMs: 'less',
  groupMs: 'less',
  offsetsMs: 'less',
  registrationMs: 'less',
  epochMs: 'less',
  holdMs: 'less',
};

const OFFSETS_PER_TOPIC = 10;
const CHANGES = 20;
const SECONDS = 5;
const REGISTRATION_MS = 10_000;
const AT_ONCE = 1000;
const TIMEOUT_MS = 60_000;

const configOf = (topicName) => ({ topicName, readQueueNums: 4, writeQueueNums: 4, perm: 6, attributes: {} });
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

export async function open(side, count) {
  const longestHold = watchStalls(join(side.directory, 'holds'));
  const brokerProperties = { registerNameServerPeriod: String(REGISTRATION_MS) };
  const cluster = await side.cluster({ brokers: 2, nameServers: 1, brokerProperties });
  const client = new RemotingClient(nodeHost(silentLog));
  let { masterAddress } = await cluster.groupState();
  const invoke = async (code, header, body) => {
    const request = { code, header, ...(body && { body: Buffer.from(JSON.stringify(body)) }) };
    const response = await client.invoke(masterAddress, request, TIMEOUT_MS);
    if (response.code !== 0) throw new Error(`request ${code}: code ${response.code}: ${response.remark}`);
  };
  const createTopics = (names) =>
    invoke(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, {}, { topicConfigList: names.map(configOf) });
  const commit = (topic, queueId, commitOffset) =>
    invoke(RequestCode.UPDATE_CONSUMER_OFFSET, {
      consumerGroup: 'readers',
      topic,
      queueId: String(queueId),
      commitOffset: String(commitOffset),
    });
  const heartbeat = (groupName) => {
    const subscriptionDataSet = [{ topic: 'TBW102', subString: '*', subVersion: 1 }];
    return invoke(RequestCode.HEART_BEAT, {}, { clientID: 'c', consumerDataSet: [{ groupName, subscriptionDataSet }] });
  };
  const switchMaster = async () => {
    const { masterBrokerId, syncStateSet, masterEpoch } = await cluster.groupState();
    const next = syncStateSet.find((id) => id !== masterBrokerId);
    await cluster.admin.electMaster('DefaultCluster', 'broker-a', next);
    for (
      let now;
      now === undefined || now.masterEpoch === masterEpoch || now.syncStateSet.length < 2;
      await pause(50)
    ) {
      now = await cluster.groupState();
      ({ masterAddress } = now);
    }
  };

  await invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName: 'readers' });
  const names = Array.from({ length: count }, (_, index) => `topic-with-a-name-of-usual-length-${index}`);
  for (let at = 0; at < count; at += AT_ONCE) {
    const some = names.slice(at, at + AT_ONCE);
    await createTopics(some);
    for (let queue = 0; queue < OFFSETS_PER_TOPIC; queue += 1) {
      await Promise.all(some.map((topic) => commit(topic, queue, 0)));
    }
  }
  // Wait until everything is replicated, persisted and registered.
  await pause(REGISTRATION_MS + 5000);

  let number = 0;
  const costOf = async (times, change) => {
    const before = side.cpuMs();
    for (let left = times; left > 0; left -= 1) {
      number += 1;
      await change(number);
    }
    return (side.cpuMs() - before) / times;
  };
  return {
    async round() {
      const costs = {
        topicMs: await costOf(CHANGES, (one) => createTopics([`new-${one}`])),
        groupMs: await costOf(CHANGES, (one) => heartbeat(`new-${one}`)),
        offsetsMs: await costOf(SECONDS, async (one) => {
          await commit(names[0], 0, one);
          await pause(1000);
        }),
        registrationMs: await costOf(1, () => pause(REGISTRATION_MS)),
        epochMs: cluster.admin === undefined ? NaN : await costOf(1, switchMaster),
      };
      if (cluster.admin === undefined) return { ...costs, holdMs: NaN };
      const holdMs = await longestHold(cluster.nodes, async () => {
        number += 1;
        await createTopics([`new-${number}`]);
        await heartbeat(`new-${number}`);
        await commit(names[0], 0, number);
        await switchMaster();
        // Include replication and registration.
        await pause(REGISTRATION_MS);
      });
      return { ...costs, holdMs };
    },
    close: () => client.stop(),
  };
}
