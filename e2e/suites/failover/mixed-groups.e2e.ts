import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { Admin } from '@batonmq/admin';
import { Consumer, type Producer } from '@batonmq/client';
import { AdminQueries } from '../../harness/admin-queries';
import { eventually } from '../../harness/deadline';
import { GROUP, groupWhen, inSync, startAll, type Deployment, type ServerProcess } from '../../harness/deployment';
import { equalLogs } from './support/equal-logs';
import { reportMeasurements } from '../../harness/measurements';
import { javaMember, javaNameServer, type JavaProcess } from '../../harness/java-member';
import { SteadyTraffic } from '../../harness/steady-traffic';
import { addresses, inDeployment } from '../../harness/ready-deployment';
import { interopSuite } from '../../harness/jest/interop-suite';

const TRAFFIC = 'mixed-traffic';
const SETTLED = 'mixed-settled';
const START_MS = 60_000;
const FILE_BYTES = 4 << 20;
const KEYS = {
  transactionTimeOut: '1000',
  transactionCheckInterval: '1000',
  mappedFileSizeCommitLog: String(FILE_BYTES),
};

/** A group of one Java broker and two BatonMQ brokers. */
class MixedGroup {
  private readonly queries = new AdminQueries();
  private readonly producer: Producer;
  private changes = 0;

  constructor(
    deployment: Deployment,
    private readonly names: string,
    private readonly admin: Admin,
    readonly ours: readonly ServerProcess[],
    readonly java: JavaProcess,
  ) {
    this.producer = deployment.producer(names, 60_000);
  }

  get members(): string[] {
    return [this.java.address, ...this.ours.map(({ address }) => address)];
  }

  /** Ensures that every replica has the topic before a failover. */
  async createTopic(topic: string, queues: number): Promise<void> {
    const { masterAddress } = await groupWhen(this.admin, 'a master', inSync(3), START_MS);
    await this.admin.createTopic(masterAddress as string, topic, queues);
    await this.everywhere(`topic ${topic}`, async (address) => {
      return (await this.admin.topics.configs(address)).some(({ topicName }) => topicName === topic);
    });
  }

  /** Consumes the first message; the group resumes after each failover. */
  async settle(): Promise<void> {
    await this.createTopic(SETTLED, 1);
    await this.producer.send({ topic: SETTLED, body: 'first' });
    await this.readUntil(SETTLED, 'settled', 'first');
  }

  /**
   * Changes the master. A topic created just before must survive with its message, and the consumer group must resume
   * without duplicates.
   */
  async change(what: string, act: () => Promise<void>): Promise<void> {
    await groupWhen(this.admin, `all in sync before: ${what}`, inSync(3), START_MS);
    const fresh = `mixed-fresh-${++this.changes}`;
    await this.createTopic(fresh, 1);
    await this.producer.send({ topic: fresh, body: what });
    await this.offsetsEverywhere();
    const { masterEpoch } = await groupWhen(this.admin, 'a master', () => true);
    await act();
    const changed = ({
      masterEpoch: now,
      masterAddress,
    }: {
      masterEpoch: number;
      masterAddress?: string | undefined;
    }) => now > masterEpoch && masterAddress !== undefined;
    await groupWhen(this.admin, what, changed);
    expect(await this.readUntil(fresh, `${fresh}-readers`, what)).toEqual([what]);
    await this.producer.send({ topic: SETTLED, body: what });
    expect(await this.readUntil(SETTLED, 'settled', what)).toEqual([what]);
  }

  /** Fills HA frames of the largest default size, enough to wrap a Java slave's read buffer of 4 MiB. */
  async sendLargeMessages(): Promise<void> {
    const send = () => this.producer.send({ topic: SETTLED, body: randomBytes(1_200_000) });
    await Promise.all(Array.from({ length: 6 }, send));
  }

  private async readUntil(topic: string, group: string, last: string): Promise<string[]> {
    const bodies: string[] = [];
    const consumer = new Consumer(
      { nameServers: this.names, group, topic },
      ({ body }) => void bodies.push(String(body)),
    );
    await consumer.start();
    try {
      await eventually(START_MS, `"${last}" in ${topic}`, () => bodies.includes(last));
    } finally {
      await consumer.stop();
    }
    return bodies;
  }

