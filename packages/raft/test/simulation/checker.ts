import { decodeConfiguration } from '../../src/proto/configuration';
import type { RaftLog } from '../../src/core/log';
import type { Message } from '../../src/core/message';
import type { RaftState } from '../../src/core/state';
import type { Configuration, Entry, LogPoint, NodeId, Recovered, WriteBatch } from '../../src/core/types';
import { ELECTION_TIMEOUT_MS } from './fault-profile';

/** A violated Raft invariant. */
export class Violation extends Error {}

function ensure(holds: boolean, rule: string, what: string): asserts holds {
  if (!holds) throw new Violation(`${rule}: ${what}`);
}

interface Known {
  readonly data: Buffer;
  readonly previousTerm: number;
}

/**
 * Observes the whole group and throws Violation when an invariant fails. Uses only logs, disks and messages, and counts
 * majorities independently of the core.
 */
export class Checker {
  /** Entries applied on any node; position i holds entry i + 1. */
  readonly committed: Entry[] = [];
  /** The term in which it was first seen committed. */
  private readonly committedIn: number[] = [];
  private readonly leaders = new Map<number, string>();
  private lastTermLed = 0;
  private readonly entries = new Map<number, Known>();
  /** The register after each committed entry: what every machine must agree on. */
  private readonly values: number[] = [0];
  private readonly committedTerms = new Set<number>();
  /** Every configuration that was ever in a log. */
  private readonly configurations: (LogPoint & Configuration)[] = [];
  /** The granted votes and pre-votes, by term and candidate. */
  private readonly votes = new Map<number, Map<NodeId, Set<NodeId>>>();
  private readonly preVotes = new Map<number, Map<NodeId, Set<NodeId>>>();

  /** @param committedNow called with each entry and its result when it is first applied */
  constructor(
    private readonly founders: LogPoint & Configuration,
    private readonly disks: ReadonlyMap<string, { read(): Recovered }>,
    private readonly committedNow: (value: number, result: number) => void = () => {},
  ) {}

  /** The newest configuration in this log: by the thesis it is in force, committed or not. */
  configurationIn(log: RaftLog): LogPoint & Configuration {
    let newest: LogPoint & Configuration = this.founders;
    for (const one of this.configurations) {
      if (one.index <= newest.index || one.index > log.lastIndex) continue;
      const term = one.index <= log.base.index ? this.committed[one.index - 1]?.term : log.termAt(one.index);
      if (term === one.term) newest = one;
    }
    return newest;
  }

  /** No node campaigns while a leader's lease is valid by that node's clock. */
  asks(node: string, sinceLedMs: number): void {
    const hasTimedOut = sinceLedMs + 1e-6 >= ELECTION_TIMEOUT_MS;
    ensure(hasTimedOut, 'early election', `${node} starts an election ${sinceLedMs} ms after its last leader contact`);
  }

  /** A real election begins only after a successful PreVote or a TimeoutNow. */
  stands(node: string, state: RaftState): void {
    if (state.campaignTransfer) return;
    const would = this.preVotes.get(state.term)?.get(node);
    const wouldWin = isMajority(this.configurationIn(state.log), (id) => id === node || would?.has(id) === true);
    ensure(wouldWin, 'pre-vote', `${node} begins term ${state.term} without a majority that would vote for it`);
  }

  /** A leader without a recently active majority must step down (CheckQuorum). */
  leadsOn(node: string, state: RaftState, heard: (id: NodeId) => boolean): void {
    const hears = isMajority(this.configurationIn(state.log), (id) => id === node || heard(id));
    ensure(hears, 'check quorum', `${node} leads on in term ${state.term} without hearing a majority`);
  }

  /** Checks election safety and leader completeness. */
  leads(incarnation: string, state: RaftState): void {
    const other = this.leaders.get(state.term);
    ensure(
      other === undefined || other === incarnation,
      'election safety',
      `${incarnation} and ${other} lead in term ${state.term}`,
    );
    if (other !== undefined) return;
    this.leaders.set(state.term, incarnation);
    this.lastTermLed = Math.max(this.lastTermLed, state.term);
    const { log } = state;
    const votes = this.votes.get(state.term)?.get(state.id);
    const elected = isMajority(this.configurationIn(log), (id) => id === state.id || votes?.has(id) === true);
    ensure(
      elected,
      'elected by a majority',
      `${incarnation} leads in term ${state.term} with ${[...(votes ?? [])].join()}`,
    );
    // A late leader of an old term may lack entries committed in later terms.
    let end = this.committed.length;
    while (end > 0 && (this.committedIn[end - 1] as number) >= state.term) end--;
    ensure(
      log.lastIndex >= end,
      'leader completeness',
      `${incarnation} ends at ${log.lastIndex}, committed were ${end}`,
    );
    for (let index = Math.max(1, log.base.index); index <= end; index++) {
      const own = log.termAt(index);
      const term = this.committed[index - 1]?.term;
      ensure(own === term, 'leader completeness', `${incarnation} has term ${own} at ${index}, committed was ${term}`);
    }
  }

