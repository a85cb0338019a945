import { TIMER_TOPIC, decodeMessage } from '@batonmq/message';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { MessageStore } from '@batonmq/broker-store';
import { nodeHost, silentLog } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { ServerProcess } from '../../harness/deployment';
import { brokersOf, masterOf, type Cluster } from '../../harness/cluster';
import { eventually } from '../../harness/deadline';
import { reportMeasurements } from '../../harness/measurements';
import { freePorts } from '../../harness/free-ports';
import { JavaBrokerOnStore } from '../../harness/java-standalone';
import { javaClientCluster, type JavaClientCluster } from './support/java-client-cluster';
import type { LineProgram, ProgramEvent } from '../../harness/line-program';
import { copyStore } from '../../harness/store-copy';
import { interopSuite } from '../../harness/jest/interop-suite';

const SIZES = { mappedFileSizeCommitLog: String(4 << 20), maxHashSlotNum: '100000', maxIndexNum: '400000' };
const PROPERTIES = { ...SIZES, recallMessageEnable: 'true' };
const COUNT = 600;
const RECALL_EVERY = 10;
const PENDING = 60;
const NOT_RECALLED = Array.from({ length: PENDING }, (_, n) => n).filter((n) => n % RECALL_EVERY !== 0);
/** Long enough for a clean stop, a copy and the start of the other broker. */
const PENDING_MS = 75_000;
/** A message of `PENDING_MS` is rolled after 30 s, and one of `UNROLLED_MS` is not. */
const ROLLING = { ...PROPERTIES, timerRollWindowSlot: '30' };
const UNROLLED_MS = 27_000;
/** Delivered before the takeover. */
const EARLIER = 20;
/** Allowed lateness: one second of timer precision plus delivery latency. */
const LATE_MS = 1_700;

const numbersOf = (events: readonly ProgramEvent[], kind: string): number[] =>
  events.filter(({ event }) => event === kind).map(({ n }) => Number(n));