  /** Java's slaves copy offsets every ten seconds, and ours ask a Java master as often. */
  private async offsetsEverywhere(): Promise<void> {
    const { masterAddress } = await groupWhen(this.admin, 'a master', inSync(3), START_MS);
    const wanted = await this.queries.consumerOffsets(masterAddress as string, SETTLED, 'settled');
    await this.everywhere('offsets', async (address) => {
      return (await this.queries.consumerOffsets(address, SETTLED, 'settled')) === wanted;
    });
  }

  async expectEqualLogs(): Promise<void> {
    await equalLogs([
      this.java,
      ...this.ours.map(({ address, directory }) => ({ address, store: join(directory, 'store') })),
    ]);
  }

  async stop(): Promise<void> {
    await this.queries.stop();
    await this.java.server.kill();
  }

  private everywhere(what: string, holds: (address: string) => Promise<boolean>): Promise<boolean> {
    return eventually(
      START_MS,
      `${what} at every member`,
      async () => !(await Promise.all(this.members.map(holds))).includes(false),
    );
  }
}

interopSuite('groups of Java and BatonMQ brokers', ['jdk', 'maven'], () => {
  const runs = (controllersOf: 'ours' | 'java') =>
    inDeployment(async (deployment, directory) => {
      const java =
        controllersOf === 'java'
          ? await javaNameServer(join(directory, 'java-names'), { withController: true })
          : undefined;
      java?.server.start();
      let group: MixedGroup | undefined;
      let traffic: SteadyTraffic | undefined;
      try {
        const own = await deployment.nameServers(1, 1);
        if (java === undefined) await startAll(own.names);
        const names = java?.address ?? addresses(own.names);
        const controllers = java?.controllers ?? own.controllers;
        const admin = deployment.admin(names, controllers);
        const ours = await deployment.brokers(2, names, controllers, KEYS);
        group = new MixedGroup(
          deployment,
          names,
          admin,
          ours,
          await javaMember(join(directory, 'java'), { names, controllers }, KEYS),
        );
        group.java.server.start();
        await startAll(ours);
        await groupWhen(admin, 'all in sync', inSync(3), START_MS);
        await group.createTopic(TRAFFIC, 4);
        await group.settle();
        traffic = new SteadyTraffic(names, TRAFFIC);
        await traffic.start();

        const { java: javaBroker } = group;
        const lead = async (address: string): Promise<void> => {
          const { inSync: members, masterAddress } = await groupWhen(admin, 'all in sync', inSync(3), START_MS);
          const next = members.find(({ brokerAddress }) => brokerAddress === address);
          if (masterAddress !== address) await admin.electMaster('DefaultCluster', GROUP, next?.brokerId as number);
        };
        await group.change('ours are killed, Java leads', async () => {
          if (controllersOf === 'java') {
            // RocketMQ's controller would elect a slave whose death it has not noticed yet, and then wait for it
            // forever.
            const { masterAddress } = await groupWhen(admin, 'a master', () => true);
            for (const slave of ours.filter(({ address }) => address !== masterAddress)) await slave.kill();
            await groupWhen(admin, 'the killed slaves have left', ({ inSync: left }) => left.length < 3, START_MS);
          }
          await Promise.all(ours.map((part) => part.kill()));
        });
        await startAll(ours);
        await group.change('Java is killed, ours leads', () => javaBroker.server.kill());
        javaBroker.server.start();
        const { masterAddress } = await groupWhen(admin, 'a master', inSync(3));
        const other = ours.find(({ address }) => address !== masterAddress) as ServerProcess;
        await group.change('another of ours leads, Java follows it', () => lead(other.address));
        const from = Date.now();
        await groupWhen(admin, 'Java is in sync again', inSync(3), START_MS);
        const javaBackMs = Date.now() - from;
        await group.sendLargeMessages();

        const report = await traffic.finish(START_MS);
        expect(traffic.unwanted).toEqual([]);
        await traffic.stop();
        await group.expectEqualLogs();
        reportMeasurements('mixed-groups', { controllers: controllersOf, ...report, javaBackMs });
      } finally {
        await traffic?.stop();
        await group?.stop();
        await java?.server.kill();
      }
    });

  it('under our controller: acknowledged messages and consumer offsets survive every failover', runs('ours'));
  it("under RocketMQ's controller: the same", runs('java'));
});