  /**
   * Log matching: index and term identify an entry and its prefix. A committed entry is never replaced in the term of
   * its commit or later; a stale leader of an earlier term may still replace it.
   */
  appended(node: string, state: RaftState, entries: readonly Entry[]): void {
    for (const { index, term, kind, data } of entries) {
      const committed = this.committed[index - 1];
      const late = (this.committedIn[index - 1] ?? 0) > state.term;
      const fits = committed === undefined || late || committed.term === term;
      ensure(
        fits,
        'no committed entry lost',
        `${node} puts term ${term} at ${index}, committed was ${committed?.term}`,
      );
      const previousTerm = state.log.termAt(index - 1);
      if (previousTerm === undefined) continue; // compacted meanwhile
      const key = index * 2 ** 20 + term;
      const known = this.entries.get(key);
      if (known === undefined) {
        this.entries.set(key, { data, previousTerm });
        if (kind === 'config') this.changes(node, state, { index, term }, data);
        continue;
      }
      const same = known.previousTerm === previousTerm && (known.data === data || known.data.equals(data));
      ensure(same, 'log matching', `${node} has another entry (${index}, term ${term})`);
    }
  }

  /** A change requires that the previous configuration and an entry of this term are committed (the 2015 bug). */
  private changes(node: string, state: RaftState, { index, term }: LogPoint, data: Buffer): void {
    const before = this.configurationIn(state.log);
    const after = decodeConfiguration(data, index);
    if (index === 1) {
      ensure(show(after) === show(before), 'founding', `${node} founds the group with ${show(after)}`);
      return void this.configurations.push({ ...after, term });
    }
    const settled = before.index === 0 || this.committed[before.index - 1]?.term === before.term;
    ensure(
      settled,
      'one change at a time',
      `${node} changes the members at ${index}, ${before.index} is not committed`,
    );
    const ownTerm = this.committedTerms.has(term);
    ensure(
      ownTerm,
      'one change at a time',
      `${node} changes the members in term ${term}, of which nothing is committed`,
    );
    ensure(meets(before, after), 'majorities meet', `${node} goes from ${show(before)} to ${show(after)}`);
    this.configurations.push({ ...after, term });
  }

  /** The core's active configuration must match its log. */
  configured(node: string, { configuration, log }: RaftState): void {
    if (this.configurations.length === 0) return;
    const { index } = this.configurationIn(log);
    const inForce = index === configuration.index;
    ensure(inForce, 'configuration in force', `${node} goes by that of ${configuration.index}, not of ${index}`);
  }

  /** Checks state machine safety, and that committed entries are durable on a majority. */
  applied(node: string, state: RaftState, entries: readonly Entry[]): void {
    let newlyCommitted: LogPoint | undefined;
    for (const entry of entries) {
      const known = this.committed[entry.index - 1];
      if (known === undefined) {
        ensure(entry.index === this.committed.length + 1, 'state machine safety', `${node} skips to ${entry.index}`);
        this.commit(entry, state.term);
        newlyCommitted = entry;
      } else if (known !== entry) {
        const same = known.term === entry.term && known.data.equals(entry.data);
        ensure(same, 'state machine safety', `${node} applies (${entry.index}, term ${entry.term}), was ${known.term}`);
      }
    }
    if (newlyCommitted !== undefined) this.ensureDurable(node, state, newlyCommitted);
  }

  private commit(entry: Entry, term: number): void {
    const before = this.valueAt(this.committed.length);
    this.committed.push(entry);
    this.committedIn.push(term);
    this.committedTerms.add(entry.term);
    const value = entry.kind === 'data' ? entry.data.readUInt32BE(0) : before;
    this.values.push(value);
    if (entry.kind === 'data') this.committedNow(value, before);
  }

  private ensureDurable(node: string, state: RaftState, point: LogPoint): void {
    const { voters, outgoing } = this.configurationIn(state.log);
    const durable = isMajority({ voters, outgoing }, (id) => {
      const disk = this.disks.get(id);
      return disk !== undefined && holds(disk.read(), point);
    });
    ensure(durable, 'durable commit', `${node} applies ${point.index}, not on a majority of ${voters} ${outgoing}`);
    ensure(
      state.role !== 'leader' || point.term === state.term,
      'commit rule',
      `leader ${node} of term ${state.term} counts an entry of term ${point.term}`,
    );
  }

