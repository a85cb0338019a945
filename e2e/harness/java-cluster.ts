import { join } from 'node:path';
import { AdminQueries } from './admin-queries';
import type { Cluster, ClusterNode, ClusterOptions, GroupState } from './cluster';
import { eventually } from './deadline';
import { freePorts } from './free-ports';
import { javaClassPath, type JavaArtifacts } from './java-programs';
import { JavaServer } from './java-server';
import { LOOPBACK, NetworkLocation } from './network-location';

const BROKER_NAME = 'broker-a';
const LISTEN_PORT = 10911;
const START_LIMIT_MS = 180_000;

export interface JavaClusterOptions extends ClusterOptions {
  /** Default: 5.4.0. */
  readonly artifacts?: Extract<JavaArtifacts, `server-5${string}`>;
}

class JavaNode implements ClusterNode {
  constructor(
    readonly name: string,
    readonly kind: 'namesrv' | 'broker',
    readonly address: string,
    readonly directory: string,
    readonly server: JavaServer,
  ) {}

  get pid(): number | undefined {
    return this.server.pid;
  }

  get running(): boolean {
    return this.server.running;
  }
}

/**
 * RocketMQ's own processes in controller mode: three name servers with embedded controllers and a replica group of
 * three brokers. Running the suites on it (BATONMQ_E2E_CLUSTER=java) validates them and provides baseline measurements.
 */
export class JavaCluster implements Cluster {
  private members: JavaNode[] = [];
  private controllers: string[] = [];
  private readonly queries = new AdminQueries();

  constructor(private readonly options: JavaClusterOptions) {}

  private get replicas(): number {
    return this.options.brokers ?? 3;
  }

  private get here(): string {
    return this.options.machines?.here ?? LOOPBACK.host;
  }

  get nodes(): readonly ClusterNode[] {
    return this.members;
  }

  get namesrvAddress(): string {
    return this.members
      .filter((node) => node.kind === 'namesrv')
      .map((node) => node.address)
      .join(';');
  }

  get controllerAddress(): string {
    return this.controllers.join(';');
  }

  async start(): Promise<void> {
    const classPath = await javaClassPath(this.options.artifacts ?? 'server-5.4.0');
    const ports: { namesrv: number; controller: number }[] = [];
    for (let i = 0; i < (this.options.nameServers ?? 3); i++) {
      ports.push({ namesrv: await freePorts(), controller: await freePorts() });
    }
    this.controllers = ports.map(({ controller }) => `${this.here}:${controller}`);
    const peers = ports.map(({ controller }, i) => `n${i}-${this.here}:${controller}`).join(';');
    this.members = ports.map(({ namesrv }, i) => this.nameServer(i, namesrv, peers, classPath));
    for (let i = 0; i < this.replicas; i++) this.members.push(await this.broker(i, classPath));
    for (const member of this.members) member.server.start();
    await eventually(START_LIMIT_MS, 'a full SyncStateSet and a registered master', () => this.isComplete(), 200);
  }

  async kill(name: string, signal: 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' = 'SIGKILL'): Promise<void> {
    await this.member(name).server.kill(signal);
  }

  async restart(name: string): Promise<void> {
    this.member(name).server.start();
  }

  groupState(): Promise<GroupState> {
    return this.queries.groupState(this.controllers, BROKER_NAME);
  }

  async createTopic(topic: string, queues: number): Promise<void> {
    for (const node of this.members) {
      // each broker keeps its own list, and a slave copies the master's only every few seconds
      if (node.kind === 'broker') await this.queries.createTopic(node.address, topic, queues);
    }
    await eventually(15_000, `a route of ${topic}`, () =>
      this.everyNameServer((address) => this.queries.hasRoute(address, topic)),
    );
  }

  async stop(): Promise<void> {
    await this.queries.stop();
    await Promise.all(this.members.map((member) => member.server.kill('SIGKILL')));
  }

  private async isComplete(): Promise<boolean> {
    const { syncStateSet, masterAddress } = await this.groupState();
    if (syncStateSet.length !== this.replicas || masterAddress === undefined) return false;
    return this.everyNameServer(async (address) => {
      const addresses = await this.queries.brokerAddresses(address, BROKER_NAME);
      return addresses['0'] === masterAddress && Object.keys(addresses).length === this.replicas;
    });
  }

  private async everyNameServer(holds: (address: string) => Promise<boolean>): Promise<boolean> {
    const responses = await Promise.all(this.namesrvAddress.split(';').map(holds));
    return responses.every(Boolean);
  }

  private nameServer(index: number, port: number, peers: string, classPath: string): JavaNode {
    const name = `namesrv-${index}`;
    const directory = join(this.options.directory, name);
    const properties = {
      listenPort: String(port),
      bindAddress: this.here,
      enableControllerInNamesrv: 'true',
      controllerDLegerGroup: 'group1',
      controllerDLegerPeers: peers,
      controllerDLegerSelfId: `n${index}`,
      controllerStorePath: join(directory, 'controller'),
      enableElectUncleanMaster: 'false',
      notifyBrokerRoleChanged: 'true',
      ...this.options.namesrvProperties,
    };
    const server = new JavaServer({ name, kind: 'namesrv', classPath, directory, properties });
    return new JavaNode(name, 'namesrv', `${this.here}:${port}`, directory, server);
  }

  private async broker(index: number, classPath: string): Promise<JavaNode> {
    const name = `broker-${index}`;
    const directory = join(this.options.directory, name);
    const machine = this.options.machines?.brokers[index];
    const place = machine === undefined ? LOOPBACK : new NetworkLocation(machine.address, machine.command);
    const address = machine?.floatingAddress ?? place.host;
    // listenPort - 2; then a free one, listenPort and the HA port. On a machine of its own all are free.
    const port = machine === undefined ? (await freePorts(4)) + 2 : LISTEN_PORT;
    const properties = {
      brokerClusterName: 'DefaultCluster',
      brokerName: BROKER_NAME,
      brokerId: '-1',
      brokerRole: 'SLAVE',
      brokerIP1: address,
      brokerIP2: place.host,
      enableControllerMode: 'true',
      controllerAddr: this.controllers.join(';'),
      namesrvAddr: this.namesrvAddress,
      allAckInSyncStateSet: 'true',
      listenPort: String(port),
      haListenPort: String(port + 1),
      storePathRootDir: join(directory, 'store'),
      mappedFileSizeCommitLog: String(64 << 20),
      ...this.options.brokerProperties,
    };
    const server = new JavaServer({ name, kind: 'broker', classPath, directory, properties, heap: '1g', place });
    return new JavaNode(name, 'broker', `${address}:${port}`, directory, server);
  }

  private member(name: string): JavaNode {
    const member = this.members.find((node) => node.name === name);
    if (member === undefined) throw new Error(`the cluster has no ${name}`);
    return member;
  }
}
