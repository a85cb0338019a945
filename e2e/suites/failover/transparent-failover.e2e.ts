import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from 'batonmq';
import { javaProgram } from '../../harness/client-programs';
import { eventually } from '../../harness/deadline';
import type { JavaArtifacts } from '../../harness/java-programs';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';
import { allowErrorLogs } from '../../harness/jest/error-logs';

allowErrorLogs(/"signal":"SIGKILL"/); // the supervisor reports the broker that a test kills

const MESSAGES = 3000;

/** The pid of the supervised broker. */
const childOf = (pid: number): number =>
  Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ')[0]);

// Known loss `clients-wait-30s`: a client on default settings asks for routes every 30 s.
interopSuite('transparent failover', ['jdk', 'maven'], () => {
  let directory: string;
  beforeAll(async () => {
    directory = await temporaryDirectory('transparent-failover');
  });
  afterAll(() => removeTemporaryDirectory(directory));

  /** Runs a producer with default settings and injects a master fault after a third of the sends. */
  async function run(
    name: string,
    happen: (pid: number) => unknown,
    keepAddress: boolean,
    { client = 'client-5.4.0' }: { client?: JavaArtifacts } = {},
  ) {
    const brokerProperties = { allAckInSyncStateSet: 'true', keepAddress: String(keepAddress) };
    const cluster = new LocalCluster({
      directory: join(directory, name),
      nameServers: 1,
      brokers: 2,
      brokerProperties,
    });
    try {
      await cluster.start();
      await cluster.createTopic('Orders', 4);
      const master = await cluster.masterNode();
      let sent = 0;
      const why = new Set<unknown>();
      const start = await javaProgram(client, directory);
      const args = { namesrv: cluster.namesrvAddress, topic: 'Orders', group: 'shop', count: MESSAGES };
      const producer = start('DefaultProducer', args, (event) => {
        if (event.event === 'sent') sent = Number(event['n']);
        if (event.event === 'failed') why.add(event['why']);
      });
      try {
        await eventually(120_000, 'a third is sent', () => sent >= MESSAGES / 3);
        await happen(master.pid as number);
        const { acked, failed } = await producer.first('done', 240_000);
        return { acked: Number(acked), failed: Number(failed), why: [...why] };
      } finally {
        await producer.stop();
      }
    } finally {
      await cluster.stop();
    }
  }

  // Clients before 5.0 keep waiting for a response after a connection is closed, but not after a reset.
  it.each(['client-5.4.0', 'client-4.9.7'] as const)('kill -9 of the broker, %s: no failed send', async (client) => {
    const outcome = await run(`killed-${client}`, (pid) => process.kill(childOf(pid), 'SIGKILL'), true, { client });
    expect(outcome).toEqual({ acked: MESSAGES, failed: 0, why: [] });
  });

  it('graceful shutdown of the broker: no failed send', async () => {
    const outcome = await run('stopped', (pid) => process.kill(pid, 'SIGTERM'), false);
    expect(outcome).toEqual({ acked: MESSAGES, failed: 0, why: [] });
  });

  it('kill -9 of all its processes: sends fail until the route is refreshed, or this suite proves nothing', async () => {
    const { failed } = await run('alone', (pid) => process.kill(pid, 'SIGKILL'), false);
    expect(failed).toBeGreaterThan(100);
  });
});