  /** Persisted terms and votes never regress, and committed entries are never truncated. */
  beforeWrite(node: string, disk: Recovered, batch: WriteBatch): void {
    const { hardState } = batch;
    if (hardState !== undefined) {
      const { term, votedFor } = disk.hardState;
      ensure(hardState.term >= term, 'hard state', `${node} goes from term ${term} back to ${hardState.term}`);
      const changed = hardState.term === term && votedFor !== undefined && hardState.votedFor !== votedFor;
      ensure(!changed, 'one vote a term', `${node} votes for ${hardState.votedFor} after ${votedFor} in ${term}`);
    }
    if (batch.truncateAfter === undefined) return;
    const index = batch.truncateAfter + 1;
    const old = disk.entries[index - disk.base.index - 1];
    if (old === undefined || this.committed[index - 1]?.term !== old.term) return;
    // Replacements are checked by `appended`, which knows their term.
    const kept = (batch.base?.index ?? 0) >= index || batch.entries.some((entry) => entry.index === index);
    ensure(kept, 'no committed entry lost', `${node} truncates committed entry ${index} from its disk`);
  }

  /** Outgoing messages must be backed by the sender's disk. */
  sent(node: string, to: string, message: Message): void {
    const disk = this.disks.get(node)?.read() as Recovered;
    if (message.kind === 'vote-response' && message.granted && !message.pre) {
      const { term, votedFor } = disk.hardState;
      const kept = term > message.term || (term === message.term && votedFor === to);
      ensure(kept, 'vote is durable', `${node} grants ${to} term ${message.term} with ${votedFor} in ${term} on disk`);
    }
    if (message.kind === 'vote-response' && message.granted) {
      const ballots = message.pre ? this.preVotes : this.votes;
      let ofTerm = ballots.get(message.term);
      if (ofTerm === undefined) {
        ofTerm = new Map();
        ballots.set(message.term, ofTerm);
      }
      const given = ofTerm.get(to);
      if (given === undefined) ofTerm.set(to, new Set([node]));
      else given.add(node);
    }
    // A response to a stale leader may refer to entries truncated since; it is equivalent to a delayed message.
    if (message.kind === 'append-response' && message.accepted && disk.hardState.term <= message.term) {
      const end = disk.base.index + disk.entries.length;
      ensure(end >= message.index, 'ack is durable', `${node} acknowledges ${message.index}, its disk ends at ${end}`);
    }
  }

  /** A read must see everything committed before it was requested. */
  read(node: string, committedWhenAsked: number, appliedIndex: number): void {
    ensure(
      appliedIndex >= committedWhenAsked,
      'linearizable read',
      `${node} reads at ${appliedIndex}, ${committedWhenAsked} were committed before it was asked`,
    );
  }

  /** No other leader exists during a lease. This is stronger than read freshness. */
  readByLease(node: string, { term }: RaftState): void {
    ensure(
      this.lastTermLed <= term,
      'lease',
      `${node} reads by its lease of ${term}, ${this.lastTermLed} has a leader`,
    );
  }

  restored(node: string, data: Buffer, index: number): void {
    ensure(data.equals(this.image(index)), 'state machine safety', `${node} restores another state at ${index}`);
  }

  valueAt(index: number): number {
    return this.values[index] ?? Number.NaN;
  }

  /** The state after applying `index`: what a snapshot of it must hold. */
  image(index: number): Buffer {
    const image = Buffer.alloc(IMAGE_BYTES, index & 0xff);
    image.writeUInt32BE(index, 0);
    image.writeUInt32BE(this.committed[index - 1]?.term ?? 0, 4);
    image.writeUInt32BE(this.valueAt(index), IMAGE_BYTES - 4);
    return image;
  }
}

/** Three chunks. */
const IMAGE_BYTES = 44;

type Voters = Pick<Configuration, 'voters' | 'outgoing'>;

/** Independent of the core's quorum code, which is under test. */
function isMajority({ voters, outgoing }: Voters, holds: (id: NodeId) => boolean): boolean {
  return [voters, outgoing].every((half) => half.length === 0 || half.filter(holds).length * 2 > half.length);
}

/** Whether old and new majorities always overlap: a single-voter change or joint consensus. */
function meets(before: Configuration, after: Configuration): boolean {
  const isSame = (a: readonly NodeId[], b: readonly NodeId[]): boolean => [...a].sort().join() === [...b].sort().join();
  if (before.outgoing.length > 0) return after.outgoing.length === 0 && isSame(before.voters, after.voters);
  if (after.outgoing.length > 0) return isSame(before.voters, after.outgoing);
  const gone = before.voters.filter((id) => !after.voters.includes(id)).length;
  const come = after.voters.filter((id) => !before.voters.includes(id)).length;
  return gone + come <= 1;
}

function show({ voters, outgoing }: Configuration): string {
  return outgoing.length === 0 ? voters.join() : `${voters} with ${outgoing}`;
}

function holds(disk: Recovered, point: LogPoint): boolean {
  if (point.index <= disk.base.index) return true;
  return disk.entries[point.index - disk.base.index - 1]?.term === point.term;
}
