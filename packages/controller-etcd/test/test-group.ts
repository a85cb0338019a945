import type { ReplicatedState } from '@batonmq/controller';
import type { ConsensusFixture } from '@batonmq/controller/conformance';
import { codeOf } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { etcdConsensus } from '../src';
import type { EtcdConsensus } from '../src/etcd-consensus';
import { SimulatedEtcd } from './simulated-etcd';

export const IDS = ['n0', 'n1', 'n2'];

export class Journal implements ReplicatedState {
  commands: string[] = [];
  apply = (data: Buffer): Buffer => Buffer.from(String(this.commands.push(data.toString())));
  snapshot = (): Buffer => Buffer.from(JSON.stringify(this.commands));
  restore = (snapshot: Buffer): void => {
    this.commands = JSON.parse(snapshot.toString()) as string[];
  };
}

export interface Member {
  readonly id: string;
  readonly consensus: EtcdConsensus;
  readonly state: Journal;
}

/** Three members on a simulated etcd. */
export class TestGroup implements ConsensusFixture {
  readonly commandsPerSnapshot = 20;
  readonly world: World;
  readonly etcd: SimulatedEtcd;
  /** Those of `start`. */
  readonly members = new Map<string, Member>();

  constructor(seed = 1) {
    this.world = new World({ seed });
    this.etcd = new SimulatedEtcd(this.world);
  }

  keysOf(id: string) {
    return {
      controllerConsensus: 'etcd',
      controllerEtcdEndpoints: 'http://etcd:2379',
      controllerDLegerPeers: IDS.map((one) => `${one}-${this.world.machine(one).address}:9878`).join(';'),
      controllerDLegerSelfId: id,
      controllerStorePath: '/store',
    } as const;
  }

  create(id: string, state: ReplicatedState, host = this.world.machine(id).boot(), prefix = '/batonmq'): EtcdConsensus {
    const options = { client: () => this.etcd.client(id, host), snapshotEveryEntries: this.commandsPerSnapshot };
    return etcdConsensus(host, { ...this.keysOf(id), controllerEtcdPrefix: prefix }, options)(state) as EtcdConsensus;
  }

  start(...ids: string[]): this {
    for (const id of ids) {
      const state = new Journal();
      const consensus = this.create(id, state);
      this.members.set(id, { id, consensus, state });
      void consensus.start();
    }
    return this;
  }

  kill(id: string): void {
    this.world.machine(id).kill();
    this.members.delete(id);
  }

  isolate(id: string): void {
    this.etcd.fault = (client) => (client === id ? 'request-lost' : 'none');
  }

  heal(): void {
    this.etcd.fault = () => 'none';
  }

  get leaders(): Member[] {
    return [...this.members.values()].filter(({ consensus }) => consensus.status().ready);
  }

  async leader(): Promise<Member> {
    await this.until('one leader', () => this.leaders.length === 1);
    return this.leaders[0] as Member;
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    if (!(await this.world.run(120_000, condition))) throw new Error(`not in time: ${what}`);
  }

  /** @returns `ok`, or the error code */
  async outcome(work: Promise<unknown>): Promise<string> {
    let outcome: string | undefined;
    work.then(
      () => {
        outcome = 'ok';
      },
      (error: unknown) => {
        outcome = codeOf(error) ?? String(error);
      },
    );
    await this.until('a call returns', () => outcome !== undefined);
    return outcome as string;
  }

  /** Proposes at the leader, one command after the other. */
  async commit(...commands: string[]): Promise<void> {
    const { consensus } = await this.leader();
    for (const command of commands) expect(await this.outcome(consensus.propose(Buffer.from(command)))).toBe('ok');
  }

  /** Waits until every member has exactly these commands. */
  allHave(commands: readonly string[]): Promise<void> {
    const has = ({ state }: Member): boolean =>
      state.commands.length === commands.length && state.commands.every((one, at) => one === commands[at]);
    return this.until('all have the commands', () => [...this.members.values()].every(has));
  }
}
