// Measures how long each request's largest body blocks the server's event loop:
//   node tools/bench/largest-requests.mjs [code...]
// Uses real processes; needs a build. Exits with 1 if a tick takes more than 50 ms of CPU time.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { deflateSync } from 'node:zlib';

const require = createRequire(import.meta.url);
const { RemotingClient, RequestCode } = require('../../packages/remoting/dist/index.js');
const { nodeHost, silentLog } = require('../../packages/host/dist/index.js');
const { encodeBatch } = require('../../packages/message/dist/index.js');
const { LocalCluster } = require('../../packages/batonmq/dist/index.js');

const MAX_TICK_MS = 50;
/** The best round counts, to exclude GC pauses and cold code. */
const ROUNDS = 3;
const SETTLED_MS = 600;
const TIMEOUT_MS = 600_000;
/** Below the 16 MiB of a frame, and the 250,000 members of a large list. */
const MOST_BYTES = 16_000_000;
const MOST_ITEMS = 200_000;

/** `open`, as many items as fit, `close`. */
function filled(open, item, close, most = MOST_ITEMS) {
  const items = [];
  for (let at = 0, bytes = 0; at < most && bytes < MOST_BYTES; at += 1) {
    items.push(item(at));
    bytes += items[at].length + 1;
  }
  return Buffer.from(`${open}${items.join(',')}${close}`);
}

const named = (round, at) => `${round}-${at}`;
const topic = (round) => (at) => `{"topicName":"t${named(round, at)}","readQueueNums":4,"writeQueueNums":4,"perm":6}`;
const subscription = (at) => `{"topic":"t${at}","subString":"*","subVersion":1,"tagsSet":[],"codeSet":[]}`;
const consumer = (round) => (at) => `{"groupName":"g${named(round, at)}","subscriptionDataSet":[${subscription(at)}]}`;
const queue = (at) => `{"topic":"Others","brokerName":"broker-a","queueId":${at}}`;
const ack = (at) => `{"c":"g","t":"Others","r":"0","so":${at},"q":0,"rq":0,"pt":1,"it":1,"b":"AQ=="}`;
const mappingItem = (at) => `"${at}":[{"gen":0,"queueId":${at},"bname":"broker-a","logicOffset":0,"endOffset":-1}]`;
const properties = Buffer.from(Array.from({ length: MOST_ITEMS }, (_, at) => `key${at}=value\n`).join(''));
const messages = (count) =>
  encodeBatch(Array.from({ length: count }, () => ({ body: Buffer.from('x'), properties: '' })));

/** RocketMQ's compressed registration body: length-prefixed sections. */
function compressedRegistration(round) {
  const piece = (text) => {
    const bytes = Buffer.from(text);
    const length = Buffer.alloc(4);
    length.writeInt32BE(bytes.length);
    return Buffer.concat([length, bytes]);
  };
  const count = Buffer.alloc(4);
  count.writeInt32BE(MOST_ITEMS);
  const topics = Array.from({ length: MOST_ITEMS }, (_, at) => piece(`t${named(round, at)} 1 1 6 SINGLE_TAG`));
  return deflateSync(Buffer.concat([piece('{"counter":1,"timestamp":1}'), count, ...topics, piece('[]')]));
}

const locks = filled('{"consumerGroup":"g","clientId":"c","mqSet":[', queue, ']}');
const fewLocks = filled('{"consumerGroup":"g","clientId":"c","mqSet":[', queue, ']}', 10_000);
const ids = (setEpoch) => filled(`{"syncStateSetEpoch":${setEpoch},"syncStateSet":[`, String, ']}');
const fewIds = (setEpoch) => filled(`{"syncStateSetEpoch":${setEpoch},"syncStateSet":[`, String, ']}', 10_000);
const sent = {
  a: 'p',
  b: 'Others',
  c: 'TBW102',
  d: '4',
  e: '0',
  f: '0',
  g: '1',
  h: '0',
  i: '',
  j: '0',
  k: 'false',
  m: 'true',
};
const group = { clusterName: 'DefaultCluster', brokerName: 'broker-a' };
const registered = (brokerName, compressed) => ({
  clusterName: 'Other',
  brokerName,
  brokerId: '0',
  brokerAddr: '127.0.0.1:1',
  haServerAddr: '127.0.0.1:2',
  bodyCrc32: '0',
  compressed: String(compressed),
});
const role = { masterAddress: 'x:1', masterEpoch: '0', syncStateSetEpoch: '0', masterBrokerId: '1' };
const staticTopic = { topic: 'Static', readQueueNums: '4', writeQueueNums: '4', perm: '6' };
const mapping = '{"topic":"Static","bname":"broker-a","totalQueues":4,"epoch":1,"hostedQueues":{';
const C = RequestCode;

