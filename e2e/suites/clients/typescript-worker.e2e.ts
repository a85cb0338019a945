import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Producer, PullConsumer, Worker, type MessageHandler, type WorkerOptions } from '@batonmq/client';
import { main as mqadmin } from '@batonmq/mqadmin';
import { eventually } from '../../harness/deadline';
import { JavaBrokerOnStore } from '../../harness/java-standalone';
import { interopSuite } from '../../harness/jest/interop-suite';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';

const LIMIT_MS = 90_000;

for (const version of ['5.5.1', '5.4.0'] as const) {
  interopSuite(`a Worker at RocketMQ's broker ${version}`, ['jdk', 'maven'], () => atBroker(version));
}

function atBroker(version: '5.5.1' | '5.4.0'): void {
  let directory: string;
  let broker: JavaBrokerOnStore;
  let producer: Producer;

  const where = (topic: string) => ({ nameServers: broker.namesrvAddress, group: `workers-of-${topic}`, topic });

  async function work(topic: string, options: Partial<WorkerOptions>, handler: MessageHandler) {
    const worker = new Worker({ ...where(topic), ...options }, handler).on('error', () => {});
    await worker.start();
    return worker;
  }

  beforeAll(async () => {
    directory = await temporaryDirectory('typescript-worker');
    const properties = { mappedFileSizeCommitLog: String(16 << 20) };
    broker = await JavaBrokerOnStore.open(join(directory, 'store'), directory, properties, `server-${version}`);
    // A timed-out attempt may have stored its messages, and these tests expect exact counts.
    producer = new Producer({ nameServers: broker.namesrvAddress, attemptTimeoutMs: 120_000, sendTimeoutMs: 240_000 });
  });

  afterAll(async () => {
    await producer?.stop();
    await broker?.kill();
    await removeTemporaryDirectory(directory);
  });

  it('runs each job once, also one that outlasts its lease', async () => {
    const bodies = Array.from({ length: 200 }, (_, index) => String(index));
    await producer.send({ topic: 'many', body: 'long' });
    await producer.sendBatch(bodies.map((body) => ({ topic: 'many', body })));
    const started: string[] = [];
    let isDone = false;
    await using _ = await work('many', { concurrency: 64 }, async ({ body }) => {
      started.push(String(body));
      if (String(body) !== 'long') return;
      // Long enough for the broker to redeliver whatever was neither renewed nor acknowledged.
      await setTimeout(25_000);
      isDone = true;
    });
    await eventually(LIMIT_MS, 'the long job', () => isDone);
    expect(started.sort()).toEqual([...bodies, 'long'].sort());
  });

  it('retries a job and stores its dead letter, which only a redrive to the topic delivers again', async () => {
    const attempts: number[] = [];
    await producer.send({ topic: 'hard', body: 'job' });
    await using _ = await work('hard', { maxRetries: 1, retryDelayMs: 1000 }, ({ attempt }) => {
      if (attempts.push(attempt) <= 2) throw new Error('no printer');
    });
    const { group, nameServers } = where('hard');
    await using dead = new PullConsumer({ ...where('dead'), topic: `%DLQ%${group}` }).on('error', () => {});
    expect(await dead.receive({ timeoutMs: LIMIT_MS })).toMatchObject([{ topic: 'hard', failureReason: 'no printer' }]);

    const redrive = (...more: string[]) =>
      mqadmin(['redriveDeadLetters', '-n', nameServers, '-g', group, ...more], { out: () => {}, error: () => {} });
    expect(await redrive()).toBe(2);
    expect(await redrive('-t', 'hard')).toBe(0);
    await eventually(LIMIT_MS, 'the redriven job', () => attempts.length === 3);
    expect(attempts).toEqual([1, 2, 1]);
  });

  it('returns a job at a stop, which counts as an attempt before 5.5', async () => {
    const attempts: number[] = [];
    await producer.send({ topic: 'moved', body: 'job' });
    await using first = await work('moved', { stopTimeoutMs: 100 }, ({ attempt }, { signal }) => {
      attempts.push(attempt);
      return once(signal, 'abort');
    });
    await eventually(LIMIT_MS, 'the job', () => attempts.length === 1);
    await first.stop();
    await using _ = await work('moved', {}, ({ attempt }) => attempts.push(attempt));
    await eventually(LIMIT_MS, 'the returned job', () => attempts.length === 2);
    expect(attempts).toEqual([1, version === '5.5.1' ? 1 : 2]);
  });
}
