import { Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { javaProgram } from '../../harness/client-programs';
import type { Cluster } from '../../harness/cluster';
import { eventually } from '../../harness/deadline';
import { openCluster } from '../../harness/open-cluster';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { Application, MODES } from '../../harness/transparent-failover/applications';
import { incidents, waitForSync, type Incident } from '../../harness/transparent-failover/incidents';
import { interopSuite } from '../../harness/jest/interop-suite';
import { allowErrorLogs } from '../../harness/jest/error-logs';

allowErrorLogs(/"signal":"SIGKILL"/); // the supervisor reports the broker that a test kills

const QUEUES = 4;
const IDLE = { topic: 'invoices', group: 'accounting', pollNameServerInterval: 30_000 };
const BATCH = 20;

// Continuous traffic hides faults: it keeps a stopping broker draining, and it commits offsets with every pull.
interopSuite('failures under low traffic', ['jdk', 'maven'], () => {
  let directory: string;
  let cluster: Cluster;
  let cleanups: (() => unknown)[];

  beforeEach(async () => {
    directory = await temporaryDirectory('low-traffic');
    cleanups = [() => removeTemporaryDirectory(directory)];
    cluster = await openCluster({ directory, brokerProperties: { keepAddress: 'true' } });
    cleanups.push(() => cluster.stop());
  });
  afterEach(async () => {
    for (const cleanup of cleanups.reverse()) await cleanup();
  });

  /** Starts a Java push consumer on a topic that gets messages only from `consumeBatch`. */
  async function startIdleConsumer() {
    await cluster.createTopic(IDLE.topic, QUEUES);
    const nameServers = cluster.namesrvAddress;
    const received: number[] = [];
    const start = await javaProgram('client-5.5.1', directory);
    const consumer = start('Consumer', { ...IDLE, namesrv: nameServers }, ({ event, n }) => {
      if (event === 'consumed') received.push(Number(n));
    });
    const producer = new Producer({ nameServers });
    const admin = new Admin({ nameServers });
    cleanups.push(() => Promise.all([consumer.kill(), producer.stop(), admin.stop()]));
    await consumer.first('ready', 60_000);

    let sent = 0;
    const consumeBatch = async (): Promise<void> => {
      for (const end = sent + BATCH; sent < end; sent++) await producer.send({ topic: IDLE.topic, body: `${sent}|` });
      await eventually(60_000, 'the batch is consumed and committed', async () => {
        const { queues } = await admin.groups.progress(IDLE.group, IDLE.topic);
        return new Set(received).size === sent && queues.every((queue) => queue.consumerOffset === queue.brokerOffset);
      });
    };
    return { received, consumeBatch };
  }

  /** Waits until the ordered and the unordered producer each have three more acknowledgements. */
  async function threeSends(application: Application): Promise<void> {
    application.take();
    const acked = { unordered: 0, ordered: 0 };
    await eventually(60_000, 'three acknowledged sends', () => {
      const seen = application.take();
      for (const mode of MODES) acked[mode] += seen[mode].acked;
      return MODES.every((mode) => acked[mode] >= 3);
    });
  }

  it.each([
    { incident: 'switch', maxFailed: { unordered: 0, ordered: 0 }, inFlight: 0 },
    { incident: 'sigterm', maxFailed: { unordered: 0, ordered: 0 }, inFlight: 0 },
    // The Java client retries an unordered send that was in flight, but not an ordered one.
    { incident: 'kill-9', maxFailed: { unordered: 0, ordered: 1 }, inFlight: 1 },
    { incident: 'slave-kill', maxFailed: { unordered: 0, ordered: 0 }, inFlight: 0 },
    // Sends time out (3 s each) until the slave leaves the SyncStateSet after haMaxTimeSlaveNotCatchup (15 s, checked
    // every 5 s).
    { incident: 'slave-freeze', maxFailed: { unordered: 6, ordered: 6 }, inFlight: 0 },
  ])(
    '$incident: nothing is lost, and only sends in flight are duplicated',
    async ({ incident, maxFailed, inFlight }) => {
      const idle = await startIdleConsumer();
      await idle.consumeBatch();
      const application = new Application('java-5-slow');
      cleanups.push(() => application.kill());
      for (const topic of application.topics) await cluster.createTopic(topic, QUEUES);
      await application.start(directory, cluster.namesrvAddress);
      await threeSends(application);

      const recover = await (incidents[incident] as Incident).inject({ cluster, machines: undefined });
      await threeSends(application);
      await recover();
      await waitForSync(cluster);
      await threeSends(application);
      await idle.consumeBatch();
      await application.stop();

      expect(idle.received).toHaveLength(2 * BATCH);
      expect(application.sums).toMatchObject([
        { mode: 'unordered', lost: 0 },
        { mode: 'ordered', lost: 0, disordered: 0 },
      ]);
      for (const { mode, failed, repeated } of application.sums) {
        expect(failed).toBeLessThanOrEqual(maxFailed[mode]);
        expect(repeated).toBeLessThanOrEqual(inFlight);
      }
    },
  );
});