/**
 * Target, description, header and body of each case, at the largest accepted size and at the frame limit. Each round
 * uses new names.
 */
/** @type {[to: string, what: string, code: number, header: {}, bodyOf: (round: number) => Buffer][]} */
const requests = [
  [
    'broker',
    '1,000 groups',
    C.HEART_BEAT,
    {},
    (n) => filled('{"clientID":"c","consumerDataSet":[', consumer(n), ']}', 1000),
  ],
  [
    'broker',
    '10,000 subscriptions',
    C.HEART_BEAT,
    {},
    () =>
      filled(
        '{"clientID":"d","consumerDataSet":[{"groupName":"many","subscriptionDataSet":[',
        subscription,
        ']}]}',
        10_000,
      ),
  ],
  [
    'broker',
    'subscriptions',
    C.HEART_BEAT,
    {},
    () =>
      filled('{"clientID":"d","consumerDataSet":[{"groupName":"many","subscriptionDataSet":[', subscription, ']}]}'),
  ],
  ['broker', 'a list without an end', C.HEART_BEAT, {}, () => Buffer.from(`[${'1,'.repeat(MOST_BYTES / 2)}`)],
  ['broker', 'lists in lists', C.HEART_BEAT, {}, () => Buffer.from(`[${`[${'1,'.repeat(9000)}1],`.repeat(800)}1]`)],
  ['broker', 'an unfinished text', C.HEART_BEAT, {}, () => Buffer.from(`{a:'${'x'.repeat(MOST_BYTES)}`)],
  ['broker', '10,000 queues', C.LOCK_BATCH_MQ, {}, () => fewLocks],
  ['broker', '10,000 queues', C.UNLOCK_BATCH_MQ, {}, () => fewLocks],
  ['broker', 'queues', C.LOCK_BATCH_MQ, {}, () => locks],
  ['broker', '7,000 messages', C.SEND_BATCH_MESSAGE, sent, () => messages(7000)],
  ['broker', '180,000 messages', C.SEND_BATCH_MESSAGE, sent, () => messages(180_000)],
  ['broker', '1,000 acks', C.BATCH_ACK_MESSAGE, {}, () => filled('{"brokerName":"broker-a","acks":[', ack, ']}', 1000)],
  ['broker', 'acks', C.BATCH_ACK_MESSAGE, {}, () => filled('{"brokerName":"broker-a","acks":[', ack, ']}')],
  ['broker', 'a configuration', C.UPDATE_BROKER_CONFIG, {}, () => properties],
  [
    'broker',
    '2,000 queues',
    C.UPDATE_AND_CREATE_STATIC_TOPIC,
    staticTopic,
    () => filled(mapping, mappingItem, '}}', 2000),
  ],
  ['broker', '10,000 ids', C.NOTIFY_BROKER_ROLE_CHANGED, role, () => fewIds(0)],
  [
    'broker',
    '2,000 groups',
    C.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
    {},
    (n) => filled('{"groupConfigList":[', (at) => `{"groupName":"l${named(n, at)}"}`, ']}', 2000),
  ],
  [
    'broker',
    'groups',
    C.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
    {},
    (n) => filled('{"groupConfigList":[', (at) => `{"groupName":"m${named(n, at)}"}`, ']}'),
  ],
  [
    'broker',
    '2,000 topics',
    C.UPDATE_AND_CREATE_TOPIC_LIST,
    {},
    (n) => filled('{"topicConfigList":[', topic(n), ']}', 2000),
  ],
  ['broker', 'topics', C.UPDATE_AND_CREATE_TOPIC_LIST, {}, (n) => filled('{"topicConfigList":[', topic(n + 9), ']}')],
  [
    'name server',
    '200,000 topics',
    C.REGISTER_BROKER,
    registered('plain', false),
    (n) =>
      filled(
        '{"topicConfigSerializeWrapper":{"topicConfigTable":{',
        (at) => `"t${named(n, at)}":{"readQueueNums":4,"writeQueueNums":4,"perm":6}`,
        '}}}',
      ),
  ],
  [
    'name server',
    '200,000 topics, compressed',
    C.REGISTER_BROKER,
    registered('compressed', true),
    compressedRegistration,
  ],
  [
    'name server',
    '10,000 queues',
    C.REGISTER_TOPIC_IN_NAMESRV,
    { topic: 'Registered' },
    (n) =>
      filled(
        '{"queueDatas":[',
        (at) => `{"brokerName":"b${named(n, at)}","readQueueNums":1,"writeQueueNums":1,"perm":6}`,
        ']}',
        10_000,
      ),
  ],
  ['name server', 'a configuration', C.UPDATE_NAMESRV_CONFIG, {}, () => properties],
  [
    'controller',
    '10,000 ids',
    C.CONTROLLER_ALTER_SYNC_STATE_SET,
    { ...group, masterBrokerId: '1', masterEpoch: '1' },
    () => fewIds(1),
  ],
  [
    'controller',
    'ids',
    C.CONTROLLER_ALTER_SYNC_STATE_SET,
    { ...group, masterBrokerId: '1', masterEpoch: '1' },
    () => ids(1),
  ],
  [
    'controller',
    '10,000 names',
    C.CONTROLLER_GET_SYNC_STATE_DATA,
    {},
    () => filled('[', (at) => `"b${at}"`, ']', 10_000),
  ],
  ['controller', 'a configuration', C.UPDATE_CONTROLLER_CONFIG, {}, () => properties],
];

