import { VirtualTime } from '@batonmq/simulator';
import {
  MemoryDisk,
  RaftNode,
  type Message,
  type RaftNodeOptions,
  type TransportIdentity,
  type TransportReceiver,
  type WriteBatch,
} from '../src/index';
import { Journal } from './journal';
import { settle } from './settle';
import {
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  HISTORY,
  TERM,
  appendResponse,
  entry,
  member,
  voteResponse,
} from './samples';

/** The real node n1 of the group n1, n2, n3. The test plays its clock, its disk and its peers. */
export class DrivenNode {
  readonly node: RaftNode;
  readonly time = new VirtualTime();
  readonly journal = new Journal();
  /** Initially one entry of term 1. */
  readonly disk = new MemoryDisk();
  readonly storage = {
    open: async () => this.disk.read(),
    write: async (batch: WriteBatch) => {
      await this.diskResumed;
      this.disk.apply(batch);
    },
    close: jest.fn(async () => {}),
  };
  readonly transport = {
    start: jest.fn(async (_: TransportIdentity, receiver: TransportReceiver) => {
      this.receiver = receiver;
    }),
    send: jest.fn<void, [to: string, message: Message]>(),
    setPeers: jest.fn(),
    stop: jest.fn(async () => {}),
  };
  receiver: TransportReceiver | undefined;
  private diskResumed: Promise<void> | undefined;

  constructor(options: Partial<RaftNodeOptions> = {}) {
    this.disk.apply({ hardState: { term: TERM - 1, votedFor: undefined, history: HISTORY }, entries: [entry(1, 1)] });
    const { host } = this.time;
    const withoutJitter = { next: () => 0, bytes: (length: number) => host.random.bytes(length) };
    this.node = new RaftNode({
      host: { ...host, random: withoutJitter },
      id: 'n1',
      group: 'g',
      peers: ['n1', 'n2', 'n3'].map(member),
      storage: this.storage,
      transport: this.transport,
      machine: this.journal,
      electionTimeoutMs: ELECTION_TIMEOUT_MS,
      heartbeatMs: HEARTBEAT_MS,
      ...options,
    });
  }

  static async follower(options?: Partial<RaftNodeOptions>): Promise<DrivenNode> {
    const n1 = new DrivenNode(options);
    await n1.node.start();
    return n1;
  }

  /** The leader of TERM. Both followers have acknowledged its no-op at index 2. */
  static async leader(options?: Partial<RaftNodeOptions>): Promise<DrivenNode> {
    const n1 = await DrivenNode.follower(options);
    await n1.elect();
    await n1.acknowledge('n2', 'n3');
    n1.transport.send.mockClear();
    return n1;
  }

  async elect(): Promise<void> {
    await this.pass(ELECTION_TIMEOUT_MS);
    await this.receive('n2', voteResponse({ pre: true }));
    await this.receive('n2', voteResponse());
  }

  async receive(from: string, message: Message): Promise<void> {
    this.receiver?.message(from, message);
    await settle();
  }

  /** These peers acknowledge the whole log, including what was just proposed. */
  async acknowledge(...peers: string[]): Promise<void> {
    await settle();
    const index = this.node.status().lastIndex;
    for (const peer of peers) await this.receive(peer, appendResponse({ index }));
  }

  async pass(ms: number): Promise<void> {
    await this.time.pass(ms);
  }

  async endTick(): Promise<void> {
    await this.time.pass(0);
  }

  /** The peers to which a message of this kind was sent, in order. */
  recipientsOf(kind: Message['kind']): string[] {
    return this.transport.send.mock.calls.filter(([, message]) => message.kind === kind).map(([to]) => to);
  }

  /** @returns a function that lets the writes complete */
  hangDisk(): () => Promise<void> {
    let resume: () => void;
    this.diskResumed = new Promise((resolve) => {
      resume = resolve;
    });
    return () => {
      resume();
      return settle();
    };
  }
}
