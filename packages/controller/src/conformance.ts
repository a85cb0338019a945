import { codeOf } from '@batonmq/host';
import { isReadyLeader, type Consensus, type ReplicatedState } from './consensus';

/** Three members of an engine under test, with the ids `n0`, `n1` and `n2`, in real or virtual time. */
export interface ConsensusFixture {
  /** Creates a member in a new process. What an earlier process of that id stored is kept. */
  create(id: string, state: ReplicatedState): Consensus;
  /** Ends the member's process without `stop`. */
  kill(id: string): void;
  /** Drops all traffic of a member until `heal`. */
  isolate(id: string): void;
  /** Ends every isolation. */
  heal(): void;
  /** Lets time pass until the condition holds. Rejects after a generous limit. */
  until(what: string, condition: () => boolean): Promise<void>;
  /** Enough commands to make the engine replace its log with a snapshot. */
  readonly commandsPerSnapshot: number;
}

type It = (name: string, run: () => Promise<void>) => unknown;

const IDS = ['n0', 'n1', 'n2'];
/** Only catches hangs. */
const TIMEOUT_MS = 60_000;
const NEVER_APPLIED = ['NOT_LEADER', 'DROPPED'];

/**
 * Registers the conformance tests for a `Consensus` engine. Pass the `it` of any test runner.
 * @param open gives a new group without stored state each time
 * @example describe('my engine', () => consensusConformance(it, async () => new MyFixture()));
 */
export function consensusConformance(it: It, open: () => Promise<ConsensusFixture>): void {
  const check = (name: string, test: (group: Group) => Promise<void>): void => {
    it(name, async () => {
      const group = new Group(await open());
      try {
        await group.start(...IDS);
        await test(group);
      } finally {
        group.fixture.heal();
        await group.stop(...group.members.keys());
      }
    });
  };

  check('elects one leader, which all members name and announce', async (group) => {
    await group.fixture.until('all name the leader', () => {
      const leaders = [...group.members.values()].filter(({ consensus }) => isReadyLeader(consensus.status()));
      const id = leaders.length === 1 ? leaders[0]?.id : undefined;
      const isNamedBy = (one: Member): boolean => one.consensus.status().leaderId === id && one.announced === id;
      return id !== undefined && [...group.members.values()].every(isNamedBy);
    });
  });

  check('applies concurrent commands once, in one order, and returns each its own result', async (group) => {
    await group.commit(numbered('a', 50));
    await group.converge();
  });

  check('rejects a proposal on a follower, and never applies it', async (group) => {
    const leader = await group.leader();
    const follower = [...group.members.values()].find((one) => one !== leader) as Member;
    // Leadership may have moved to it in the meantime.
    const outcome = isReadyLeader(follower.consensus.status())
      ? 'NOT_LEADER'
      : await group.settle(group.propose(follower, 'x'));
    same('the outcome', outcome, 'NOT_LEADER');
    await group.commit(['a']);
    await group.converge();
  });

  check('gives a new leader, in a higher term, all acknowledged commands', async (group) => {
    await group.commit(numbered('a', 10));
    const old = await group.leader();
    const { term } = old.consensus.status();
    group.kill(old.id);
    const next = await group.leader();
    same('whether the term is higher', next.consensus.status().term > term, true);
    await group.commit(['b']);
    await group.start(old.id);
    await group.converge();
  });

  check('neither commits nor reads on an isolated leader, which steps down', async (group) => {
    await group.commit(['a']);
    const old = await group.leader();
    group.fixture.isolate(old.id);
    const write = group.propose(old, 'isolated');
    const read = outcomeOf(old.consensus.readIndex(TIMEOUT_MS));
    await group.fixture.until('it steps down', () => !isReadyLeader(old.consensus.status()));
    await group.commit(['b']);
    same('whether the read succeeded', (await group.settle(read)) === 'ok', false);
    group.fixture.heal();
    same('whether the write succeeded', (await group.settle(write)) === 'ok', false);
    await group.converge();
  });

  check('rejects a proposal after its timeout', async (group) => {
    const leader = await group.leader();
    group.fixture.isolate(leader.id);
    same('the outcome', await group.settle(group.propose(leader, 'late', 1)), 'TIMEOUT');
  });

  check('replaces a leader that stops', async (group) => {
    await group.commit(['a']);
    const old = await group.leader();
    await group.stop(old.id);
    same('whether it still leads', isReadyLeader(old.consensus.status()), false);
    await group.commit(['b']);
    await group.converge();
  });

  check('keeps the state when all members are killed', async (group) => {
    await group.commit(numbered('a', 10));
    for (const id of IDS) group.kill(id);
    await group.start(...IDS);
    await group.commit(['b']);
    await group.converge();
  });

  check('brings a member up to date from a snapshot of several megabytes', async (group) => {
    group.kill('n2');
    await group.commit(numbered('x'.repeat(100_000), 25));
    // A leader may keep some of the log behind its snapshot.
    for (const prefix of ['a', 'b', 'c']) await group.commit(numbered(prefix, group.fixture.commandsPerSnapshot));
    await group.start('n2');
    await group.converge();
    same('whether it restored a snapshot', group.members.get('n2')?.state.wasRestored, true);
  });
}