const only = process.argv.slice(2).map(Number);
const directory = mkdtempSync(join(tmpdir(), 'batonmq-largest-'));
const file = join(directory, 'turns');
writeFileSync(file, '');
process.env.TICKS_FILE = file;
process.env.NODE_OPTIONS = `--require=${fileURLToPath(new URL('tick-times.cjs', import.meta.url))}`;
const cluster = new LocalCluster({ directory: join(directory, 'cluster'), nameServers: 1, brokers: 1 });
const client = new RemotingClient(nodeHost(silentLog));
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
let isTooLong = false;
try {
  await cluster.start();
  await cluster.createTopic('Others', 4);
  const addresses = {
    broker: (await cluster.groupState()).masterAddress,
    'name server': cluster.namesrvAddress,
    controller: cluster.controllerAddress,
  };
  for (const [to, what, code, header, bodyOf] of requests) {
    if (only.length > 0 && !only.includes(code)) continue;
    const longest = [];
    let response;
    let bytes;
    for (let round = 1; round <= ROUNDS; round += 1) {
      const body = bodyOf(round);
      bytes = body.length;
      await pause(SETTLED_MS);
      writeFileSync(file, '');
      response = await client
        .invoke(addresses[to], { code, header, body }, TIMEOUT_MS)
        .catch(({ message }) => ({ code: message }));
      // Include deferred work, such as persisting tables.
      await pause(SETTLED_MS);
      const turns = readFileSync(file, 'utf8').trimEnd().split('\n');
      longest.push(Math.max(...turns.map((line) => Number(line.split(' ')[1] ?? 0))));
    }
    const least = Math.min(...longest);
    if (least > MAX_TICK_MS) isTooLong = true;
    const told = `code ${response.code}${response.remark ? ` (${response.remark.slice(0, 90)})` : ''}`;
    console.log(`${least.toFixed(0).padStart(6)} ms  ${to}, ${code}: ${what}, ${bytes} B: ${told}`);
  }
} finally {
  await client.stop();
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true });
}
process.exitCode = isTooLong ? 1 : 0;
