import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { javaProgram } from '../../harness/client-programs';
import { eventually } from '../../harness/deadline';
import { freePorts } from '../../harness/free-ports';
import type { LineProgram } from '../../harness/line-program';
import { MqAdmin } from '../../harness/mqadmin';
import { ServerProcess } from '../../harness/deployment';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const TOPIC = 'fixed-queues';
const QUEUES = 4;
/** The tool leaves a gap in the logical offsets, which continue here on the new broker. */
const MOVED_OFFSET = 10_000;

interopSuite('static topics with mqadmin and the Java client 5.4.0', ['jdk', 'maven'], () => {
  let directory: string;
  let namesrv: string;
  let admin: MqAdmin;
  let start: Awaited<ReturnType<typeof javaProgram>>;
  const processes: ServerProcess[] = [];

  beforeAll(async () => {
    directory = await temporaryDirectory('static-topics');
    admin = await MqAdmin.in(join(directory, 'mqadmin'));
    mkdirSync(join(directory, 'client'));
    start = await javaProgram('client-5.4.0', join(directory, 'client'));
    const port = await freePorts(10);
    namesrv = `127.0.0.1:${port}`;
    const run = (program: 'mqbroker' | 'mqnamesrv', name: string, properties: Record<string, string>) => {
      const one = ServerProcess.withKeys(program, join(directory, name), properties);
      processes.push(one);
      return one.start();
    };
    await run('mqnamesrv', 'namesrv', { listenPort: String(port) });
    for (const [at, brokerName] of ['broker-a', 'broker-b'].entries()) {
      await run('mqbroker', brokerName, {
        brokerName,
        namesrvAddr: namesrv,
        brokerIP1: '127.0.0.1',
        brokerId: '0',
        brokerRole: 'ASYNC_MASTER',
        listenPort: String(port + 3 + 4 * at),
        storePathRootDir: join(directory, brokerName, 'store'),
      });
    }
    await eventually(60_000, 'both brokers', async () => {
      const printed = await admin.run('clusterList', '-n', namesrv).catch(() => '');
      return printed.includes('broker-a') && printed.includes('broker-b');
    });
  });

  afterAll(async () => {
    for (const one of processes) await one.kill();
    await removeTemporaryDirectory(directory);
  });

  it('a queue moves to another broker under load, and nothing is lost', async () => {
    const create = ['-n', namesrv, '-t', TOPIC, '-qn', String(QUEUES), '-b', 'broker-a'];
    expect(await admin.run('updateStaticTopic', ...create)).toContain('new mapping data');
    const target = { namesrv, topic: TOPIC };
    const seen = new Map<number, { queue: number; offset: number }>();
    const consumer = start('Consumer', { ...target, group: 'static' }, (event) => {
      if (event.event === 'consumed') {
        seen.set(Number(event['n']), { queue: Number(event['queue']), offset: Number(event['offset']) });
      }
    });
    let producer: LineProgram | undefined;
    try {
      await consumer.first('ready', 60_000);
      const acknowledged: number[] = [];
      const givenUp: number[] = [];
      // It sends until it is killed, however long the move takes.
      producer = start(
        'Producer',
        { ...target, group: 'p', count: 1e6, rate: 60, giveUpMs: 240_000 },
        ({ event, n }) => {
          if (event === 'ack') acknowledged.push(Number(n));
          if (event === 'gaveUp') givenUp.push(Number(n));
        },
      );
      await eventually(60_000, 'some messages', () => seen.size > 200);
      const movedQueues = (): number =>
        new Set([...seen.values()].filter(({ offset }) => offset >= MOVED_OFFSET).map(({ queue }) => queue)).size;
      expect(movedQueues()).toBe(0);
      await admin.run('remappingStaticTopic', '-n', namesrv, '-t', TOPIC, '-b', 'broker-b');
      await eventually(90_000, 'messages in every moved queue', () => movedQueues() === QUEUES);
      const lastSent = Math.max(...acknowledged);
      await eventually(
        90_000,
        'the sends of the move',
        () => acknowledged.filter((n) => n <= lastSent).length + givenUp.length > lastSent,
      );
      producer.kill();
      await producer.end();
      expect(givenUp).toEqual([]);
      await eventually(90_000, 'all messages', () => acknowledged.every((n) => seen.has(n)));
      const route = await admin.run('topicRoute', '-n', namesrv, '-t', TOPIC);
      expect(route).toMatch(/"broker-b":\s*{[^]*"currIdMap":\s*{\s*"?0"?:/);
    } finally {
      producer?.kill();
      consumer.kill();
    }
  });
});
