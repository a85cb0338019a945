import { join } from 'node:path';
import { freePorts } from 'batonmq';
import { eventually, within } from '../../harness/deadline';
import { groupWhen, inSync, startAll, type Deployment, type ServerProcess } from '../../harness/deployment';
import { javaMember, javaNameServer, type JavaProcess } from '../../harness/java-member';
import { SteadyTraffic } from '../../harness/steady-traffic';
import { addresses, createTopic, failOver, onGuideDefaults } from '../../harness/ready-deployment';
import { interopSuite } from '../../harness/jest/interop-suite';

const BUSY = 'busy-topic';
const LIMIT_MS = 60_000;

/** A legacy deployment under traffic: 4.9 name servers and a master without controllers. */
class OldDeployment {
  private constructor(
    readonly names: readonly JavaProcess[],
    private readonly master: JavaProcess,
    readonly traffic: SteadyTraffic,
  ) {}

  static async prepare(directory: string, ports: readonly number[]): Promise<OldDeployment> {
    const names = await Promise.all(
      ports.map((port, index) =>
        javaNameServer(join(directory, `old-names-${index}`), { artifacts: 'server-4.9.7', ports: [port, 0] }),
      ),
    );
    const at = names.map(({ address }) => address).join(';');
    const keys = { brokerName: 'classic', enableControllerMode: 'false', brokerId: '0', brokerRole: 'ASYNC_MASTER' };
    const master = await javaMember(join(directory, 'classic'), { names: at, controllers: '' }, keys);
    return new OldDeployment(names, master, new SteadyTraffic(at, BUSY));
  }

  /** Call `stop` also if this fails. */
  async start(deployment: Deployment): Promise<void> {
    const { names, master } = this;
    const at = names.map(({ address }) => address).join(';');
    for (const { server } of [...names, master]) server.start();
    const admin = deployment.admin(at, at);
    await eventually(LIMIT_MS, 'the topic is created', async () => {
      await admin.createTopic(master.address, BUSY, 4);
      return true;
    });
    for (const { address } of names) await this.isKnownAt(deployment, address);
    await this.traffic.start();
  }

  /** Waits until a name server has the topic's route, so others can be stopped. */
  async isKnownAt(deployment: Deployment, address: string): Promise<void> {
    const admin = deployment.admin(address, address);
    await eventually(LIMIT_MS, `${address} has the route`, () => admin.hasRoute(address, BUSY));
  }

  /** Checks that the clients were not affected. */
  async expectUndisturbed(): Promise<void> {
    const { acknowledged } = await this.traffic.finish(LIMIT_MS);
    expect(acknowledged).toBeGreaterThan(0);
    expect({ rejected: this.traffic.rejected, unwanted: this.traffic.unwanted }).toEqual({
      rejected: [],
      unwanted: [],
    });
  }

  async stop(): Promise<void> {
    await within(LIMIT_MS, 'the clients stop', this.traffic.stop());
    await Promise.all([this.master, ...this.names].map(({ server }) => server.kill()));
  }
}

/** Checks that a new group fails over automatically. */
async function expectFailover(deployment: Deployment, names: string, controllers: string): Promise<void> {
  const brokers = await deployment.brokers(2, names, controllers);
  await startAll(brokers);
  const admin = deployment.admin(names, controllers);
  await groupWhen(admin, 'in sync', inSync(2));
  await createTopic(admin, brokers);
  await failOver({ admin, brokers, producer: deployment.producer(names) });
}

interopSuite(
  'G23: controllers are added to RocketMQ 4.9 name servers one by one, under traffic',
  ['jdk', 'maven'],
  () => {
    it(
      'each name server is replaced by one of ours that has a controller',
      onGuideDefaults(async (deployment, directory) => {
        const { names, controllers } = await deployment.nameServers(3, 3);
        const old = await OldDeployment.prepare(
          directory,
          names.map(({ port }) => port),
        );
        try {
          await old.start(deployment);
          for (const [index, { server }] of old.names.entries()) {
            const ours = names[index] as ServerProcess;
            await server.kill();
            await ours.start();
            await old.isKnownAt(deployment, ours.address);
          }
          await expectFailover(deployment, addresses(names), controllers);
          await old.expectUndisturbed();
        } finally {
          await old.stop();
        }
      }),
    );

    it(
      'name servers stay as they are, and controllers are added beside them',
      onGuideDefaults(async (deployment, directory) => {
        const { processes, controllers } = await deployment.controllers(3);
        const old = await OldDeployment.prepare(directory, await freePorts(1));
        try {
          await old.start(deployment);
          for (const part of processes) await part.start();
          await expectFailover(deployment, (old.names[0] as JavaProcess).address, controllers);
          await old.expectUndisturbed();
        } finally {
          await old.stop();
        }
      }),
    );
  },
);
