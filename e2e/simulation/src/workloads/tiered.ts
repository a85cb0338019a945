import { tieredStorage } from '@batonmq/broker-tiered';
import { decodeMessages, parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { BROKER_NAME } from '@batonmq/testing';
import { popMessages } from '../clients/pop-consumer';
import { TestTopic } from '../clients/test-topic';
import type { WireClient } from '../clients/wire-client';
import { OBJECT_STORE_FAULTS, SimulatedObjectStore, type ObjectStoreFault } from '../faults/simulated-object-store';
import type { WorkloadContext } from '../scenario/workload-context';
import type { Workload } from './workload';

const QUEUES = 2;
/** Makes a few messages fill a commit log file. */
const PADDING = 'x'.repeat(1500);

/** An upload reads its objects back within this time, also if its broker is paused meanwhile. */
const UPLOAD_MS = 8000;

interface Sent {
  readonly body: string;
  readonly queueId: number;
  readonly queueOffset: number;
  readonly logOffset: number;
}

/**
 * After the local log has expired, every replica still serves every confirmed message. The object store fails during
 * the load, which must neither move a consumer past a message nor leave orphaned objects.
 */
export const tiered: Workload = {
  name: 'tiered',
  requires: 'retention',
  share: 0.5,
  extraCapabilities: (world) => [tieredStorage((...options) => SimulatedObjectStore.of(world()).open(...options))],
  brokerProperties: {
    tieredStorageLevel: 'NOT_IN_DISK',
    objectStoreBucket: 'simulated',
    objectStoreTimeout: '1500',
    tieredStoreGroupCommitSize: '6000',
    tieredStoreDeleteFileInterval: '4000',
    tieredSnapshotSecret: 'sixteen characters',
  },
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: QUEUES });
    const store = SimulatedObjectStore.of(context.cluster.world);
    const confirmed: Sent[] = [];
    const sent = (): Sent[] => confirmed.filter(({ body }) => !context.losses.includes(topic.name, body));
    injectFaults(context, store);
    context.produce(80, async () => {
      const message = topic.model.add();
      const { ok, fields } = await topic.send(message, { KEYS: message.body, PADDING });
      if (!ok) return false;
      const logOffset = parseOffsetMessageId(String(fields['msgId'])).physicalOffset;
      confirmed.push({
        body: message.body,
        queueId: Number(fields['queueId']),
        queueOffset: Number(fields['queueOffset']),
        logOffset,
      });
      return true;
    });
    const reader = await topic.createGroup('tiered-pull');
    for (let queueId = 0; queueId < QUEUES; queueId++) replay(topic, reader, queueId, sent);
    await popAfterExpiry(topic, sent);
    context.eventually(() => unfinishedUploads(context, store));
    context.eventually(() => unreadable(topic, reader, sent()));
  },
};

function injectFaults(context: WorkloadContext, store: SimulatedObjectStore): void {
  const { random } = context;
  const lastMs = new Map<ObjectStoreFault, number>();
  const isRecent = (fault: ObjectStoreFault): boolean => context.now() <= (lastMs.get(fault) ?? -Infinity) + UPLOAD_MS;
  const isBroker = (node: string): boolean => node.startsWith('broker-');
  context.expectErrorLogs(
    /tiered storage failed .*(fails its checksum|incomplete frame|did not read back)/,
    (node) => isBroker(node) && isRecent('corrupting'),
  );
  for (const fault of OBJECT_STORE_FAULTS) {
    context.expectErrorLogs(new RegExp(`${fault} \\(simulated\\)`), (node) => isBroker(node) && isRecent(fault));
  }
  context.consume(async () => {
    if (!context.isLoaded() || !context.disruptions.since(0) || random.chance(0.5)) return;
    const fault = random.pick(OBJECT_STORE_FAULTS);
    const ms = random.between(100, 1500);
    store.fault = fault;
    lastMs.set(fault, context.now() + ms);
    context.note(`the object store is ${fault}`);
    await context.sleep(ms);
    store.fault = undefined;
  });
}

