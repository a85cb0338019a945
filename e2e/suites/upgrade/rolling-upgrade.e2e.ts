import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Admin } from '@batonmq/admin';
import { AdminQueries } from '../../harness/admin-queries';
import { eventually } from '../../harness/deadline';
import {
  Deployment,
  LOG_FILE_BYTES,
  bodyOf,
  groupWhen,
  inSync,
  masterOf,
  startAll,
  type ServerProcess,
} from '../../harness/deployment';
import { latestRelease } from './support/latest-release';
import { oldBuild } from './support/old-build';
import { E2E_ROOT, withTemporaryDirectory } from '../../harness/paths';
import { cliOf } from '../../harness/test-process';

const ROOT = join(E2E_ROOT, '..');
const TOPIC = 'Orders';
const LIMIT_MS = 60_000;

const release = latestRelease(ROOT);
const build = oldBuild(release);
const origin = build === undefined ? `this build (the clone lacks ${release})` : release;
if (build === undefined) console.warn(`Not tested against ${release}: run "git fetch --unshallow" to get it.`);

const FILE_SIZES = { mappedFileSizeCommitLog: LOG_FILE_BYTES, mappedFileSizeConsumeQueue: 60_000 };
const VARIANTS: { name: string; keys: Record<string, boolean> }[] = [
  { name: 'with allAckInSyncStateSet', keys: { allAckInSyncStateSet: true } },
  { name: 'without any durability key', keys: {} },
];

/** Topics, groups and offsets created during the upgrade. Every broker must have them, whichever build created them. */
class Tables {
  private made = 0;

  constructor(
    private readonly admin: Admin,
    private readonly queries: AdminQueries,
    private readonly brokers: readonly ServerProcess[],
  ) {}

  get latestTopic(): string {
    return `Stage-${this.made}`;
  }

  /** One more of each. Resolves when all replicas have it. */
  async grow(): Promise<void> {
    const { admin } = this;
    const { address } = await masterOf(admin, this.brokers);
    const number = ++this.made;
    const topic = `Stage-${number}`;
    await eventually(LIMIT_MS, `${topic} is made`, async () => {
      await admin.createTopic(address, topic, number);
      await admin.groups.save(address, { groupName: `readers-${number}`, retryMaxTimes: number });
      await admin.groups.commit(address, `readers-${number}`, { topic: TOPIC, queueId: 0, brokerName: '' }, number);
      return true as const;
    });
    await this.areWhole();
  }

  /** No replica lacks anything. */
  async areWhole(): Promise<void> {
    const due = Array.from({ length: this.made }, (_, index) => {
      const number = index + 1;
      return { topic: `Stage-${number}`, queues: number, retries: number, offsets: `{"0":${number}}` };
    });
    for (const { name, address } of this.brokers) {
      await eventually(LIMIT_MS, `${name} has all tables`, async () => {
        expect(await this.of(address)).toEqual(due);
        return true as const;
      });
    }
  }

  private async of(address: string): Promise<unknown[]> {
    const { admin } = this;
    const topics = await admin.topics.configs(address);
    const groups = await admin.groups.configs(address);
    const rows = [];
    for (let number = 1; number <= this.made; number++) {
      const topic = `Stage-${number}`;
      const group = `readers-${number}`;
      rows.push({
        topic,
        queues: topics.find(({ topicName }) => topicName === topic)?.writeQueueNums,
        retries: groups.find(({ groupName }) => groupName === group)?.retryMaxTimes,
        // Consumer progress requests are forwarded to the master.
        offsets: await this.queries.consumerOffsets(address, TOPIC, group),
      });
    }
    return rows;
  }
}

/**
 * Merges the journal of a killed broker into its JSON files. The command may find nothing to do, because a running
 * broker also rewrites those files within seconds of a change.
 */
