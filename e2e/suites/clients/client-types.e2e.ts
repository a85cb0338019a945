import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@batonmq/admin';
import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RequestCode, writeJson } from '@batonmq/remoting';
import { goProgram, javaProgram, type OnEvent, type ProgramArguments } from '../../harness/client-programs';
import { brokersOf, masterOf, type Cluster } from '../../harness/cluster';
import { eventually } from '../../harness/deadline';
import { DeliveryTracker } from '../../harness/delivery-tracker';
import type { LineProgram } from '../../harness/line-program';
import { MqAdmin } from '../../harness/mqadmin';
import { openCluster } from '../../harness/open-cluster';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import type { Tool } from '../../harness/tools';
import { interopSuite } from '../../harness/jest/interop-suite';

/** The tested combinations of producer and consumer types. */
const KINDS = {
  SYNC: 'sends synchronously; push consumer',
  ASYNC: 'sends with a callback; lite pull consumer',
  BATCH: 'sends batches; pull consumer',
  ORDERED: 'chooses the queue; orderly push consumer',
  DELAYED: 'sends delayed messages; push consumer',
  TRANSACTIONAL: 'sends in transactions; push consumer',
  REQUEST: 'sends requests; push consumer that replies',
  BROADCAST: 'sends synchronously; broadcasting push consumer',
  FILTERED: 'sends with properties; push consumer with an SQL filter',
  POPPED: 'sends synchronously; push consumer that pops',
  TRACED: 'sends with a trace; push consumer that adds to it',
} as const;
type Kind = keyof typeof KINDS;
const ALL = Object.keys(KINDS) as Kind[];

const COUNT = 150;
const RATE = 8;
const LIMIT_MS = 300_000;
const BROKER = {
  enablePropertyFilter: 'true',
  enableConsumeQueueExt: 'true',
  transactionTimeOut: '1000',
  transactionCheckInterval: '1000',
};

type Start = (args: ProgramArguments, onEvent: OnEvent) => LineProgram;
interface Client {
  readonly name: string;
  readonly needs: readonly Tool[];
  readonly kinds: readonly Kind[];
  /** Whether the master is killed. */
  readonly failover: boolean;
  start(home: string): Promise<Start>;
}
const java = (version: '5.5.1' | '4.9.7', kinds: readonly Kind[]): Client => ({
  name: `Java client ${version}`,
  needs: ['jdk', 'maven'],
  kinds,
  failover: true,
  start: async (home) => {
    const start = await javaProgram(`client-${version}`, home);
    return (args, onEvent) => start('EveryKind', args, onEvent);
  },
});
const go = (name: string, kinds: readonly Kind[], failover: boolean): Client => ({
  name,
  needs: ['go'],
  kinds,
  failover,
  start: async (home) => {
    const start = await goProgram(home);
    return (args, onEvent) => start('everykind', args, onEvent);
  },
});
const CLIENTS: readonly Client[] = [
  java('5.5.1', ALL),
  java(
    '4.9.7',
    ALL.filter((kind) => kind !== 'POPPED'),
  ),
  go('Go client v2', ['SYNC', 'BATCH', 'ORDERED', 'DELAYED', 'TRANSACTIONAL', 'BROADCAST', 'FILTERED'], true),
  // Version 2.1.2 panics when a connection breaks under a send with a callback, and requests are such.
  go('Go client v2 without a failover', ['ASYNC', 'REQUEST'], false),
];

/** Acks and deliveries of one combination. */
class KindTracker extends DeliveryTracker {
  readonly inQueues = new Map<number, number[]>();
  readonly taken = new Set<number>();
  beforeTheKill = 0;
  /** Of the message that came first. */
  firstId = '';

  constructor() {
    super(COUNT);
  }

  take(n: number, queue: number): void {
    if (!this.taken.has(n)) this.inQueues.set(queue, [...(this.inQueues.get(queue) ?? []), n]);
    this.taken.add(n);
    this.deliver(n);
  }
}

