import { join, dirname } from 'node:path';
import { Admin, type ReplicaGroup } from '@batonmq/admin';
import { textOf, type Host } from '@batonmq/host';
import { isSameAddress, joinAddress } from './address';
import { bindKeys } from './bind-keys';
import {
  BROKER_KEYS,
  CONTROLLER_PORT,
  GRPC_PORT,
  LISTEN_PORT,
  NAMESRV_PORT,
  proxyKeys,
  shiftedPorts,
} from './development-settings';
import { ClusterError } from './errors';
import { NodeProcess, type Machine } from './node-process';

/** Options of {@link LocalCluster}. */
export interface LocalClusterOptions {
  /** Root directory for configuration, stores and logs. */
  readonly directory: string;
  /** Name servers, each with a controller. Default 3. */
  readonly nameServers?: number;
  /** Replicas of the one group. Default 3. */
  readonly brokers?: number;
  /**
   * Port of the first name server. With 9876, the first controller uses 9878, the first broker 10911 and the proxy
   * 8081; another value shifts them all. Further nodes add 10 each. Default: random free ports.
   */
  readonly port?: number | undefined;
  /** The IP address that the nodes advertise. Default `127.0.0.1`, which other machines cannot reach. */
  readonly address?: string;
  /** The IP address that the nodes listen on, such as `0.0.0.0`. Default: `address`. */
  readonly bindAddress?: string;
  /** Extends or overrides the generated broker configuration. */
  readonly brokerProperties?: Readonly<Record<string, string>>;
  readonly namesrvProperties?: Readonly<Record<string, string>>;
  /** Credentials of a Super user; needed if the properties enable access control. */
  readonly credentials?: { readonly accessKey: string; readonly secretKey: string };
  /**
   * The host of the admin client; needed if the properties enforce TLS.
   * @internal
   */
  readonly adminHost?: Host;
  /** Also start a gRPC proxy, where 5.x clients connect. */
  readonly proxy?: boolean;
  readonly proxyProperties?: Readonly<Record<string, string>>;
  /** Runs each broker at its own address. */
  readonly machines?: {
    /** Address of the name servers and the proxy, reachable from the brokers. */
    readonly here: string;
    /** One for each broker. */
    readonly brokers: readonly Machine[];
  };
}

/** The replica group's master (undefined if there is none), epoch and sorted in-sync broker ids. */
export interface GroupState {
  readonly masterBrokerId: number | undefined;
  readonly masterAddress: string | undefined;
  readonly masterEpoch: number;
  readonly syncStateSet: readonly number[];
}

/** Name of the cluster's only replica group. */
export const BROKER_NAME = 'broker-a';
/** The name of the broker node that has this id at the controller. */
export const replicaName = (brokerId: number): string => `${BROKER_NAME}/${brokerId}`;
const LOOPBACK = '127.0.0.1';
const UP_LIMIT_MS = 60_000;
/** Includes the start of the processes, which takes minutes under emulation. */
const BOOT_LIMIT_MS = 600_000;
const POLL_MS = 20;

const programOf = (name: string): string =>
  join(dirname(require.resolve(`@batonmq/${name}/package.json`)), 'dist', 'cli.js');

/**
 * A cluster of real processes, by default on loopback: name servers with embedded controllers, and one replica group.
 * They exit with this process, even if it is killed.
 * @example
 * const cluster = new LocalCluster({ directory });
 * await cluster.start();
 * await cluster.kill((await cluster.masterNode()).name);
 * await cluster.stop();
 */
export class LocalCluster {
  private nameServerNodes: NodeProcess[] = [];
  private brokerNodes: NodeProcess[] = [];
  private proxyNodes: NodeProcess[] = [];
  private adminClient: Admin | undefined;
  private controllers = '';
  private stopping = false;

  constructor(private readonly options: LocalClusterOptions) {}

  /** `host:port;host:port`, for clients. */
  get namesrvAddress(): string {
    return this.nameServerNodes.map((node) => node.address).join(';');
  }

  /** `host:port;host:port`, for operators. */
  get controllerAddress(): string {
    return this.controllers;
  }

  /** `host:port`, for 5.x clients. */
  get grpcEndpoint(): string | undefined {
    return this.proxyNodes[0]?.address;
  }

  /** All nodes, running or not: name servers, then brokers, then proxies. */
  get nodes(): readonly NodeProcess[] {
    return [...this.nameServerNodes, ...this.brokerNodes, ...this.proxyNodes];
  }

  private get here(): string {
    return this.options.machines?.here ?? this.options.address ?? LOOPBACK;
  }

  /** The cluster's admin client. @throws ClusterError NOT_RUNNING if the cluster is not started */
  get admin(): Admin {
    if (this.adminClient === undefined) throw new ClusterError('NOT_RUNNING', 'the cluster is not started');
    return this.adminClient;
  }