/** Reads a queue from its first message, again and again. */
function replay(topic: TestTopic, reader: WireClient, queueId: number, sent: () => Sent[]): void {
  const { context } = topic;
  let offset = topic.firstOffset(queueId);
  context.consume(async () => {
    const queue = { topic: context.name, consumerGroup: 'tiered-pull', queueId, maxMsgNums: 8 };
    const { code, messages, next } = await reader.pull(queue, offset);
    if (next > offset + messages.length) context.fail(`a pull moved queue ${queueId} from offset ${offset} to ${next}`);
    for (const [at, { body, queueOffset }] of messages.entries()) {
      const expected = sent().find((one) => one.queueId === queueId && one.queueOffset === offset + at)?.body;
      if (
        queueOffset !== offset + at ||
        (String(body) !== (expected ?? String(body)) && !context.losses.includes(context.name, String(body)))
      ) {
        context.fail(
          `expected ${expected} at ${queueId}@${offset + at}, found ${String(body)} of offset ${queueOffset}`,
        );
      }
    }
    offset = code === ResponseCode.PULL_NOT_FOUND ? topic.firstOffset(queueId) : next;
  });
}

/**
 * Starts a pop group once the log has expired. It drops some messages, which are then revived from the object store.
 */
async function popAfterExpiry(topic: TestTopic, sent: () => Sent[]): Promise<void> {
  const { context } = topic;
  const client = await topic.createGroup('tiered-pop');
  const processed = new Set<string>();
  let hasStarted = false;
  context.on('expired', async () => {
    if (hasStarted) return;
    hasStarted = true;
    context.consume(async () => {
      for (const { message, receipt } of await popMessages(client, topic.name, 'tiered-pop')) {
        if (context.isLoaded() && context.random.chance(0.25)) continue;
        processed.add(String(message.body));
        await client.call(RequestCode.ACK_MESSAGE, receipt);
      }
    });
    context.eventually(() =>
      sent()
        .filter(({ body }) => !processed.has(body))
        .map(({ body }) => `${body} was not popped`),
    );
  });
}

/** Every sealed file is uploaded exactly once. */
function unfinishedUploads({ cluster }: WorkloadContext, store: SimulatedObjectStore): string[] {
  const status = cluster.master?.service?.core.runtimeInfo.table();
  if (status?.['tieredBehindBytes'] !== '0') return [`${status?.['tieredBehindBytes']} bytes are not uploaded`];
  const keys = [...store.objects.keys()].filter((key) => key.includes(`/${BROKER_NAME}/`));
  const folders = new Set(keys.flatMap((key) => /segments\/([^/]+)/.exec(key)?.[1] ?? []));
  const starts = [...folders].map((name) => parseInt(name, 10));
  return starts
    .filter((start, at) => starts.indexOf(start) < at)
    .map((start) => `an upload of offset ${start} is orphaned`);
}

/** Reads every message from every replica, and the oldest one also by id, key and time. */
async function unreadable(testTopic: TestTopic, reader: WireClient, sent: readonly Sent[]): Promise<string[]> {
  const problems: string[] = [];
  const { context, name: topic } = testTopic;
  for (const { name, address, service } of context.cluster.brokers) {
    for (let queueId = 0; queueId < QUEUES; queueId++) {
      const { messages } = await reader.to(address).readAll({ topic, consumerGroup: 'tiered-pull', queueId });
      for (const { body, queueOffset } of sent.filter((one) => one.queueId === queueId)) {
        if (String(messages[queueOffset - testTopic.firstOffset(queueId)]?.body) !== body) {
          problems.push(`${name} lacks ${body} at ${queueId}@${queueOffset}`);
        }
      }
    }
    const [oldest] = sent;
    if (oldest === undefined) continue;
    const admin = context.admin.to(address);
    const range = { maxNum: 32, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER };
    // A power loss can drop keys from the local index (docs/evaluation/durability.md), but not from an uploaded one.
    const isLocal = oldest.logOffset >= (service?.core.store.log.minOffset() ?? Infinity);
    const hasLostPower = context.disruptions.since(0, 'crash') || context.disruptions.since(0, 'crash-all');
    const mayLackKey = context.has('no-key-index') || (isLocal && hasLostPower);
    const lookups = {
      id: await admin.call(RequestCode.VIEW_MESSAGE_BY_ID, { topic, offset: oldest.logOffset }),
      ...(!mayLackKey && { key: await admin.call(RequestCode.QUERY_MESSAGE, { topic, key: oldest.body, ...range }) }),
    };
    for (const [by, { ok, body }] of Object.entries(lookups)) {
      if (!ok || String(decodeMessages(body)[0]?.body) !== oldest.body) {
        problems.push(`${name} does not find ${oldest.body} by ${by}`);
      }
    }
    const { fields } = await admin.call(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, {
      topic,
      queueId: oldest.queueId,
      timestamp: 1,
    });
    if (Number(fields['offset']) !== testTopic.firstOffset(oldest.queueId)) {
      problems.push(`${name} finds offset ${fields['offset']} as the oldest by time`);
    }
  }
  return problems;
}