function checkpointMetadata(broker: ServerProcess): void {
  const bin = cliOf('mqbroker');
  const command = [bin, 'checkpointMetadata', '-c', join(broker.directory, 'conf')];
  const { status, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
}

/** Stops a node once that is safe, and restarts it on the same files with another build. */
async function replace(
  admin: Admin,
  part: ServerProcess,
  by: string | undefined,
  signal: 'SIGTERM' | 'SIGKILL',
  latestTopic?: string,
): Promise<void> {
  await eventually(LIMIT_MS, `${part.name} is safe to stop`, async () => {
    const risks = await admin.stopRisks(part.address);
    if (risks.length > 0) throw new Error(risks.map(({ text }) => text).join('; '));
    return true as const;
  });
  await part.kill(signal);
  if (signal === 'SIGKILL') checkpointMetadata(part);
  if (latestTopic !== undefined) {
    expect(readFileSync(join(part.directory, 'store/config/topics.json'), 'utf8')).toContain(`"${latestTopic}"`);
  }
  part.build = by;
  await part.start();
}

test.each(VARIANTS)(`an upgrade from ${origin} and its rollback lose nothing, $name`, ({ keys }) =>
  withTemporaryDirectory('upgrade', async (directory) => {
    const deployment = new Deployment(directory, { ...FILE_SIZES, ...keys });
    const queries = new AdminQueries();
    try {
      const { names } = await deployment.nameServers(1, 0);
      const { processes: peers, controllers } = await deployment.controllers(3);
      const nameServers = names.map(({ address }) => address).join(';');
      const brokers = await deployment.brokers(3, nameServers, controllers, { shutdownWaitTimeSeconds: 1 });
      const all = [...names, ...peers, ...brokers];
      for (const part of all) part.build = build;
      await startAll(all);
      const admin = deployment.admin(nameServers, controllers);
      const group = await groupWhen(admin, '3 in sync', inSync(3));
      await admin.createTopic(group.masterAddress as string, TOPIC, 4);
      const tables = new Tables(admin, queries, brokers);

      const producer = deployment.producer(nameServers, 60_000);
      const sent: string[] = [];
      let sending = true;
      const traffic = (async () => {
        for (let i = 0; sending; i++) {
          await producer.send({ topic: TOPIC, body: bodyOf(`${i}`) });
          sent.push(`${i}`);
        }
      })();
      // Offsets are committed in it.
      await eventually(LIMIT_MS, 'there are messages', () => sent.length >= 100);
      const complete = async (): Promise<void> => {
        const soFar = [...sent];
        await deployment.read(nameServers, TOPIC, (bodies) => soFar.every((body) => bodies.has(body)));
        await tables.areWhole();
      };
      /** Failover must also work between old and new builds. */
      const killMaster = async (): Promise<void> => {
        const master = await masterOf(admin, brokers);
        const { masterEpoch } = await groupWhen(admin, 'all are in sync', inSync(3));
        await master.kill();
        await groupWhen(admin, 'another master', (now) => now.masterEpoch > masterEpoch && now.inSync.length >= 1);
        await master.start();
        await groupWhen(admin, 'all are in sync again', inSync(3));
      };
      const replaceControllers = async (by: string | undefined): Promise<void> => {
        for (const [index, peer] of peers.entries()) {
          await replace(admin, peer, by, 'SIGTERM');
          if (index === 1) await killMaster();
        }
      };
      const replaceNameServer = async (by: string | undefined): Promise<void> => {
        const [name] = names as [ServerProcess];
        await name.kill('SIGTERM');
        name.build = by;
        await name.start();
        await eventually(
          LIMIT_MS,
          'the brokers have registered',
          async () => (await admin.brokers.find()).length === 3,
        );
      };
      const replaceBrokers = async (by: string | undefined, isRollback: boolean): Promise<void> => {
        for (const [index, broker] of brokers.entries()) {
          await tables.grow();
          const signal = isRollback && index === 0 ? 'SIGKILL' : 'SIGTERM';
          await replace(admin, broker, by, signal, tables.latestTopic);
          if (index === 1) await killMaster();
        }
      };
      // The order of docs/operations/upgrade.md. Within a step, a leader or master need not be last, because any may
      // fail early.
      const steps = [replaceControllers, replaceNameServer, replaceBrokers];
      for (const isRollback of [false, true]) {
        const by = isRollback ? build : undefined;
        for (const step of isRollback ? steps.toReversed() : steps) await step(by, isRollback);
        await groupWhen(admin, 'all are in sync', inSync(3));
        await tables.grow();
        await complete();
      }
      sending = false;
      await traffic;
      await complete();
    } finally {
      await queries.stop();
      await deployment.stop();
    }
  }),
);
