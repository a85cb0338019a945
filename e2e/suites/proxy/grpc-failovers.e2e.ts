import type { LocalCluster } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { reportMeasurements } from '../../harness/measurements';
import { grpcClients, type GrpcClient } from '../../harness/grpc-clients';
import type { LineProgram, ProgramEvent } from '../../harness/line-program';
import { clusterImplementation } from '../../harness/open-cluster';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { proxiedCluster } from '../../harness/proxied-cluster';
import { missingTools, toolsAreRequired } from '../../harness/tools';

const isLong = process.env['BATONMQ_E2E_LONG'] === '1';
const LIMIT_MS = 120_000;
/** Sent by each client between two failovers. */
const MESSAGES_BETWEEN = 40;

/** A short run uses only the Node.js client. A long run uses every client whose tools are installed or required. */
function chooseClients(): GrpcClient[] {
  if (!isLong) return grpcClients.filter(({ language }) => language === 'Node.js');
  if (toolsAreRequired()) return [...grpcClients];

  const installed: GrpcClient[] = [];
  for (const client of grpcClients) {
    const missing = missingTools(client.needs);
    if (missing.length === 0) installed.push(client);
    else process.stderr.write(`e2e: no ${client.language} client, this machine has no ${missing.join(', no ')}\n`);
  }
  return installed;
}

/** Each client has its own topic, and a consumer group of the same name. */
const topicOf = ({ language }: GrpcClient): string => `traffic-${language.replace(/\W/g, '')}`;

/** What one client has reported about its numbered messages. */
class Traffic {
  /** The duration of each successful send in milliseconds, by the message's number. */
  readonly sent = new Map<unknown, number>();
  readonly received = new Set<unknown>();
  readonly failed: ProgramEvent[] = [];
  deliveries = 0;

  constructor(readonly client: GrpcClient) {}

  add(event: ProgramEvent): void {
    if (event.event === 'sent') this.sent.set(event['n'], Number(event['ms']));
    if (event.event === 'failed') this.failed.push(event);
    if (event.event !== 'received') return;
    this.received.add(event['n']);
    this.deliveries += 1;
  }

  lost(): unknown[] {
    return [...this.sent.keys()].filter((n) => !this.received.has(n));
  }

  report(): void {
    reportMeasurements('grpc-failovers', {
      client: this.client.language,
      sent: this.sent.size,
      failed: this.failed.length,
      slowestSendMs: Math.max(...this.sent.values()),
      again: this.deliveries - this.received.size,
    });
  }
}

/** Ways to lose the master. Each returns a recovery function. */
const FAULTS: Record<string, (cluster: LocalCluster, master: string) => Promise<() => Promise<void>>> = {
  async killed(cluster, master) {
    await cluster.kill(master);
    return () => cluster.restart(master);
  },
  async switched(cluster) {
    const group = await cluster.replicaGroup();
    const next = group?.inSync.find(({ brokerId }) => brokerId !== group.masterBrokerId);
    if (next === undefined) throw new Error('there is no other replica in sync');
    await cluster.admin.electMaster('DefaultCluster', 'broker-a', next.brokerId);
    return async () => {};
  },
  async hung(cluster, master) {
    await cluster.kill(master, 'SIGSTOP');
    return () => cluster.kill(master, 'SIGCONT');
  },
};

async function failOver(cluster: LocalCluster, how: string): Promise<void> {
  const { masterEpoch } = await cluster.groupState();
  const recover = await FAULTS[how]?.(cluster, (await cluster.masterNode()).name);
  await eventually(LIMIT_MS, `another master after one was ${how}`, async () => {
    const state = await cluster.groupState();
    return state.masterBrokerId !== undefined && state.masterEpoch > masterEpoch;
  });

  await recover?.();
  const isWhole = async (): Promise<boolean> => (await cluster.groupState()).syncStateSet.length === 2;
  await eventually(LIMIT_MS, `all replicas are in sync after a master was ${how}`, isWhole);
}

async function sendsContinue({ client, sent }: Traffic, how: string): Promise<void> {
  const expected = sent.size + MESSAGES_BETWEEN;
  await eventually(LIMIT_MS, `${client.language} sends after a master was ${how}`, () => sent.size > expected);
}

const describeOurs = clusterImplementation() === 'java' ? describe.skip : describe;
describeOurs('5.x clients that send every kind of message', () => {
  it('are unaffected by a killed, a switched and a hung master: no call fails, nothing is lost', async () => {
    const clients = chooseClients();
    const directory = await temporaryDirectory('grpc-failovers');
    const proxied = await proxiedCluster(directory, Object.fromEntries(clients.map((one) => [topicOf(one), 'MIXED'])));
    const { endpoint, cluster } = proxied;
    const allTraffic = clients.map((client) => new Traffic(client));
    const programs: LineProgram[] = [];

    try {
      if (cluster === undefined) throw new Error('there is nothing to fail over');
      for (const traffic of allTraffic) {
        const topic = topicOf(traffic.client);
        const args = { endpoint, group: topic, topic };
        programs.push(await traffic.client.start('traffic', directory, args, (event) => traffic.add(event)));
      }
      await eventually(LIMIT_MS, 'all clients receive', () => allTraffic.every(({ received }) => received.size > 10));

      for (const how of Object.keys(FAULTS)) {
        await failOver(cluster, how);
        await Promise.all(allTraffic.map((traffic) => sendsContinue(traffic, how)));
      }

      // Each program ends when all that it sent is acknowledged.
      await Promise.all(programs.map((program) => program.stop(LIMIT_MS)));
    } finally {
      for (const traffic of allTraffic) traffic.report();
      for (const program of programs) program.kill();
      await proxied.stop();
      await removeTemporaryDirectory(directory);
    }

    for (const traffic of allTraffic) {
      const { language } = traffic.client;
      expect({ language, failed: traffic.failed, lost: traffic.lost() }).toEqual({ language, failed: [], lost: [] });
    }
  }, 1_200_000);
});
