import { Admin } from '@batonmq/admin';
import { Consumer, Producer, SimpleConsumer } from '@batonmq/client';
import { codeOf } from '@batonmq/host';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/traffic';

const topic = 'videos';
const group = 'encoders';
const READING_INTERVAL_MS = 10_000;

function ignoreStop(error: unknown): void {
  if (codeOf(error) !== 'STOPPED') throw error;
}

/** Starts workers that can run many jobs at once. Each job takes the time that its message names. */
async function startWorkers(kind: 'pull' | 'pop') {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1, pace: 'default' });
  await cluster.start();
  await cluster.createTopic(topic, 2);
  const { world } = cluster;
  const options = { host: cluster.client('application'), nameServers: cluster.namesrvAddress };
  const work = ({ body }: { body: Buffer }) =>
    new Promise<void>((resolve) => void world.after(Number(String(body)), resolve));

  async function keepPopping(consumer: SimpleConsumer): Promise<never> {
    for (;;) {
      const messages = await consumer.receive();
      for (const message of messages) void work(message).then(() => consumer.acknowledge(message));
    }
  }

  async function deploy(): Promise<Consumer | SimpleConsumer> {
    const consumer =
      kind === 'pull'
        ? new Consumer({ ...options, group, topic, concurrency: 64 }, work)
        : new SimpleConsumer({ ...options, group, topic, invisibleMs: 3_600_000 });
    await settle(cluster, consumer.start());
    if (consumer instanceof SimpleConsumer) void keepPopping(consumer).catch(ignoreStop);
    return consumer;
  }

  let deployed = await deploy();
  async function redeploy(): Promise<void> {
    await settle(cluster, deployed.stop());
    await world.run(300_000);
    deployed = await deploy();
  }

  const producer = new Producer(options);
  const admin = new Admin(options);
  /** Sends a job, unless `jobMs` is undefined, before each reading. @returns all that `doctor` said about the group */
  async function watch(durationMs: number, jobMs?: number): Promise<string[]> {
    const kinds = new Set<string>();
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += READING_INTERVAL_MS) {
      if (jobMs !== undefined) await settle(cluster, producer.send({ topic, body: String(jobMs) }));
      await world.run(READING_INTERVAL_MS);
      const { findings, warnings } = await settle(cluster, admin.doctor({ gracePeriodMs: 0 }));
      for (const { kind: found, values } of [...findings, ...warnings]) if (values['group'] === group) kinds.add(found);
    }
    return [...kinds];
  }

  const watchOneJob = async (jobMs: number, durationMs = jobMs): Promise<string[]> => [
    ...(await watch(READING_INTERVAL_MS, jobMs)),
    ...(await watch(durationMs)),
  ];
  return { world, watch, watchOneJob, redeploy };
}

describe.each(['pull', 'pop'] as const)('%s workers that have finished a long job', (kind) => {
  it('raise nothing during a steady stream of them, or for a single one after it', async () => {
    const { watch, watchOneJob } = await startWorkers(kind);
    await watch(110_000, 100_000);
    expect(await watch(1_200_000, 100_000)).toEqual([]);
    expect(await watch(120_000)).toEqual([]);
    expect(await watchOneJob(100_000)).toEqual([]);
  });

  it('raise nothing for the next one, however much later it comes', async () => {
    const { world, watchOneJob } = await startWorkers(kind);
    expect(await watchOneJob(600_000)).toEqual(['group-stuck']);
    await world.run(1_800_000);
    expect(await watchOneJob(600_000)).toEqual([]);
  });

  it('raise nothing after they have been offline', async () => {
    const { watchOneJob, redeploy } = await startWorkers(kind);
    await watchOneJob(100_000, 120_000);
    await redeploy();
    expect(await watchOneJob(100_000)).toEqual([]);
  });

  it('are reported when a job takes far longer', async () => {
    const { watchOneJob } = await startWorkers(kind);
    await watchOneJob(100_000, 120_000);
    expect(await watchOneJob(3_000_000, 240_000)).toEqual(['group-stuck']);
  });

  it('are watched closely again after they have been fast for a while', async () => {
    const { watch, watchOneJob } = await startWorkers(kind);
    await watchOneJob(300_000, 320_000);
    // The broker measures only the jobs that one of its samples meets.
    await watch(1_000_000, 2000);
    expect(await watchOneJob(3_000_000, 70_000)).toEqual(['group-stuck']);
  });
});
