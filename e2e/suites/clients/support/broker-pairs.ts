import { join } from 'node:path';
import { AdminQueries } from '../../../harness/admin-queries';
import { eventually } from '../../../harness/deadline';
import type { Deployment, ServerProcess } from '../../../harness/deployment';
import { javaMember, type JavaProcess } from '../../../harness/java-member';

const LIMIT_MS = 120_000;

/** A broker implementation and its replication mode. */
export interface BrokerVariant {
  readonly by: 'batonmq' | 'server-4.9.7' | 'server-5.4.0';
  readonly controllerMode: boolean;
}

/** An initial master of any implementation, with a BatonMQ slave. */
export interface BrokerPair {
  readonly name: string;
  /** Name servers that both register with. */
  readonly names: readonly string[];
  /** Controller addresses, in controller mode. */
  readonly controllers: string;
  readonly first: { start(): unknown; kill(): Promise<void> };
  readonly second: ServerProcess;
}

/** Creates uniquely named broker pairs and inspects them through the name servers. */
export class BrokerPairs {
  private readonly queries = new AdminQueries();
  private readonly java: JavaProcess[] = [];
  private count = 0;

  constructor(
    private readonly deployment: Deployment,
    private readonly directory: string,
  ) {}

  async make({ by, controllerMode }: BrokerVariant, names: readonly string[], controllers = ''): Promise<BrokerPair> {
    const name = `pair-${++this.count}`;
    const keys = (brokerId: string, brokerRole: string): Record<string, string> => ({
      brokerName: name,
      allAckInSyncStateSet: 'false',
      mappedFileSizeCommitLog: String(4 << 20),
      ...(controllerMode ? {} : { enableControllerMode: 'false', controllerAddr: '', brokerId, brokerRole }),
    });
    const addresses = names.join(';');
    const [second] = (await this.deployment.brokers(1, addresses, controllers, keys('1', 'SLAVE'))) as [ServerProcess];
    const pair = { name, names, controllers, second };
    const master = keys('0', 'SYNC_MASTER');
    if (by === 'batonmq') {
      const [first] = (await this.deployment.brokers(1, addresses, controllers, master)) as [ServerProcess];
      return { ...pair, first };
    }
    const part = await javaMember(join(this.directory, name), { names: addresses, controllers }, master, by);
    this.java.push(part);
    return { ...pair, first: part.server };
  }

  /** Addresses by role id at one name server; 0 is the master. */
  members({ name }: BrokerPair, nameServer: string): Promise<Record<string, string>> {
    return this.queries.brokerAddresses(nameServer, name);
  }

  /** Checks that a message can be sent and consumed through each name server. */
  async serves(pair: BrokerPair): Promise<void> {
    for (const nameServer of pair.names) {
      const topic = `${pair.name}-topic`;
      const master = await eventually(LIMIT_MS, `${pair.name} has a master at ${nameServer}`, async () => {
        return (await this.members(pair, nameServer))['0'];
      });
      await eventually(LIMIT_MS, `a route of ${topic} at ${nameServer}`, async () => {
        await this.queries.createTopic(master, topic, 1);
        return this.queries.hasRoute(nameServer, topic);
      });
      const text = `${nameServer} ${master}`;
      await this.deployment.producer(nameServer, 60_000).send({ topic, body: text });
      await this.deployment.read(nameServer, topic, (bodies) => bodies.has(text));
    }
  }

  /** Kills the master and waits until it is removed from all routes. */
  async losesMaster(pair: BrokerPair): Promise<void> {
    const dead = (await this.members(pair, pair.names[0] as string))['0'];
    await pair.first.kill();
    await eventually(LIMIT_MS, `the dead master of ${pair.name} is in no route`, async () => {
      const all = await Promise.all(pair.names.map((one) => this.members(pair, one)));
      return all.every((members) => members['0'] !== dead && Object.keys(members).length > 0);
    });
  }

  async hasMaster(pair: BrokerPair): Promise<boolean> {
    const all = await Promise.all(pair.names.map((one) => this.members(pair, one)));
    return all.some((members) => members['0'] !== undefined);
  }

  inSync({ name, controllers }: BrokerPair): Promise<boolean> {
    return eventually(LIMIT_MS, `${name} is in sync`, async () => {
      return (await this.queries.groupState(controllers.split(';'), name)).syncStateSet.length === 2;
    });
  }

  async stop(): Promise<void> {
    await this.queries.stop();
    await Promise.all(this.java.map(({ server }) => server.kill()));
  }
}
