import { World } from '@batonmq/simulator';
import { LevelStorage, RSocketTransport, RaftNode, type RaftNodeOptions, type RaftStorage } from '../src/index';
import { Journal } from './journal';
import { member } from './samples';

/** How much virtual time a test may wait for one condition. */
const LIMIT_MS = 15_000;
/** The port in the addresses of `member`. */
const LISTEN = { host: '0.0.0.0', port: 1 };

export interface Member {
  readonly id: string;
  readonly node: RaftNode;
  readonly journal: Journal;
}

export interface ClusterOptions {
  /** Opens the same data again for the same id. */
  readonly storage: (id: string) => RaftStorage;
  readonly options?: Partial<RaftNodeOptions>;
}

/**
 * Whole Raft nodes with the RSocket transport, each on a simulated machine. Time passes only in `until` and `settle`,
 * and stands still while LevelDB works. A test can therefore use LevelDB, and still not depend on the real clock.
 */
export class Cluster {
  readonly world = new World({ seed: 1, traceLevel: 'none', network: { lossRate: 0 } });
  private readonly byId = new Map<string, Member>();
  private readonly storageCalls = new Set<Promise<unknown>>();

  /** @param founders the initial voters; any other node that is started joins them */
  constructor(
    private readonly founders: readonly string[],
    private readonly setup: ClusterOptions,
  ) {}

  /** Starts a group whose members are n0, n1 and so on. */
  static async start(size: number, setup: ClusterOptions): Promise<Cluster> {
    const founders = Array.from({ length: size }, (_, index) => `n${index}`);
    const cluster = new Cluster(founders, setup);
    for (const id of founders) await cluster.start(id);
    return cluster;
  }

  get members(): Member[] {
    return [...this.byId.values()];
  }

  get(id: string): Member {
    return this.byId.get(id) as Member;
  }

  /** Starts a node, or a new node on the storage of one that has stopped. */
  async start(id: string, options: Partial<RaftNodeOptions> = {}): Promise<Member> {
    const machine = this.world.machine(id);
    if (this.byId.has(id)) machine.kill();
    const host = machine.boot();
    const join = !this.founders.includes(id);
    const journal = new Journal();
    const storage = this.setup.storage(id);

    const node = new RaftNode({
      host,
      id,
      group: 'test',
      peers: (join ? [...this.founders, id] : this.founders).map(member),
      join,
      storage: storage instanceof LevelStorage ? this.stoppingTime(storage) : storage,
      transport: new RSocketTransport(host, { listen: LISTEN }),
      machine: journal,
      electionTimeoutMs: 300,
      heartbeatMs: 50,
      ...this.setup.options,
      ...options,
    });
    this.byId.set(id, { id, node, journal });
    await this.settle(node.start());
    return this.get(id);
  }

  /** Stops the given nodes; by default, all. */
  async stop(...ids: string[]): Promise<void> {
    const members = ids.length === 0 ? this.members : ids.map((id) => this.get(id));
    await this.settle(Promise.all(members.map(({ node }) => node.stop())));
  }

  async waitForLeader(among: readonly string[] = [...this.byId.keys()]): Promise<Member> {
    const leader = (): Member | undefined => among.map((id) => this.get(id)).find(({ node }) => node.status().ready);
    await this.until('a ready leader', () => leader() !== undefined);
    return leader() as Member;
  }

  /** Proposes a line at one node, and returns the state machine's result. */
  async propose({ node }: Member, line: string): Promise<string> {
    const result = await this.settle(node.propose(Buffer.from(line)));
    return result.toString();
  }

  /** Whether all nodes have applied the same lines. */
  agree(): boolean {
    const [first, ...others] = this.members.map(({ journal }) => journal.lines);
    return others.every((lines) => lines.length === first?.length && lines.every((line, i) => line === first[i]));
  }

  /** Lets time pass until `condition` holds. */
  async until(what: string, condition: () => boolean): Promise<void> {
    const deadlineMs = this.world.now() + LIMIT_MS;
    while (!condition()) {
      const leftMs = deadlineMs - this.world.now();
      const hasStoppedEarly = await this.world.run(leftMs, () => this.storageCalls.size > 0 || condition());
      if (!hasStoppedEarly) throw new Error(`not within ${LIMIT_MS} virtual ms: ${what}`);
      await Promise.allSettled(this.storageCalls);
    }
  }

  /** Lets time pass until `work` has ended, and returns its result. */
  async settle<T>(work: Promise<T>): Promise<T> {
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
    };
    work.then(end, end);
    await this.until('the end of a call', () => hasEnded);
    return work;
  }

  /** Wraps a storage that works in real time, so that `until` waits for each of its calls. */
  private stoppingTime(storage: RaftStorage): RaftStorage {
    const track = <T>(call: Promise<T>): Promise<T> => {
      this.storageCalls.add(call);
      return call.finally(() => this.storageCalls.delete(call));
    };
    return {
      open: () => track(storage.open()),
      write: (batch) => track(storage.write(batch)),
      close: () => track(storage.close()),
    };
  }
}