describe.each(CLIENTS)('$name', ({ needs, kinds, failover, start }) => {
  interopSuite('G19: each kind of producer and consumer', needs, () => {
    const courses = new Map<string, KindTracker>(kinds.map((kind) => [kind, new KindTracker()]));
    const wanted = (kind: string): number => (kind === 'FILTERED' ? COUNT / 2 : COUNT);
    let directory: string;
    let cluster: Cluster;

    // All at once, and one failover for all: a JVM for each would take an hour.
    beforeAll(async () => {
      directory = await temporaryDirectory('every-kind');
      const home = join(directory, 'client');
      mkdirSync(home);
      const begin = await start(home);
      cluster = await openCluster({
        directory: join(directory, 'cluster'),
        nameServers: 1,
        brokers: 2,
        brokerProperties: BROKER,
      });
      for (const kind of kinds) await cluster.createTopic(`Every${kind}`, 4);
      if (kinds.includes('POPPED')) await enablePopMode(cluster, 'EveryPOPPED');
      const program = begin(
        { namesrv: cluster.namesrvAddress, prefix: 'Every', kinds: kinds.join(), count: COUNT, rate: RATE },
        (event) => {
          const course = courses.get(String(event['kind']));
          const n = Number(event['n']);
          if (event.event === 'acked') course?.acknowledge({ n, sentAt: 0, at: 0, by: undefined });
          if (event.event !== 'consumed' || course === undefined) return;
          course.take(n, Number(event['queue']));
          course.firstId ||= String(event['id']);
        },
      );
      try {
        const all = [...courses];
        const isUnderway = (): boolean => all.every(([, one]) => one.taken.size > 20);
        await program.whileRunning(eventually(LIMIT_MS, 'some messages of each kind', isUnderway));
        const traced = courses.get('TRACED');
        if (traced !== undefined) await waitForTrace(cluster, traced.firstId);
        for (const [, one] of all) one.beforeTheKill = one.taken.size;
        if (failover) await cluster.kill((await masterOf(cluster)).name, 'SIGKILL');
        await program.first('sent', LIMIT_MS);
        await eventually(LIMIT_MS, 'all messages', () =>
          all.every(([kind, one]) => one.taken.size >= wanted(kind)),
        ).catch(() => undefined); // the individual tests report what is missing
        await program.stop();
      } finally {
        program.kill();
      }
    });

    afterAll(async () => {
      await cluster?.stop();
      await removeTemporaryDirectory(directory);
    });

    it.each(kinds.map((kind) => [kind, KINDS[kind]] as const))('%s: %s: nothing is lost', async (kind) => {
      const course = courses.get(kind) as KindTracker;
      const { acknowledged, consumed, foreign, lost } = course.report();
      expect({ acknowledged, consumed, foreign }).toEqual({
        acknowledged: COUNT,
        consumed: wanted(kind),
        foreign: 0,
      });
      expect(lost.every((n) => kind === 'FILTERED' && n % 2 === 1)).toBe(true);
      expect(course.beforeTheKill).toBeLessThan(wanted(kind));
      if (kind === 'TRACED') await expectTrace(cluster, join(directory, 'mqadmin'), course.firstId);
      if (kind !== 'ORDERED') return;
      expect(course.inQueues.size).toBe(4);
      for (const numbers of course.inQueues.values()) expect(numbers).toEqual([...numbers].sort((a, b) => a - b));
    });
  });
});

/** Java clients write traces in the background, and drop them while their route to the trace topic is stale. */
async function waitForTrace(cluster: Cluster, messageId: string): Promise<void> {
  const admin = new Admin({ nameServers: cluster.namesrvAddress });
  try {
    await eventually(30_000, 'the trace of a message', async () => {
      const traces = await admin.messages.traces(messageId);
      return new Set(traces.map(({ type }) => type)).size === 2;
    });
  } finally {
    await admin.stop();
  }
}

async function expectTrace(cluster: Cluster, directory: string, messageId: string): Promise<void> {
  const admin = await MqAdmin.in(directory);
  const asked = ['-n', cluster.namesrvAddress, '-i', messageId];
  await eventually(30_000, 'who sent and who got a message', async () => {
    const shown = await admin.run('queryMsgTraceById', ...asked).catch(() => '');
    return /Pub +EveryTRACED-p .*success/.test(shown) && /Sub +EveryTRACED .*success/.test(shown);
  });
}

/** Equivalent to mqadmin setConsumeMode on every broker. */
async function enablePopMode(cluster: Cluster, topic: string): Promise<void> {
  const client = new RemotingClient(nodeHost(silentLog));
  const body = writeJson({ topic, consumerGroup: topic, mode: 'POP', popShareQueueNum: 0 });
  for (const { address } of brokersOf(cluster)) {
    const response = await client.invoke(address, { code: RequestCode.SET_MESSAGE_REQUEST_MODE, body }, 30_000);
    expect([response.code, response.remark]).toEqual([0, undefined]);
  }
  await client.stop();
}
