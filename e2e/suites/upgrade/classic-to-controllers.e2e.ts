import type { Admin } from '@batonmq/admin';
import { Consumer } from '@batonmq/client';
import { AdminQueries } from '../../harness/admin-queries';
import { eventually } from '../../harness/deadline';
import {
  GROUP,
  bodyOf,
  groupWhen,
  inSync,
  startAll,
  type Deployment,
  type ServerProcess,
} from '../../harness/deployment';
import { TOPIC, addresses, failOver, onGuideDefaults } from '../../harness/ready-deployment';

/**
 * Migrates a static master/slave pair to controller mode as the deployment guide describes: stop both, add the keys,
 * start. Test names start with the guarantee's number.
 */

const LIMIT_MS = 30_000;
const COUNT = 300;
const textOf = (n: number): string => `m${n}`;
const range = (from: number, to: number): string[] => Array.from({ length: to - from }, (_, i) => textOf(from + i));

class ClassicPair {
  private constructor(
    private readonly deployment: Deployment,
    readonly names: string,
    private readonly controllers: string,
    readonly admin: Admin,
    readonly master: ServerProcess,
    readonly slave: ServerProcess,
  ) {}

  /** Starts the pair and creates the topic. */
  static async start(deployment: Deployment): Promise<ClassicPair> {
    const { names, controllers } = await deployment.nameServers(1, 1);
    const classic = { enableControllerMode: false, controllerAddr: '' };
    const at = addresses(names);
    const [master, slave] = (await deployment.brokers(2, at, controllers, classic)) as [ServerProcess, ServerProcess];
    master.configure({ brokerId: 0, brokerRole: 'SYNC_MASTER', inSyncReplicas: 2 });
    slave.configure({ brokerId: 1, brokerRole: 'SLAVE' });
    await startAll([...names, master, slave]);
    const admin = deployment.admin(at, controllers);
    await eventually(LIMIT_MS, 'the topic is created', async () => {
      await admin.createTopic(master.address, TOPIC, 4);
      return true;
    });
    return new ClassicPair(deployment, at, controllers, admin, master, slave);
  }

  async send(texts: readonly string[], delayMs?: number): Promise<void> {
    const producer = this.deployment.producer(this.names);
    for (const text of texts) {
      await producer.send({ topic: TOPIC, body: bodyOf(text), ...(delayMs === undefined ? {} : { delayMs }) });
    }
  }

  /** Consumes a number of messages in the group `workers`. */
  async work(enough: (bodies: ReadonlySet<string>) => boolean): Promise<string[]> {
    const bodies: string[] = [];
    const options = { nameServers: this.names, group: 'workers', topic: TOPIC, concurrency: 1 };
    const consumer = new Consumer(options, ({ body }) => void bodies.push(String(body)));
    await consumer.start();
    await eventually(LIMIT_MS, 'enough work is done', () => enough(new Set(bodies)));
    await consumer.stop();
    return bodies;
  }

  /** The slave has the whole log, and the offsets of groups, which it copies every second. */
  async aligned(): Promise<void> {
    const queries = new AdminQueries();
    const shown = async ({ address }: ServerProcess): Promise<string> =>
      `${await queries.logEnd(address)} ${await queries.consumerOffsets(address, TOPIC, 'workers')}`;
    await eventually(LIMIT_MS, 'both are level', async () => (await shown(this.master)) === (await shown(this.slave)));
    await queries.stop();
  }

  /** The keys of the guide, for the next start. */
  addKeys(): void {
    for (const part of [this.master, this.slave]) {
      part.configure({ enableControllerMode: true, controllerAddr: this.controllers, inSyncReplicas: 1 });
    }
  }

  async expectAll(texts: readonly string[]): Promise<void> {
    const found = await this.deployment.read(this.names, TOPIC, (bodies) => texts.every((text) => bodies.has(text)));
    expect(new Set(found).size).toBeGreaterThanOrEqual(texts.length);
  }

  async failOver(): Promise<void> {
    const producer = this.deployment.producer(this.names);
    await failOver({ admin: this.admin, brokers: [this.master, this.slave], producer });
  }
}

test(
  'G24: aligned logs: messages, offsets and delayed messages are kept, and the slave can take over',
  onGuideDefaults(async (deployment) => {
    const pair = await ClassicPair.start(deployment);
    await pair.send(range(0, COUNT));
    const before = await pair.work((bodies) => bodies.size >= COUNT / 3);
    await pair.send(['delayed'], 8000);
    await pair.aligned();
    await pair.master.kill('SIGTERM');
    await pair.slave.kill('SIGTERM');
    pair.addKeys();
    await startAll([pair.master, pair.slave]);
    await groupWhen(pair.admin, 'in sync', inSync(2));
    const wanted = [...range(0, COUNT), 'delayed'].filter((text) => !before.includes(text));
    const after = await pair.work((bodies) => wanted.every((text) => bodies.has(text)));
    expect(after.filter((text) => before.includes(text))).toEqual([]);
    await pair.failOver();
    await pair.expectAll([...range(0, COUNT), 'delayed', 'after']);
  }),
);

describe('G25: logs that are not aligned', () => {
  const unaligned = async (deployment: Deployment): Promise<ClassicPair> => {
    const pair = await ClassicPair.start(deployment);
    await pair.send(range(0, 100));
    await pair.aligned();
    await pair.slave.kill('SIGTERM');
    pair.master.configure({ inSyncReplicas: 1 });
    await pair.master.kill('SIGTERM');
    await pair.master.start();
    await pair.send(range(100, 200));
    await pair.master.kill('SIGTERM');
    pair.addKeys();
    return pair;
  };

  test(
    'the master first: nothing is lost',
    onGuideDefaults(async (deployment) => {
      const pair = await unaligned(deployment);
      await pair.master.start();
      await groupWhen(pair.admin, 'it leads', inSync(1));
      await pair.slave.start();
      await groupWhen(pair.admin, 'in sync', inSync(2));
      await pair.failOver();
      await pair.expectAll(range(0, 200));
    }),
  );

  test(
    'slave first: the old master logs what it truncates, and where it has saved it',
    onGuideDefaults(async (deployment) => {
      const pair = await unaligned(deployment);
      await pair.slave.start();
      await groupWhen(pair.admin, 'the slave leads', inSync(1));
      await pair.master.start();
      await groupWhen(pair.admin, 'in sync', inSync(2));
      expect(pair.master.output).toMatch(/"bytes":\d+,"path":"[^"]*cut-tail.*truncating the log where it diverges/);
      await pair.expectAll(range(0, 100));
    }),
  );

  test(
    'slave first, with allAckInSyncStateSet: the old master does not truncate, and has all messages when elected',
    onGuideDefaults(async (deployment) => {
      const pair = await unaligned(deployment);
      for (const part of [pair.master, pair.slave]) part.configure({ allAckInSyncStateSet: true });
      await pair.slave.start();
      await groupWhen(pair.admin, 'the slave leads', inSync(1));
      await pair.master.start();
      await eventually(LIMIT_MS, 'it logs the reason', () =>
        /confirmed messages would be truncated/.test(pair.master.output),
      );
      const { notInSync } = await groupWhen(pair.admin, 'it stays outside', inSync(1));
      await pair.admin.controllers.elect('DefaultCluster', GROUP, notInSync[0]?.brokerId as number, true);
      await groupWhen(pair.admin, 'in sync under the right one', (group) => {
        return inSync(2)(group) && group.masterAddress === pair.master.address;
      });
      await pair.expectAll(range(0, 200));
    }),
  );
});
