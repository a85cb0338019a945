import { createRequire } from 'node:module';
import { join } from 'node:path';
import { watchStalls } from '../event-loop-stalls.mjs';

const require = createRequire(import.meta.url);
const { Requests } = require('../../../packages/protocol/dist/index.js');
const { RemotingClient, RequestCode } = require('../../../packages/remoting/dist/index.js');
const { freePorts, nodeHost, silentLog } = require('../../../packages/host/dist/index.js');

export const title = 'a scrape by Prometheus, by how many topics have been sent to and read from';
export const variants = { '100 topics': 100, '10,000 topics': 10_000 };
/** `holdMs`: the broker's longest event-loop stall, in CPU time; not measured for RocketMQ. */
export const measurements = { scrapeMs: 'less', holdMs: 'less' };

const AT_ONCE = 500;
const SCRAPES = 10;
const TIMEOUT_MS = 60_000;

export async function open(side, count) {
  const longestHold = watchStalls(join(side.directory, 'holds'));
  const host = nodeHost(silentLog);
  const [port] = await freePorts(1);
  const cluster = await side.cluster({
    brokers: 1,
    nameServers: 1,
    brokerProperties: { metricsExporterType: 'PROM', metricsPromExporterPort: String(port) },
  });
  const client = new RemotingClient(host);
  const { masterAddress } = await cluster.groupState();
  const invoke = async (code, header, body) => {
    const response = await client.invoke(masterAddress, { code, header, body }, TIMEOUT_MS);
    if (response.code !== 0) throw new Error(`request ${code}: code ${response.code}: ${response.remark}`);
  };
  const names = Array.from({ length: count }, (_, index) => `topic-with-a-name-of-usual-length-${index}`);
  await invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, Buffer.from('{"groupName":"readers"}'));
  for (let at = 0; at < count; at += AT_ONCE) {
    const some = names.slice(at, at + AT_ONCE);
    const topicConfigList = some.map((topicName) => ({ topicName, readQueueNums: 4, writeQueueNums: 4, perm: 6 }));
    await invoke(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, {}, Buffer.from(JSON.stringify({ topicConfigList })));
    await Promise.all(some.map((topic) => sendAndRead(invoke, topic)));
  }
  return {
    async round() {
      let scrapeMs = NaN;
      const scrape = async () => {
        const began = performance.now();
        for (let left = SCRAPES; left > 0; left -= 1) {
          await (await fetch(`http://127.0.0.1:${port}/metrics`)).arrayBuffer();
        }
        scrapeMs = (performance.now() - began) / SCRAPES;
      };
      const isOurs = cluster.admin !== undefined;
      const holdMs = isOurs ? await longestHold(cluster.nodes, scrape) : await scrape();
      return { scrapeMs, holdMs: holdMs ?? NaN };
    },
    close: () => client.stop(),
  };
}

async function sendAndRead(invoke, topic) {
  const header = Requests.SendMessageV2.header.encode({
    producerGroup: 'bench',
    topic,
    defaultTopic: 'TBW102',
    defaultTopicQueueNums: 4,
    queueId: 0,
    sysFlag: 0,
    bornTimestamp: Date.now(),
    flag: 0,
    properties: '',
    reconsumeTimes: 0,
    unitMode: false,
    batch: false,
  });
  await invoke(RequestCode.SEND_MESSAGE_V2, header, Buffer.from('x'));
  const place = { consumerGroup: 'readers', topic, queueId: '0' };
  await invoke(RequestCode.UPDATE_CONSUMER_OFFSET, { ...place, commitOffset: '1' });
}
