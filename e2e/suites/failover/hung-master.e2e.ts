import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { Producer } from '@batonmq/client';
import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RequestCode, writeJson } from '@batonmq/remoting';
import { LocalCluster } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { reportMeasurements } from '../../harness/measurements';
import { withTemporaryDirectory } from '../../harness/paths';
import { TestProcess } from '../../harness/test-process';

const TOPICS = 10_000;
const TOPICS_AT_ONCE = 500;
const BUSY_MS = 20_000;
const HOGS = 8;

/** Runs a cluster with default settings. */
const withCluster = (name: string, test: (cluster: LocalCluster) => Promise<void>): Promise<void> =>
  withTemporaryDirectory(name, async (directory) => {
    const cluster = new LocalCluster({ directory: join(directory, 'cluster') });
    try {
      await cluster.start();
      await test(cluster);
    } finally {
      await cluster.stop();
    }
  });

async function createManyTopics(address: string): Promise<void> {
  const client = new RemotingClient({ ...nodeHost(), log: silentLog });
  for (let first = 0; first < TOPICS; first += TOPICS_AT_ONCE) {
    const topicConfigList = Array.from({ length: TOPICS_AT_ONCE }, (_, index) => ({
      topicName: `many-${first + index}`,
      readQueueNums: 1,
      writeQueueNums: 1,
      perm: 6,
      topicFilterType: 'SINGLE_TAG',
      topicSysFlag: 0,
      order: false,
      attributes: {},
    }));
    const request = { code: RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, body: writeJson({ topicConfigList }) };
    expect(await client.invoke(address, request, 60_000)).toMatchObject({ code: 0 });
  }
  await client.stop();
}

/** Keeps brokers and processors busy until the time is over. @returns messages acknowledged */
async function saturate(cluster: LocalCluster): Promise<number> {
  const producer = new Producer({ nameServers: cluster.namesrvAddress });
  const hogs = Array.from(
    { length: HOGS },
    () => new TestProcess([process.execPath, join(__dirname, '../../programs/node/cpu-hog.mjs')], { ipc: true }),
  );
  const endMs = performance.now() + BUSY_MS;
  let acknowledged = 0;
  const send = async (): Promise<void> => {
    const body = randomBytes(16_384);
    while (performance.now() < endMs) {
      await producer.send({ topic: 'load', body }).then(
        () => acknowledged++,
        () => {},
      );
    }
  };
  try {
    await Promise.all(Array.from({ length: 256 }, send));
  } finally {
    for (const hog of hogs) hog.signal('SIGKILL');
    await producer.stop();
  }
  return acknowledged;
}

// Known loss `hung-master`: a stopped process keeps its connections.
describe('a master that hangs is replaced, a busy one is not', () => {
  it('SIGSTOP: another broker is master soon', () =>
    withCluster('hung-master', async (cluster) => {
      const master = await cluster.masterNode();
      const startMs = performance.now();
      await master.kill('SIGSTOP');
      await eventually(10_000, 'a successor', async () => (await cluster.groupState()).masterEpoch === 2, 5);
      const tookMs = Math.round(performance.now() - startMs);
      reportMeasurements('hung-master', { tookMs });
      // Takes 1.3 s on an idle machine, and 10 s without the watchdog heartbeat.
      expect(tookMs).toBeLessThan(8000);
    }));

  it('10,000 topics, large messages without a pause, and other programs on all processors: no election', () =>
    withCluster('busy-master', async (cluster) => {
      const { address } = await cluster.masterNode();
      await cluster.createTopic('load', 8);
      await createManyTopics(address);
      const acknowledged = await saturate(cluster);
      reportMeasurements('busy-master', { acknowledged });
      expect((await cluster.groupState()).masterEpoch).toBe(1);
    }));
});
