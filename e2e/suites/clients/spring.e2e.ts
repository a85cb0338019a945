import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { javaProgram } from '../../harness/client-programs';
import { masterOf, type Cluster } from '../../harness/cluster';
import { eventually } from '../../harness/deadline';
import { DeliveryTracker } from '../../harness/delivery-tracker';
import type { LineProgram, ProgramEvent } from '../../harness/line-program';
import { reportMeasurements } from '../../harness/measurements';
import { openCluster } from '../../harness/open-cluster';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const QUEUES = 4;
/** More keys than queues, so that a wrong queue count changes the mapping. Message n has the key n % KEYS. */
const KEYS = 8;
/** Messages of each kind that must be consumed before the kill, and again after it. */
const PER_PHASE = 5 * KEYS;
const LIMIT_MS = 60_000;
const BROKER = { transactionTimeOut: '1000', transactionCheckInterval: '1000' };

/** Each kind of send has a topic of its name. `queueOf` is the framework's mapping from Java's hash code of a key. */
const APPLICATIONS = [
  {
    name: 'rocketmq-spring-boot-starter 2.3.6',
    artifacts: 'spring-boot-starter-2.3.6',
    main: 'SpringStarter',
    kinds: ['sync', 'async', 'ordered', 'delayed', 'transactional'],
    orderedKind: 'ordered',
    queueOf: (key: number) => String(key).charCodeAt(0) % QUEUES,
  },
  {
    name: 'Spring Cloud Stream binder 2023.0.3.3',
    artifacts: 'spring-cloud-stream-2023.0.3.3',
    main: 'StreamBinder',
    kinds: ['partitioned'],
    orderedKind: 'partitioned',
    queueOf: (key: number) => key % QUEUES,
  },
] as const;

/** The sends and deliveries of one kind. */
class KindTracker extends DeliveryTracker {
  /** The queue of each number, in the order of first delivery. */
  readonly queues = new Map<number, number>();
  rejected = 0;

  constructor() {
    super(Infinity);
  }

  record({ event, n, queue }: ProgramEvent): void {
    if (event === 'acked') this.acknowledge({ n: Number(n), sentAt: 0, at: 0, by: undefined });
    if (event === 'rejected') this.rejected++;
    if (event !== 'consumed') return;
    this.deliver(Number(n));
    this.queues.set(Number(n), Number(queue));
  }
}

describe.each(APPLICATIONS)('$name', ({ name, artifacts, main, kinds, orderedKind, queueOf }) => {
  interopSuite('with default client settings, when the master is killed', ['jdk', 'maven'], () => {
    const trackers = new Map<string, KindTracker>(kinds.map((kind) => [kind, new KindTracker()]));
    const trackerOf = (kind: string) => trackers.get(kind) as KindTracker;
    let directory: string;
    let cluster: Cluster;
    let program: LineProgram;

    /** Waits until messages of every kind that are sent from now on have been consumed. */
    async function traffic(when: string): Promise<void> {
      const goals = [...trackers].map(([kind, one]) => ({ kind, one, n: one.acknowledgements.length + PER_PHASE }));
      const consumed = goals.map(({ kind, one, n }) =>
        eventually(LIMIT_MS, `${kind} message ${n} ${when}`, () => one.queues.has(n)),
      );
      await Promise.race([Promise.all(consumed), program.first('sent', 2 * LIMIT_MS)]);
    }

    beforeAll(async () => {
      directory = await temporaryDirectory('spring');
      const home = join(directory, 'client');
      mkdirSync(home);
      const start = await javaProgram(artifacts, home);
      cluster = await openCluster({ directory: join(directory, 'cluster'), brokerProperties: BROKER });
      for (const kind of kinds) await cluster.createTopic(kind, QUEUES);
      program = start(main, { namesrv: cluster.namesrvAddress, queues: QUEUES, keys: KEYS }, (event) =>
        trackers.get(String(event['kind']))?.record(event),
      );
      await traffic('before the kill');
      await cluster.kill((await masterOf(cluster)).name, 'SIGKILL');
      await traffic('after the kill');
      await program.invoke('finish', 'sent', LIMIT_MS);
      // The tests report what is missing.
      await eventually(LIMIT_MS, 'all messages', () => [...trackers.values()].every(({ complete }) => complete)).catch(
        () => undefined,
      );
      await program.stop();
      for (const [kind, one] of trackers) {
        reportMeasurements('spring', { name, kind, rejected: one.rejected, ...one.report() });
      }
    });

    afterAll(async () => {
      program?.kill();
      await cluster?.stop();
      await removeTemporaryDirectory(directory);
    });

    it.each(kinds)('loses no %s message', (kind) => {
      expect(trackerOf(kind).report()).toMatchObject({ lost: [], foreign: 0 });
    });

    it('keeps each key in the queue that its hash code selects', () => {
      const misplaced = [...trackerOf(orderedKind).queues].filter(([n, queue]) => queue !== queueOf(n % KEYS));
      expect(misplaced).toEqual([]);
    });

    it('delivers the messages of each key in order', () => {
      const delivered = [...trackerOf(orderedKind).queues.keys()];
      for (let key = 0; key < KEYS; key++) {
        const numbers = delivered.filter((n) => n % KEYS === key);
        expect(numbers).toEqual([...numbers].sort((a, b) => a - b));
      }
    });
  });
});
