import { createWriteStream, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { freePorts } from 'batonmq';
import { Admin, type AdminOptions, type ReplicaGroup } from '@batonmq/admin';
import { Consumer, Producer, type SendReceipt } from '@batonmq/client';
import { eventually } from './deadline';
import { LOOPBACK } from './network-location';
import { cliOf, tailOf, type TestProcess } from './test-process';

export type Program = 'mqnamesrv' | 'mqcontroller' | 'mqbroker' | 'mqbrokercontainer' | 'mqproxy';
type Keys = Readonly<Record<string, string | number | boolean>>;

const HOST = LOOPBACK.host;
const LIMIT_MS = 30_000;
/** A replica with another size stops replicating at the end of the first file. */
export const LOG_FILE_BYTES = 4 << 20;
/** Small files. */
const TEST_BROKER_KEYS: Keys = {
  mappedFileSizeCommitLog: LOG_FILE_BYTES,
  mappedFileSizeConsumeQueue: 60_000,
};
export const GROUP = 'broker-a';

/** One server process of a deployment. It keeps its configuration and directory across restarts. */
export class ServerProcess {
  output = '';
  /** Root of another build of this repository, to run its program from the next start on. */
  build: string | undefined;
  /** Additional environment variables. */
  readonly env: NodeJS.ProcessEnv = {};
  private child: TestProcess | undefined;

  constructor(
    readonly name: string,
    readonly program: Program,
    readonly port: number,
    readonly directory: string,
    private keys: Keys,
    /** A change takes effect at the next start. */
    public place = LOOPBACK,
  ) {
    mkdirSync(directory, { recursive: true });
  }

  /** A server with exactly these keys, outside a {@link Deployment}. Its default paths are in `directory`. */
  static withKeys(program: Program, directory: string, keys: Keys): ServerProcess {
    const server = new ServerProcess(basename(directory), program, Number(keys['listenPort']), directory, keys);
    server.env['HOME'] = directory;
    return server;
  }

  get address(): string {
    return `${this.place.host}:${this.port}`;
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  /** Takes effect at the next start. An empty value unsets an optional key. */
  configure(keys: Keys): void {
    this.keys = { ...this.keys, ...keys };
  }

  /** Writes the configuration file. @returns its path, and that of the program */
  prepare(): { bin: string; file: string } {
    const file = join(this.directory, 'conf');
    const lines = Object.entries(this.keys).map(([key, value]) => `${key} = ${String(value)}\n`);
    writeFileSync(file, lines.join(''));
    const { build, program } = this;
    return { bin: build === undefined ? cliOf(program) : join(build, 'packages', program, 'dist', 'cli.js'), file };
  }

  /** Resolves when the process reports that it is ready. */
  async start(): Promise<void> {
    const { bin, file } = this.prepare();
    const env = { ...process.env, ...this.env };
    const log = createWriteStream(join(this.directory, 'log'), { flags: 'a' });
    const onOutput = (text: string): void => {
      this.output += text;
      log.write(text);
    };
    this.child = this.place.start([process.execPath, bin, '-c', file], { env, ipc: true, onOutput });
    void this.child.closed.then(() => log.end());
    if (!(await this.child.becomesReady())) throw new Error(`${this.name} ended: ${this.output}`);
  }

  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    await this.child?.kill(signal);
  }

  /** The last lines it printed, for an error message. */
  outputTail(): string {
    return tailOf(this.output);
  }

  freeze(): void {
    this.child?.signal('SIGSTOP');
  }

  thaw(): void {
    this.child?.signal('SIGCONT');
  }
}

/** Builds a custom topology of server processes on loopback. */
export class Deployment {
  readonly processes: ServerProcess[] = [];
  private readonly producers: Producer[] = [];
  private readonly admins: Admin[] = [];
  private readers = 0;

  /** @param brokerKeys what every broker gets besides its name, addresses and directory */
  constructor(
    private readonly directory: string,
    private readonly brokerKeys = TEST_BROKER_KEYS,
  ) {}

  /** Adds name servers; the first `embedded` of them also run a controller. */
  async nameServers(
    count: number,
    embedded: number,
    keys: Keys = {},
  ): Promise<{ names: ServerProcess[]; controllers: string }> {
    const ports = await freePorts(count);
    const peers = await freePorts(embedded);
    const before = this.processes.filter(({ program }) => program === 'mqnamesrv').length;
    const names = ports.map((port, index) =>
      this.add(`namesrv-${before + index}`, 'mqnamesrv', port, {
        listenPort: port,
        bindAddress: HOST,
        ...(index < embedded
          ? {
              enableControllerInNamesrv: true,
              ...this.controllerKeys(peers, index, `namesrv-${before + index}`),
              ...keys,
            }
          : {}),
      }),
    );
    return { names, controllers: peers.map((port) => `${HOST}:${port}`).join(';') };
  }

  async controllers(count: number, keys: Keys = {}): Promise<{ processes: ServerProcess[]; controllers: string }> {
    const peers = await freePorts(count);
    const before = this.processes.filter(({ program }) => program === 'mqcontroller').length;
    const processes = peers.map((port, index) =>
      this.add(`controller-${before + index}`, 'mqcontroller', port, {
        ...this.controllerKeys(peers, index, `controller-${before + index}`),
        bindAddress: HOST,
        ...keys,
      }),
    );
    return { processes, controllers: peers.map((port) => `${HOST}:${port}`).join(';') };
  }

  /** Adds a controller that lists the others as peers but is not in their peer lists. */
  async nonMemberController(controllers: string, keys: Keys = {}): Promise<ServerProcess> {
    const [port] = await freePorts(1);
    const known = controllers.split(';').map((address, index) => `n${index}-${address}`);
    return this.add('untrusted', 'mqcontroller', port as number, {
      ...this.controllerKeys([], 0, 'untrusted'),
      controllerDLegerPeers: [...known, `n${known.length}-${HOST}:${port}`].join(';'),
      controllerDLegerSelfId: `n${known.length}`,
      bindAddress: HOST,
      ...keys,
    });
  }

  /** Adds brokers to the group without starting them. */
  async brokers(count: number, namesrvAddr: string, controllerAddr: string, keys: Keys = {}): Promise<ServerProcess[]> {
    const ports = await freePorts(count, [-2, 0, 1]);
    const before = this.processes.filter(({ program }) => program === 'mqbroker').length;
    return ports.map((port, index) =>
      this.add(`broker-${before + index + 1}`, 'mqbroker', port, {
        brokerName: GROUP,
        enableControllerMode: true,
        controllerAddr,
        namesrvAddr,
        listenPort: port,
        bindAddress: HOST,
        brokerIP1: HOST,
        brokerIP2: HOST,
        storePathRootDir: join(this.directory, `broker-${before + index + 1}`, 'store'),
        ...this.brokerKeys,
        ...keys,
      }),
    );
  }

  producer(nameServers: string, sendTimeoutMs = 20_000): Producer {
    const producer = new Producer({ nameServers, attemptTimeoutMs: 1500, sendTimeoutMs });
    this.producers.push(producer);
    return producer;
  }

  /** Consumes a topic from the beginning until `enough` returns true for the received bodies. */
  async read(nameServers: string, topic: string, enough: (bodies: ReadonlySet<string>) => boolean): Promise<string[]> {
    const bodies: string[] = [];
    const group = `reader-${this.readers++}`;
    const consumer = new Consumer({ nameServers, group, topic, from: 'first' }, ({ body }) => {
      bodies.push(String(body));
    });
    await consumer.start();
    try {
      await eventually(LIMIT_MS, `enough of ${topic}`, () => enough(new Set(bodies)));
    } finally {
      await consumer.stop();
    }
    return bodies;
  }

  admin(nameServers: string, controllers: string, options: Pick<AdminOptions, 'tls' | 'credentials'> = {}): Admin {
    const admin = new Admin({ nameServers, controllers, ...options });
    this.admins.push(admin);
    return admin;
  }

  async stop(): Promise<void> {
    await Promise.all(this.producers.map((one) => one.stop()));
    await Promise.all(this.admins.map((one) => one.stop()));
    await Promise.all(
      this.processes.map((part) => {
        part.thaw();
        return part.kill();
      }),
    );
  }

  private controllerKeys(ports: readonly number[], index: number, name: string): Keys {
    return {
      controllerDLegerGroup: 'group1',
      controllerDLegerPeers: ports.map((port, at) => `n${at}-${HOST}:${port}`).join(';'),
      controllerDLegerSelfId: `n${index}`,
      controllerStorePath: join(this.directory, name, 'controller'),
      enableElectUncleanMaster: false,
      notifyBrokerRoleChanged: true,
    };
  }

  /** Adds any server without starting it. */
  add(name: string, program: Program, port: number, keys: Keys): ServerProcess {
    const part = new ServerProcess(name, program, port, join(this.directory, name), keys);
    this.processes.push(part);
    return part;
  }
}

export const startAll = async (processes: readonly ServerProcess[]): Promise<void> => {
  await Promise.all(processes.map((part) => part.start()));
};

/** Waits until the active controller's view of the group satisfies `condition`. */
export function groupWhen(
  admin: Admin,
  what: string,
  condition: (group: ReplicaGroup) => boolean,
  limitMs = LIMIT_MS,
): Promise<ReplicaGroup> {
  return eventually(limitMs, what, async () => {
    const group = await admin.replicaGroup(GROUP);
    return group !== undefined && condition(group) ? group : undefined;
  });
}

export const inSync =
  (count: number) =>
  (group: ReplicaGroup): boolean =>
    group.masterAddress !== undefined && group.inSync.length === count;

/** Waits for a master and returns its process. */
export async function masterOf(admin: Admin, brokers: readonly ServerProcess[]): Promise<ServerProcess> {
  const { masterAddress } = await groupWhen(admin, 'there is a master', (group) => group.masterAddress !== undefined);
  return brokers.find(({ address }) => address === masterAddress) as ServerProcess;
}

export const bodyOf = (text: string): Buffer => Buffer.from(text, 'utf8');

/** The port of the broker that stored the message. */
export const brokerPortOf = ({ offsetMessageId }: SendReceipt): number =>
  Number.parseInt(offsetMessageId.slice(8, 16), 16);
