import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { Requests, withHandles, type PoppedMessage } from '@batonmq/protocol';
import { RemotingClient, RequestCode, writeJson } from '@batonmq/remoting';
import { decodeMessages } from '@batonmq/message';
import { AdminQueries } from '../../harness/admin-queries';
import { brokersOf, masterOf, type Cluster } from '../../harness/cluster';
import { eventually } from '../../harness/deadline';
import { reportMeasurements } from '../../harness/measurements';
import { javaClientCluster, type JavaClientCluster } from './support/java-client-cluster';
import { JavaBrokerOnStore } from '../../harness/java-standalone';
import type { LineProgram, ProgramEvent } from '../../harness/line-program';
import { copyStore } from '../../harness/store-copy';
import { interopSuite } from '../../harness/jest/interop-suite';

const TOPIC = 'popped';
const GROUP = 'poppers';
const COUNT = 10_000;
const HALF_DONE = 'half-done';
const BODIES = ['a', 'b', 'c', 'd', 'e', 'f'];
/** The Java broker opens only files of the configured sizes. */
const SIZES = { mappedFileSizeCommitLog: String(4 << 20), maxHashSlotNum: '100000', maxIndexNum: '400000' };

interopSuite('pop consumption of the Java client 5.4.0', ['jdk', 'maven'], () => {
  let all: JavaClientCluster;
  let cluster: Cluster;
  const client = new RemotingClient(nodeHost(silentLog));

  beforeAll(async () => {
    all = await javaClientCluster('pop', SIZES);
    ({ cluster } = all);
  });

  afterAll(async () => {
    await client.stop();
    await all?.stop();
  });

  /** Equivalent to mqadmin setConsumeMode. */
  const popFrom = async (topic: string): Promise<void> => {
    const body = writeJson({ topic, consumerGroup: GROUP, mode: 'POP', popShareQueueNum: 0 });
    const { address } = await masterOf(cluster);
    const response = await client.invoke(address, { code: RequestCode.SET_MESSAGE_REQUEST_MODE, body }, 10_000);
    expect([response.code, response.remark]).toEqual([0, undefined]);
  };

  it('receives every message, including retries, across a failover', async () => {
    await cluster.createTopic(TOPIC, 4);
    await popFrom(TOPIC);
    const events: ProgramEvent[] = [];
    const of = (kind: string): ProgramEvent[] => events.filter(({ event }) => event === kind);
    const numbers = (kind: string): Set<number> => new Set(of(kind).map(({ n }) => Number(n)));
    const target = { namesrv: cluster.namesrvAddress, topic: TOPIC };
    const consumer = all.start('PopConsumer', { ...target, group: GROUP, laterEvery: 100 }, (event) =>
      events.push(event),
    );
    let producer: LineProgram | undefined;
    try {
      await consumer.first('ready', 60_000);
      producer = all.start('Producer', { ...target, group: 'p', count: COUNT, rate: 500, giveUpMs: 120_000 });
      await eventually(120_000, 'a third of the messages', () => numbers('consumed').size > COUNT / 3);
      await cluster.kill((await masterOf(cluster)).name, 'SIGKILL');
      expect(await producer.first('done', 180_000)).toMatchObject({ acked: COUNT, gaveUp: 0 });
      await eventually(180_000, 'all messages', () => numbers('consumed').size === COUNT);
      const popped = of('consumed').filter(({ handle }) => handle !== 'null');
      expect(popped.length).toBe(of('consumed').length);
      expect(numbers('later').size).toBeGreaterThan(5);
      reportMeasurements('pop', { messages: COUNT, deliveries: popped.length, sentBack: numbers('later').size });
      await consumer.stop();
    } finally {
      producer?.kill();
      consumer.kill();
    }
  });

  it('writes checkpoints and acks from which the Java broker 5.4.0 resumes', async () => {
    await cluster.createTopic(HALF_DONE, 1);
    const { address, directory } = await masterOf(cluster);
    for (const body of BODIES) {
      const header = Requests.SendMessageV2.header.encode({
        producerGroup: 'p',
        topic: HALF_DONE,
        defaultTopic: 'TBW102',
        defaultTopicQueueNums: 1,
        queueId: 0,
        sysFlag: 0,
        bornTimestamp: Date.now(),
        flag: 0,
        properties: '',
        reconsumeTimes: 0,
        unitMode: false,
        batch: false,
      });
      const request = { code: RequestCode.SEND_MESSAGE_V2, header, body: Buffer.from(body) };
      expect((await client.invoke(address, request, 30_000)).code).toBe(0);
    }
    const popped = await pop(address);
    expect(popped.map(({ message }) => String(message.body))).toEqual(BODIES);
    for (const { message, handle: extraInfo } of popped.slice(0, 3)) {
      const offset = String(message.queueOffset);
      const header = { consumerGroup: GROUP, topic: HALF_DONE, queueId: '0', offset, extraInfo };
      expect((await client.invoke(address, { code: RequestCode.ACK_MESSAGE, header }, 30_000)).code).toBe(0);
    }
    await new Promise((resolve) => setTimeout(resolve, 2_000)); // the group's offset advances past them
    for (const broker of brokersOf(cluster)) if (broker.running) await cluster.kill(broker.name, 'SIGTERM');
    await eventually(30_000, 'the end of all brokers', () => brokersOf(cluster).every((broker) => !broker.running));
    const store = await copyStore(directory, join(all.directory, 'our-store'));
    const java = await JavaBrokerOnStore.open(store, join(all.directory, 'java-on-ours'), SIZES);
    const queries = new AdminQueries();
    try {
      const javaAddress = (await queries.brokerAddresses(java.namesrvAddress, 'broker-a'))['0'] ?? '';
      const back: [string, number][] = [];
      await eventually(60_000, 'the messages that were not acknowledged', async () => {
        for (const { message } of await pop(javaAddress)) back.push([String(message.body), message.reconsumeTimes]);
        return back.length >= 3;
      });
      expect(back.sort()).toEqual(BODIES.slice(3).map((body) => [body, 1]));
    } finally {
      await queries.stop();
      await java.kill();
    }
  });

  const pop = async (address: string): Promise<PoppedMessage[]> => {
    const header = Requests.PopMessage.header.encode({
      consumerGroup: GROUP,
      topic: HALF_DONE,
      queueId: -1,
      maxMsgNums: 32,
      invisibleTime: 60_000,
      pollTime: 1000,
      bornTime: Date.now(),
      initMode: 0,
      order: false,
    });
    const response = await client.invoke(address, { code: RequestCode.POP_MESSAGE, header }, 30_000);
    if (response.code !== 0) return [];
    const told = Requests.PopMessage.response.header.of(response);
    return withHandles(decodeMessages(response.body ?? Buffer.alloc(0)), told, 'broker-a');
  };
});