  /**
   * Starts all nodes. Resolves when a master is elected and routed, and every replica is in the SyncStateSet.
   * @throws ClusterError NODE_FAILED, TIMEOUT
   */
  async start(): Promise<void> {
    await this.plan();
    this.adminClient = new Admin({
      nameServers: this.namesrvAddress,
      controllers: this.controllers,
      ...(this.options.adminHost && { host: this.options.adminHost }),
      ...(this.options.credentials === undefined ? {} : { credentials: this.options.credentials }),
    });
    try {
      const others = [...this.nameServerNodes, ...this.proxyNodes];
      await Promise.all([...others.map((node) => node.start()), this.startBrokers(this.brokerNodes)]);
      const full = this.options.brokers ?? 3;
      await this.until(
        'every replica is in the SyncStateSet',
        UP_LIMIT_MS,
        async () => (await this.groupState()).syncStateSet.length === full,
      );
      await this.until('the name servers know the master', UP_LIMIT_MS, () => this.masterIsRouted());
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** Finds a node by name. @throws ClusterError BAD_OPTION, listing the valid names */
  node(name: string): NodeProcess {
    const found = this.nodes.find((node) => node.name === name);
    if (found === undefined) {
      throw new ClusterError(
        'BAD_OPTION',
        `no node ${name}; there are ${this.nodes.map((node) => node.name).join(', ')}`,
      );
    }
    return found;
  }

  /**
   * Sends a signal to a node, if it is running. For SIGKILL and SIGTERM, resolves when the process has exited.
   * @throws ClusterError BAD_OPTION for an unknown name
   */
  kill(name: string, signal: 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT' = 'SIGKILL'): Promise<void> {
    return this.node(name).kill(signal);
  }

  /**
   * Starts a stopped node with its existing data, and resolves when it is ready. Does nothing if it is running.
   * @throws ClusterError BAD_OPTION for an unknown name, NODE_FAILED if it does not start
   */
  restart(name: string): Promise<void> {
    return this.node(name).start();
  }

  /** Fetches the state from the active controller; empty if there is none. */
  async groupState(): Promise<GroupState> {
    const group = await this.replicaGroup();
    return {
      masterBrokerId: group?.masterBrokerId,
      masterAddress: group?.masterAddress,
      masterEpoch: group?.masterEpoch ?? 0,
      syncStateSet: (group?.inSync ?? []).map((replica) => replica.brokerId).sort((a, b) => a - b),
    };
  }

  /** The replica group as the active controller reports it; undefined if it is unknown or the request fails. */
  replicaGroup(): Promise<ReplicaGroup | undefined> {
    return this.admin.replicaGroup(BROKER_NAME).catch(() => undefined);
  }

  /**
   * Waits for a running master.
   * @throws ClusterError TIMEOUT after 60 s
   */
  async masterNode(): Promise<NodeProcess> {
    let master: NodeProcess | undefined;
    await this.until('there is a master', UP_LIMIT_MS, async () => {
      const { masterAddress } = await this.groupState();
      master = this.brokerNodes.find((node) => node.running && isSameAddress(node.address, masterAddress));
      return master !== undefined;
    });
    return master as NodeProcess;
  }

  /** Resolves when the topic is on the in-sync replicas and on every name server. */
  async createTopic(topic: string, queues: number): Promise<void> {
    await this.until(`topic ${topic} is created`, UP_LIMIT_MS, async () => {
      await this.admin.createTopic((await this.masterNode()).address, topic, queues);
      return true;
    });
    await this.until(`the name servers know the topic ${topic}`, UP_LIMIT_MS, async () => {
      const known = await Promise.all(this.nameServerNodes.map((node) => this.admin.hasRoute(node.address, topic)));
      return !known.includes(false);
    });
  }

  /** Stops the proxy, then the brokers, then the name servers, so that brokers can unregister. */
  async stop(): Promise<void> {
    this.stopping = true;
    await this.adminClient?.stop();
    await Promise.all(this.proxyNodes.map((node) => node.stop()));
    await Promise.all(this.brokerNodes.map((node) => node.stop()));
    await Promise.all(this.nameServerNodes.map((node) => node.stop()));
  }

  /**
   * Polls until `condition` is true.
   * @throws ClusterError TIMEOUT; NOT_RUNNING if the cluster is stopped first
   */
  async until(what: string, limitMs: number, condition: () => Promise<boolean>): Promise<void> {
    const deadline = performance.now() + limitMs;
    let problem = '';
    while (!this.stopping) {
      try {
        if (await condition()) return;
      } catch (error) {
        problem = `: ${textOf(error)}`;
      }
      if (performance.now() > deadline) {
        throw new ClusterError('TIMEOUT', `not within ${limitMs} ms: ${what}${problem}`);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    throw new ClusterError('NOT_RUNNING', `the cluster was stopped before ${what}`);
  }

  /**
   * Starts each broker once the one before it has registered. The controller assigns ids in that order, so the node
   * `broker-a/2` is also replica 2 in the logs, the console and `mqadmin`.
   */
  private async startBrokers([first, ...rest]: readonly NodeProcess[]): Promise<void> {
    if (first === undefined) return;
    if (this.stopping) throw new ClusterError('NOT_RUNNING', `the cluster was stopped before ${first.name} started`);
    const hasId = this.until(`${first.name} has registered`, BOOT_LIMIT_MS, async () => {
      const { inSync = [], notInSync = [] } = (await this.replicaGroup()) ?? {};
      return [...inSync, ...notInSync].length > this.brokerNodes.indexOf(first);
    });
    await Promise.all([first.start(), hasId.then(() => this.startBrokers(rest))]);
  }

  private async masterIsRouted(): Promise<boolean> {
    const { masterAddress } = await this.groupState();
    const { brokers } = await this.admin.clusterInfo();
    const members = brokers.get(BROKER_NAME);
    return masterAddress !== undefined && members?.get(0) === masterAddress && members.size === this.brokerNodes.length;
  }

  private ports(standard: number, count: number, offsets?: readonly number[]): Promise<number[]> {
    return shiftedPorts(this.options.port, standard, count, offsets);
  }

  private async plan(): Promise<void> {
    const { directory, nameServers = 3, brokers = 3, brokerProperties = {}, namesrvProperties = {} } = this.options;
    const { here } = this;
    const ports = [
      ...(await this.ports(NAMESRV_PORT, nameServers)),
      ...(await this.ports(CONTROLLER_PORT, nameServers)),
    ];

    const peers = ports.slice(nameServers).map((port, index) => `n${index}-${joinAddress(here, port)}`);
    this.controllers = ports
      .slice(nameServers)
      .map((port) => joinAddress(here, port))
      .join(';');

    this.nameServerNodes = ports.slice(0, nameServers).map((port, index) => {
      const home = join(directory, `namesrv-${index}`);
      return new NodeProcess({
        name: `namesrv-${index}`,
        kind: 'namesrv',
        address: joinAddress(here, port),
        directory: home,
        program: programOf('mqnamesrv'),
        properties: {
          listenPort: String(port),
          ...bindKeys(this.options.bindAddress ?? here),
          kvConfigPath: join(home, 'kvConfig.json'),
          enableControllerInNamesrv: 'true',
          controllerDLegerGroup: 'group1',
          controllerDLegerPeers: peers.join(';'),
          controllerDLegerSelfId: `n${index}`,
          controllerStorePath: join(home, 'controller'),
          enableElectUncleanMaster: 'false',
          notifyBrokerRoleChanged: 'true',
          ...namesrvProperties,
        },
      });
    });

    const { machines } = this.options;
    // Brokers on separate machines all use the same port, so that one can take over another's address.
    const listenPorts =
      machines?.brokers.map(() => LISTEN_PORT) ?? (await this.ports(LISTEN_PORT, brokers, [-2, 0, 1]));
    this.brokerNodes = listenPorts.map((port, index) => {
      const home = join(directory, BROKER_NAME, String(index + 1));
      const {
        address: own,
        command,
        floatingAddress: host = own,
      } = machines?.brokers[index] ?? { address: here, command: [] };
      return new NodeProcess({
        command,
        name: replicaName(index + 1),
        kind: 'broker',
        address: joinAddress(host, port),
        directory: home,
        program: programOf('mqbroker'),
        properties: {
          brokerClusterName: 'DefaultCluster',
          brokerName: BROKER_NAME,
          brokerId: '-1',
          brokerRole: 'SLAVE',
          enableControllerMode: 'true',
          controllerAddr: this.controllers,
          namesrvAddr: this.namesrvAddress,
          listenPort: String(port),
          ...bindKeys(this.options.bindAddress ?? (host === own ? own : '0.0.0.0')),
          brokerIP1: host,
          brokerIP2: own,
          storePathRootDir: join(home, 'store'),
          diskSpaceSufficientBytes: String(BROKER_KEYS.diskSpaceSufficientBytes),
          ...brokerProperties,
        },
      });
    });

    if (this.options.proxy === true) await this.planProxy();
  }

  private async planProxy(): Promise<void> {
    const [port = 0] = await this.ports(GRPC_PORT, 1, [0, 1]);
    this.proxyNodes = [
      new NodeProcess({
        name: 'proxy',
        kind: 'proxy',
        address: joinAddress(this.here, port),
        directory: join(this.options.directory, 'proxy'),
        program: programOf('mqproxy'),
        properties: {
          ...proxyKeys(this.namesrvAddress, this.options.bindAddress ?? this.here, port),
          ...this.options.proxyProperties,
        },
      }),
    ];
  }
}