interopSuite('timer messages with the Java client 5.4.0', ['jdk', 'maven'], () => {
  let all: JavaClientCluster;
  let directory: string;
  let cluster: Cluster;
  let start: JavaClientCluster['start'];

  const run = (namesrv: string, topic: string, more: Record<string, number>, events: ProgramEvent[]): LineProgram =>
    start('TimedMessages', { namesrv, topic, group: `${topic}-c`, ...more }, (event) => events.push(event));

  beforeAll(async () => {
    all = await javaClientCluster('timer', PROPERTIES);
    ({ directory, cluster, start } = all);
  });

  afterAll(() => all?.stop());

  it('arrive once and on time across a failover, unless recalled', async () => {
    await cluster.createTopic('timed', 4);
    const events: ProgramEvent[] = [];
    const times = { count: COUNT, minMs: 2_000, spreadMs: 25_000, recallEvery: RECALL_EVERY };
    const program = run(cluster.namesrvAddress, 'timed', times, events);
    try {
      await program.first('sent', 60_000);
      await eventually(60_000, 'the first messages', () => numbersOf(events, 'delivered').length > COUNT / 10);
      const killedAt = Date.now();
      await cluster.kill((await masterOf(cluster)).name, 'SIGKILL');
      const timed = numbersOf(events, 'timed');
      expect(timed.length).toBe(COUNT - COUNT / RECALL_EVERY);
      const left = (): number[] => {
        const delivered = new Set(numbersOf(events, 'delivered'));
        return timed.filter((n) => !delivered.has(n));
      };
      await eventually(90_000, 'all messages', () => left().length === 0);
      await new Promise((resolve) => setTimeout(resolve, 2_000));
      const delivered = events.filter(({ event }) => event === 'delivered');
      const numbers = delivered.map(({ n }) => Number(n));
      const lateness = delivered.map((event) => Number(event['stored']) - Number(event['due']));
      const duringFailover = ({ due }: ProgramEvent): boolean =>
        Number(due) > killedAt - LATE_MS && Number(due) < killedAt + 20_000;
      const calm = delivered.filter((event) => !duringFailover(event));
      const calmLateness = calm.map((event) => Number(event['stored']) - Number(event['due']));
      reportMeasurements('timer-messages', {
        messages: COUNT,
        twice: numbers.length - new Set(numbers).size,
        medianLateMs: calmLateness.sort((a, b) => a - b)[calmLateness.length >> 1],
        maxLateMs: Math.max(...lateness),
      });
      expect(numbers.filter((n) => n % RECALL_EVERY === 0)).toEqual([]);
      // The program takes the time before it sends, the broker counts from when the message arrives.
      expect(Math.min(...lateness)).toBeGreaterThan(-50);
      expect(calmLateness.filter((late) => late > LATE_MS)).toEqual([]);
      await program.stop();
    } finally {
      program.kill();
    }
  });

  // Both directions mostly wait for the messages to become due, so they run at the same time.
  it('pending in our store are delivered by the Java broker 5.4.0, and the reverse, unless recalled', async () => {
    for (const result of await Promise.allSettled([fromOursToJava(), fromJavaToOurs()])) {
      if (result.status === 'rejected') throw result.reason;
    }
  });

  async function fromOursToJava(): Promise<void> {
    await cluster.createTopic('ours-to-java', 2);
    const sending: ProgramEvent[] = [];
    const times = { count: PENDING, minMs: PENDING_MS, spreadMs: 10_000, recallEvery: RECALL_EVERY };
    const program = run(cluster.namesrvAddress, 'ours-to-java', times, sending);
    await program.first('sent', 60_000);
    await new Promise((resolve) => setTimeout(resolve, 3_000));
    await program.stop();
    const master = await masterOf(cluster);
    for (const broker of brokersOf(cluster)) if (broker.running) await cluster.kill(broker.name, 'SIGTERM');
    await eventually(30_000, 'the end of all brokers', () => brokersOf(cluster).every((broker) => !broker.running));
    const store = await copyStore(master.directory, join(directory, 'our-store'));
    const java = await JavaBrokerOnStore.open(store, join(directory, 'java-on-ours'), SIZES);
    try {
      await expectAll(java.namesrvAddress, 'ours-to-java', sending);
    } finally {
      await java.kill();
    }
  }

  async function fromJavaToOurs(): Promise<void> {
    const store = join(directory, 'java-store');
    mkdirSync(store);
    const java = await JavaBrokerOnStore.open(store, join(directory, 'java-first'), ROLLING);
    const sending: ProgramEvent[] = [];
    try {
      const sendTimed = async (
        topic: string,
        count: number,
        minMs: number,
        spreadMs: number,
        events: ProgramEvent[],
        more = {},
      ) => {
        const program = run(java.namesrvAddress, topic, { count, minMs, spreadMs, ...more }, events);
        await program.first('sent', 60_000);
        return program;
      };
      await (await sendTimed('earlier', EARLIER, 2_000, 0, [])).stop();
      await (
        await sendTimed('java-to-ours', PENDING, PENDING_MS, 5_000, sending, { recallEvery: RECALL_EVERY })
      ).stop();
      // Once this message is delivered, those before it have been rolled.
      const clock = await sendTimed('clock', 1, 32_000, 0, []);
      await clock.first('delivered', 120_000);
      await clock.stop();
      await (await sendTimed('unrolled', PENDING, UNROLLED_MS, 0, [])).stop();
    } finally {
      await java.stop();
    }
    const log = await deliverWithOurBroker(store, { 'java-to-ours': NOT_RECALLED.length, unrolled: PENDING });
    const line = log.split('\n').find((one) => one.includes("replaying RocketMQ's timer messages"));
    const from = Number(/from\W+(\d+)/.exec(line ?? '')?.[1]);
    expect(from).toBeGreaterThan(0);
    const timed = await messagesOf(store, TIMER_TOPIC);
    expect(timed.filter(({ offset }) => offset < from).length).toBeGreaterThanOrEqual(EARLIER);
    expect(await messagesOf(store, 'earlier')).toHaveLength(EARLIER);
    expect(await messagesOf(store, 'unrolled')).toHaveLength(PENDING);
    const stored = await messagesOf(store, 'java-to-ours');
    expect(stored.map(({ n }) => n).sort((a, b) => a - b)).toEqual(NOT_RECALLED);
    for (const { n, storedAt } of stored) {
      const due = Number(sending.find((event) => event.event === 'timed' && event['n'] === n)?.['due']);
      expect(storedAt).toBeGreaterThan(due - 1_000);
    }
  }

  async function expectAll(namesrv: string, topic: string, sending: readonly ProgramEvent[]): Promise<void> {
    const events: ProgramEvent[] = [];
    const program = run(namesrv, topic, { count: 0, minMs: 0, spreadMs: 0 }, events);
    try {
      const timed = numbersOf(sending, 'timed');
      expect(timed.length).toBe(NOT_RECALLED.length);
      await eventually(120_000, 'all messages', () => timed.every((n) => numbersOf(events, 'delivered').includes(n)));
      expect(numbersOf(events, 'delivered').filter((n) => !NOT_RECALLED.includes(n))).toEqual([]);
      for (const { due, stored } of events.filter(({ event }) => event === 'delivered')) {
        expect(Number(stored)).toBeGreaterThan(Number(due) - 1_000);
      }
      await program.stop();
    } finally {
      program.kill();
    }
  }

  /**
   * Runs a standalone broker on the store until the pending messages are in their topics, then stops it cleanly.
   * @param expected the number of messages by topic
   * @returns its log
   */
  async function deliverWithOurBroker(store: string, expected: Readonly<Record<string, number>>): Promise<string> {
    const port = (await freePorts(4)) + 2;
    const properties = {
      ...ROLLING,
      brokerClusterName: 'DefaultCluster',
      brokerName: 'broker-a',
      brokerIP1: '127.0.0.1',
      listenPort: String(port),
      haListenPort: String(port + 1),
      storePathRootDir: store,
    };
    const broker = ServerProcess.withKeys('mqbroker', join(directory, 'ours'), properties);
    broker.env['BATONMQ_LOG_OUTPUT'] = 'stderr';
    const client = new RemotingClient(nodeHost(silentLog));
    const countIn = async (topic: string, queueId: number): Promise<number> => {
      const response = await client.invoke(broker.address, Requests.GetMaxOffset.request({ topic, queueId }), 10_000);
      return Requests.GetMaxOffset.response.header.of(response).offset;
    };
    try {
      await broker.start();
      for (const [topic, total] of Object.entries(expected)) {
        await eventually(120_000, `all messages of ${topic}`, async () => {
          const counts = await Promise.all([0, 1, 2, 3].map((queueId) => countIn(topic, queueId)));
          return counts.reduce((sum, count) => sum + count) >= total;
        });
      }
      return broker.output;
    } finally {
      await client.stop();
      await broker.kill('SIGTERM');
    }
  }

  async function messagesOf(store: string, topic: string): Promise<{ n: number; storedAt: number; offset: number }[]> {
    const opened = new MessageStore(nodeHost(silentLog), {
      storePathRootDir: store,
      mappedFileSizeCommitLog: Number(SIZES.mappedFileSizeCommitLog),
      maxHashSlotNum: Number(SIZES.maxHashSlotNum),
      maxIndexNum: Number(SIZES.maxIndexNum),
      storeHost: { host: '127.0.0.1', port: 10911 },
    });
    await opened.load();
    const messages: { n: number; storedAt: number; offset: number }[] = [];
    for (const queue of opened.queues) {
      if (queue.topic !== topic) continue;
      for (let at = queue.minOffset; at < queue.maxOffset;) {
        const found = opened.getMessages(topic, queue.queueId, at, 32, 1 << 20);
        for (const bytes of found.chunks) {
          for (let place = 0; place < bytes.length;) {
            const message = decodeMessage(bytes, place);
            messages.push({
              n: Number.parseInt(message.body.toString(), 10),
              storedAt: message.storeTimestamp,
              offset: message.physicalOffset,
            });
            place += message.totalSize;
          }
        }
        at = Math.max(at + 1, found.nextBeginOffset);
      }
    }
    await opened.start();
    await opened.stop();
    return messages;
  }
});
