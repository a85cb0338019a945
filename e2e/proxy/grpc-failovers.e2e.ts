import type { LocalCluster } from 'batonmq';
import { eventually } from '../harness/deadline';
import { reportMeasurements } from '../harness/measurements';
import { grpcClients, type GrpcClient } from '../harness/grpc-clients';
import type { LineProgram, ProgramEvent } from '../harness/line-program';
import { clusterImplementation } from '../harness/open-cluster';
import { removeTemporaryDirectory, temporaryDirectory } from '../harness/paths';
import { proxiedCluster } from '../harness/proxied-cluster';
import { missingTools, toolsAreRequired } from '../harness/tools';

const isLong = process.env['BATONMQ_E2E_LONG'] === '1';
const LIMIT_MS = 120_000;
/** Sent by each client between two failovers. */
const MESSAGES_BETWEEN = 40;
const others = grpcClients.slice(1);
const missing = new Map(others.map((client) => [client, missingTools(client.needs)]));
const clients = isLong
  ? grpcClients.filter((client) => toolsAreRequired() || !missing.get(client)?.length)
  : grpcClients.slice(0, 1);
if (isLong) {
  for (const [{ language }, tools] of missing) {
    if (tools.length > 0) {
      process.stderr.write(`e2e: no ${language} client, this machine has no ${tools.join(', no ')}\n`);
    }
  }
}

/** What one client saw. */
class Seen {
  readonly sent = new Map<unknown, number>();
  readonly received = new Set<unknown>();
  readonly failed: ProgramEvent[] = [];
  deliveries = 0;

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
}

/** Ways to lose the master. Each returns a recovery function. */
const ENDS: Record<string, (cluster: LocalCluster, master: string) => Promise<() => Promise<void>>> = {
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
  const recover = await ENDS[how]?.(cluster, (await cluster.masterNode()).name);
  await eventually(LIMIT_MS, `another master after one was ${how}`, async () => {
    const state = await cluster.groupState();
    return state.masterBrokerId !== undefined && state.masterEpoch > masterEpoch;
  });
  await recover?.();
  const isWhole = async (): Promise<boolean> => (await cluster.groupState()).syncStateSet.length === 2;
  await eventually(LIMIT_MS, `all replicas are in sync after a master was ${how}`, isWhole);
}

const describeOurs = clusterImplementation() === 'java' ? describe.skip : describe;
describeOurs('5.x clients that send every kind of message', () => {
  it('are unaffected by a killed, a switched and a hung master: no call fails, nothing is lost', async () => {
    const directory = await temporaryDirectory('grpc-failovers');
    const topicOf = ({ needs }: GrpcClient): string => `traffic-${needs[0] ?? 'node'}`;
    const proxied = await proxiedCluster(directory, Object.fromEntries(clients.map((one) => [topicOf(one), 'MIXED'])));
    const { endpoint, cluster } = proxied;
    const programs: LineProgram[] = [];
    const seen = new Map<string, Seen>();
    const all = (test: (one: Seen) => boolean) => () => [...seen.values()].every(test);
    try {
      if (cluster === undefined) throw new Error('there is nothing to fail over');
      for (const client of clients) {
        const one = new Seen();
        seen.set(client.language, one);
        const args = { endpoint, group: topicOf(client), topic: topicOf(client) };
        programs.push(await client.start('traffic', directory, args, (event) => one.add(event)));
      }
      await eventually(
        LIMIT_MS,
        'messages of all clients arrive',
        all(({ received }) => received.size > 10),
      );
      for (const how of Object.keys(ENDS)) {
        await failOver(cluster, how);
        const before = new Map([...seen.values()].map((one) => [one, one.sent.size + MESSAGES_BETWEEN]));
        const goesOn = all((one) => one.sent.size > (before.get(one) ?? 0));
        await eventually(LIMIT_MS, `all clients send after a master was ${how}`, goesOn);
      }
      // Each ends when all that it sent is acknowledged.
      await Promise.all(programs.map((program) => program.stop(LIMIT_MS)));
    } finally {
      for (const [client, { sent, failed, received, deliveries }] of seen) {
        const slowestSendMs = Math.max(...sent.values());
        const again = deliveries - received.size;
        reportMeasurements('grpc-failovers', { client, sent: sent.size, failed: failed.length, slowestSendMs, again });
      }
      for (const program of programs) program.kill();
      await proxied.stop();
      await removeTemporaryDirectory(directory);
    }
    for (const [client, one] of seen) {
      expect({ client, failed: one.failed, lost: one.lost() }).toEqual({ client, failed: [], lost: [] });
    }
  }, 1_200_000);
});