/** Records commands. The result of one is the command itself and its number. */
class Journal implements ReplicatedState {
  commands: string[] = [];
  wasRestored = false;

  apply(data: Buffer): Buffer {
    return Buffer.from(`${this.commands.push(data.toString())} ${data.toString()}`);
  }

  snapshot(): Buffer {
    return Buffer.from(JSON.stringify(this.commands));
  }

  restore(snapshot: Buffer): void {
    this.commands = JSON.parse(snapshot.toString()) as string[];
    this.wasRestored = this.commands.length > 0;
  }
}

interface Member {
  readonly id: string;
  readonly consensus: Consensus;
  readonly state: Journal;
  /** The leader in the last role change. */
  announced?: string | undefined;
}

/** The running members, and what they have promised to their callers. */
class Group {
  readonly members = new Map<string, Member>();
  /** Results of the acknowledged commands. */
  private readonly results = new Map<string, string>();
  private readonly rejected = new Set<string>();

  constructor(readonly fixture: ConsensusFixture) {}

  async start(...ids: string[]): Promise<void> {
    const started = ids.map((id) => {
      const state = new Journal();
      const member: Member = { id, state, consensus: this.fixture.create(id, state) };
      member.consensus.onRoleChange(({ leaderId }) => {
        member.announced = leaderId;
      });
      this.members.set(id, member);
      return member.consensus.start();
    });
    await this.settle(Promise.all(started));
  }

  async stop(...ids: string[]): Promise<void> {
    await this.settle(Promise.all(ids.map((id) => this.members.get(id)?.consensus.stop())));
    for (const id of ids) this.members.delete(id);
  }

  kill(id: string): void {
    this.fixture.kill(id);
    this.members.delete(id);
  }

  async leader(): Promise<Member> {
    let leader: Member | undefined;
    await this.fixture.until('a leader', () => {
      leader = [...this.members.values()].find(({ consensus }) => isReadyLeader(consensus.status()));
      return leader !== undefined;
    });
    return leader as Member;
  }

  /** @returns `ok`, or the error code */
  async propose({ consensus }: Member, command: string, timeoutMs = TIMEOUT_MS): Promise<string> {
    const proposal = consensus.propose(Buffer.from(command), timeoutMs);
    const outcome = await outcomeOf(proposal.then((result) => this.results.set(command, result.toString())));
    if (NEVER_APPLIED.includes(outcome)) this.rejected.add(command);
    return outcome;
  }

  /** Proposes concurrently. A slow machine may cause an election, so failed commands are retried under new names. */
  async commit(commands: readonly string[], attempt = 1): Promise<void> {
    const leader = await this.leader();
    const outcomes = await this.settle(Promise.all(commands.map((command) => this.propose(leader, command))));
    const retries = commands.filter((_, at) => outcomes[at] !== 'ok').map((command) => `${command}'`);
    if (retries.length > 0 && attempt === 5) {
      throw new Error(`proposals keep failing: ${[...new Set(outcomes)].join()}`);
    }
    if (retries.length > 0) await this.commit(retries, attempt + 1);
  }

  /** Checks the leader's state against all promises, and waits until every member has that state. */
  async converge(): Promise<void> {
    let leader = await this.leader();
    while ((await this.settle(outcomeOf(leader.consensus.readIndex(TIMEOUT_MS)))) === 'NOT_LEADER') {
      leader = await this.leader();
    }
    const { commands } = leader.state;
    same('the number of distinct commands', new Set(commands).size, commands.length);
    same('the applied commands that were rejected', commands.filter((one) => this.rejected.has(one)).join(), '');
    const applied = new Map(commands.map((command, at) => [command, `${at + 1} ${command}`]));
    for (const [command, result] of this.results) same('an acknowledged command', applied.get(command), result);
    const isEqual = ({ state }: Member): boolean =>
      state.commands.length === leader.state.commands.length &&
      state.commands.every((command, at) => command === leader.state.commands[at]);
    await this.fixture.until('all members have the same state', () => [...this.members.values()].every(isEqual));
  }

  async settle<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    const finish = (): void => {
      isDone = true;
    };
    work.then(finish, finish);
    await this.fixture.until('a call returns', () => isDone);
    return work;
  }
}

const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}${at}`);

const outcomeOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'ok',
    (error: unknown) => codeOf(error) ?? String(error),
  );

function same(what: string, found: unknown, expected: unknown): void {
  const text = (value: unknown): string => String(value).slice(0, 200);
  if (found !== expected) throw new Error(`${what}: expected ${text(expected)}, found ${text(found)}`);
}
