// A store that has been in use for so long that its offsets are about to outgrow 31 or 32 bits.
import type { Broker } from '@batonmq/broker';
import { EpochFile } from '@batonmq/broker-ha/internals';
import { MessageStore } from '@batonmq/broker-store';
import { HALF_TOPIC, MAGIC_BLANK, OP_TOPIC, SCHEDULE_TOPIC, TIMER_TOPIC } from '@batonmq/message';
import { Prng } from '@batonmq/simulator';
import { CLUSTER_NAME, type SimulatedNode } from '@batonmq/testing';
import type { Environment } from './environment';
import { FILLER_TOPIC } from './retention';

const ROOT = '/store';
const BOUNDARIES = [2 ** 31, 2 ** 32];
const FILLER_BYTES = 2000;
/** Makes an ordinary seed cross the boundary of the log during its setup or its first round. */
const MAX_BYTES_LEFT = 12_000;
const MAX_MESSAGES_LEFT = 8;
/** No workload has more queues in its topic, or uses more delay levels. */
const QUEUES = 4;

const STATE_MACHINES = ['TIMER_MESSAGES', 'DELAYED_MESSAGES', 'OPEN_TRANSACTIONS', 'POP_REVIVE', 'COMPACTED_QUEUES'];
const OWN_TOPICS = ['BATON_METADATA', 'BATON_LITE_CURSORS', 'BATON_LITE_DELETIONS', 'POP_ORDER_INFO', 'QUEUE_LOCKS'];
/** The topics that a broker writes itself, with their numbers of queues. */
const SYSTEM_TOPICS: readonly (readonly [topic: string, queues: number])[] = [
  [SCHEDULE_TOPIC, QUEUES],
  [`rmq_sys_REVIVE_LOG_${CLUSTER_NAME}`, 2],
  ...[TIMER_TOPIC, HALF_TOPIC, OP_TOPIC].map((topic) => [topic, 1] as const),
  ...OWN_TOPICS.map((name) => [`rmq_sys_${name}`, 1] as const),
  ...STATE_MACHINES.map((name) => [`rmq_sys_BATON_PROGRESS_${name}`, 1] as const),
];

/**
 * Gives a broker that has not started a store in which all messages have expired. The log and each queue end just below
 * 2^31 or 2^32. The other replicas are empty, so they learn these offsets as a new replica of an old group does.
 */
export async function writeOldStore({ plan }: Environment, node: SimulatedNode<Broker>): Promise<void> {
  const random = new Prng(plan.cluster.seed).split('old store');
  const sizeOf = (key: string): number => Number(plan.cluster.brokerProperties?.[key]);
  const host = node.machine.boot();
  const store = new MessageStore(host, {
    storePathRootDir: ROOT,
    mappedFileSizeCommitLog: sizeOf('mappedFileSizeCommitLog'),
    mappedFileSizeConsumeQueue: sizeOf('mappedFileSizeConsumeQueue'),
    maxMessageSize: FILLER_BYTES,
    messageIndexEnable: false,
  });
  await store.load();
  await store.start();

  const boundary = random.pick(BOUNDARIES);
  const logStart = boundary - 2 * store.log.fileSize;
  store.log.append(logStart, fileWithoutRecords(store.log.fileSize));
  fillLog(store, boundary - random.between(2 * FILLER_BYTES, MAX_BYTES_LEFT), host.clock.wallMs());

  const topics = [...SYSTEM_TOPICS, ...plan.workloads.map((name) => [name, QUEUES] as const)];
  const ends = topics.flatMap(([topic, queues]) =>
    Array.from({ length: queues }, (_, queueId) => {
      const maxOffset = random.pick(BOUNDARIES) - 1 - random.int(MAX_MESSAGES_LEFT);
      return { topic, queueId, maxOffset, isBatch: false };
    }),
  );
  await store.restoreQueueEnds(ends);
  await store.stop();
  host.files.makeDirs(`${ROOT}/config`);
  host.files.replace(`${ROOT}/config/topics.json`, JSON.stringify({ topicConfigTable: {} }));
  // Epoch 0 precedes any that a controller assigns.
  new EpochFile(host, `${ROOT}/epochFileCheckpoint`).append(0, logStart);
  node.kill();
}

function fileWithoutRecords(size: number): Buffer {
  const file = Buffer.alloc(size);
  file.writeInt32BE(size, 0);
  file.writeInt32BE(MAGIC_BLANK, 4);
  return file;
}

function fillLog(store: MessageStore, end: number, nowMs: number): void {
  const filler = {
    topic: FILLER_TOPIC,
    queueId: 0,
    flag: 0,
    sysFlag: 0,
    bornTimestamp: nowMs,
    bornHost: { host: '127.0.0.1', port: 1 },
    reconsumeTimes: 0,
    preparedTransactionOffset: 0,
    body: Buffer.alloc(FILLER_BYTES),
    properties: '',
  };
  while (store.log.maxOffset() < end) {
    const result = store.put(filler);
    if (result.status !== 'PUT_OK') throw new Error(`cannot fill the old store: ${result.reason}`);
  }
}
