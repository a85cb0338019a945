import { initialConfiguration } from '../../src/core/configuration';
import type { MembershipChange } from '../../src/core/configuration';
import type { Message } from '../../src/core/message';
import type { Configuration, Member } from '../../src/core/types';
import { EventQueue } from './event-queue';
import { Checker, Violation } from './checker';
import { realCore, type Core } from './core';
import { Rng } from './rng';
import { History } from './history';
import { isLinearizable } from './linearizability';
import { drawForgeries, drawPlan, type Action } from './plan';
import { SimNode, type SimContext } from './sim-node';
import { ELECTION_TIMEOUT_MS, drawFaultProfile, type FaultProfile } from './fault-profile';

export interface Counts {
  events: number;
  elections: number;
  crashes: number;
  partitions: number;
  snapshots: number;
  restores: number;
  membershipChanges: number;
  reads: number;
  leaseReads: number;
  proposals: number;
  committed: number;
}

export type Outcome =
  | { readonly failed: false; readonly counts: Counts }
  | {
      readonly failed: true;
      readonly counts: Counts;
      /** The rule, a colon, and how it was broken. */
      readonly why: string;
      readonly faults: FaultProfile;
      /** The actions up to that point. */
      readonly plan: readonly Action[];
      /** Empty unless asked for. */
      readonly trace: readonly string[];
    };

export interface SimulationOptions {
  /** The production core by default. */
  readonly core?: Core;
  /** Instead of what the seed draws. */
  readonly faults?: Partial<FaultProfile>;
  readonly plan?: readonly Action[];
  readonly recoveryMs?: number;
  readonly traced?: boolean;
}

/** Time for a healed group to elect, commit and catch up. Generous, because slow disks and drift remain. */
const RECOVERY_MS = ELECTION_TIMEOUT_MS * 600;
const MAX_TRACE_LINES = 20_000;
const MAX_BACKLOG = 100;
/** Proposals that show liveness during recovery. */
const RECOVERY_PROPOSALS = 3;

/** Runs a fault phase, then a recovery phase in which the group must converge. Deterministic for a seed. */
export function simulate(seed: number, options: SimulationOptions = {}): Outcome {
  const simulation = new Simulation(seed, options);
  try {
    simulation.run();
    return { failed: false, counts: simulation.counts };
  } catch (error) {
    const { counts, faults, lines: trace } = simulation;
    const why = error instanceof Violation ? error.message : `the core failed: ${String((error as Error).stack)}`;
    const plan = simulation.plan.filter(({ atMs }) => atMs <= simulation.eventQueue.nowMs);
    return { failed: true, counts, why, faults, plan, trace };
  }
}

class Simulation implements SimContext {
  readonly counts: Counts = {
    events: 0,
    elections: 0,
    crashes: 0,
    partitions: 0,
    snapshots: 0,
    restores: 0,
    membershipChanges: 0,
    reads: 0,
    leaseReads: 0,
    proposals: 0,
    committed: 0,
  };
  readonly lines: string[] = [];
  readonly trace: ((line: string) => void) | undefined;
  readonly eventQueue = new EventQueue();
  readonly rng: Rng;
  readonly faults: FaultProfile;
  readonly founders: readonly string[];
  readonly core: Core;
  readonly checker: Checker;
  readonly history = new History();
  readonly plan: readonly Action[];
  private readonly ids: readonly string[];
  private readonly nodes = new Map<string, SimNode>();
  private readonly all: readonly SimNode[];
  /** Number of active partitions per link. */
  private readonly broken = new Map<string, number>();
  /** End of the delay per link. */
  private readonly held = new Map<string, number>();
  private readonly recoveryMs: number;
  private runFaults = true;
  private payload = 0;
  private committedDuringFaults = 0;

  constructor(seed: number, options: SimulationOptions) {
    const rng = new Rng(seed);
    this.faults = { ...drawFaultProfile(rng), ...options.faults };
    this.recoveryMs = options.recoveryMs ?? RECOVERY_MS;
    this.core = options.core ?? realCore;
    this.founders = Array.from({ length: this.faults.nodes }, (_, i) => `n${i + 1}`);
    const spares = Array.from({ length: this.faults.spares }, (_, i) => `s${i + 1}`);
    this.ids = [...this.founders, ...spares];
    const forgeries = drawForgeries(new Rng(seed + 0xf0e), this.faults, this.ids);
    this.plan = options.plan ?? [...drawPlan(rng, this.faults, this.ids), ...forgeries];
    // A separate generator, so that the run is the same for a generated and a supplied plan.
    this.rng = new Rng(seed + 0x5eed);
    if (options.traced === true) this.trace = (line) => this.note(line);
    for (const id of this.ids) this.nodes.set(id, new SimNode(id, this));
    this.all = [...this.nodes.values()];
    const disks = new Map(this.all.map(({ id, disk }) => [id, disk]));
    this.checker = new Checker(
      { ...initialConfiguration(this.founders.map(memberOf)), term: 0 },
      disks,
      (value, result) => this.history.committed(value, result),
    );
  }

  private note(line: string): void {
    if (this.lines.length >= MAX_TRACE_LINES) this.lines.shift();
    this.lines.push(`${this.eventQueue.nowMs.toFixed(1).padStart(8)} ${line}`);
  }

  run(): void {
    for (const node of this.all) node.start();
    for (const action of this.plan) this.eventQueue.at(action.atMs, () => this.perform(action));
    this.until(this.faults.faultPhaseMs, () => false);
    this.runRecovery();
    if (this.faults.steadyMs > 0) this.assertStableLeader();
    this.counts.committed = this.checker.committed.length;
    const { brokenRejection } = this.history;
    if (brokenRejection !== undefined) throw new Violation(`outcome: ${brokenRejection} was rejected, but happened`);
    if (!isLinearizable(this.history.toCheck())) throw new Violation('linearizable history: there is no order for it');
  }

  private runRecovery(): void {
    this.trace?.('fault injection ended');
    this.runFaults = false;
    this.broken.clear();
    this.held.clear();
    for (const node of this.all) node.runRecovery();
    this.committedDuringFaults = this.checker.committed.length;
    this.runRecoveryClients();
    const together = this.until(this.eventQueue.nowMs + this.recoveryMs, () => this.hasConverged());
    if (together) return;
    if (this.trace !== undefined) for (const node of this.all) this.trace(node.describe());
    throw new Violation(`liveness: no new entry on all members ${this.recoveryMs} ms after the faults ended`);
  }

  private until(limitMs: number, done: () => boolean): boolean {
    while (this.eventQueue.runNext(limitMs)) {
      this.counts.events++;
      if (this.counts.events % 16 === 0 && done()) return true;
    }
    return done();
  }

  /** All members have applied the same entries, including new ones, and no membership change is in progress. */
  private hasConverged(): boolean {
    const end = this.checker.committed.length;
    if (end <= this.committedDuringFaults + RECOVERY_PROPOSALS) return false;
    const members = this.settledMembers();
    return members !== undefined && members.every((id) => this.nodes.get(id)?.appliedIndex === end);
  }

  private settledMembers(): readonly string[] | undefined {
    const leader = this.leaders().find(({ state }) => state !== undefined && state.commitIndex >= state.termStartIndex);
    if (leader?.state === undefined) return undefined;
    const { index, voters, outgoing, learners } = leader.state.configuration;
    if (outgoing.length > 0 || index > leader.state.commitIndex || !voters.includes(leader.id)) return undefined;
    return [...voters, ...learners];
  }

  /**
   * Partitions and reconnects a node that the quorum does not need. Leader and term must not change (PreVote and
   * leases), even with removed nodes still running.
   */
  private assertStableLeader(): void {
    // First let pending leadership transfers and delayed messages finish.
    this.until(this.eventQueue.nowMs + ELECTION_TIMEOUT_MS * 5, () => false);
    const [leader, other] = this.leaders();
    const { rng } = this;
    if (leader?.state === undefined || other !== undefined || this.settledMembers() === undefined) return;
    const { configuration, term } = leader.state;
    const spare = (id: string): boolean => {
      const voters = configuration.voters.filter((voter) => voter !== id);
      return id !== leader.id && voters.length * 2 > configuration.voters.length;
    };
    const candidates = this.ids.filter(spare);
    if (candidates.length > 0) {
      const victim = rng.pick(candidates);
      const links = this.ids.flatMap((id) => (id === victim ? [] : [`${id}>${victim}`, `${victim}>${id}`]));
      this.cut(links, this.faults.steadyMs * 0.8);
    }
    this.until(this.eventQueue.nowMs + this.faults.steadyMs, () => false);
    const { state } = leader;
    if (state.role === 'leader' && state.term === term) return;
    throw new Violation(`steadiness: ${leader.id} led in term ${term}, now it is ${state.role} in ${state.term}`);
  }

  private runRecoveryClients(): void {
    const { rng } = this;
    const repeat = (everyMs: number, task: () => void): void =>
      this.eventQueue.after(rng.between(0, 2 * everyMs), () => {
        task();
        repeat(everyMs, task);
      });
    // A few entries show liveness; more could outrun a follower that needs repeated snapshots.
    const enough = (): boolean => this.checker.committed.length > this.committedDuringFaults + RECOVERY_PROPOSALS;
    repeat(this.faults.proposeEveryMs, () => {
      if (!enough()) this.propose(1);
    });
    repeat(this.faults.readEveryMs, () => this.leaders().forEach((node) => node.read(rng.chance(0.5))));
  }

  private leaders(): SimNode[] {
    return this.all.filter((node) => node.state?.role === 'leader');
  }

  private perform(action: Action): void {
    switch (action.kind) {
      case 'propose':
        return this.propose(action.count);
      case 'read':
        return this.leaders().forEach((node) => node.read(action.byLease));
      case 'crash':
        return action.nodes.forEach((id) => this.nodes.get(id)?.crashFor(action.forMs));
      case 'crash-at-write':
        return this.nodes.get(action.node)?.armCrash(action);
      case 'cut':
        this.counts.partitions++;
        return this.cut(action.links, action.forMs);
      case 'hold':
        this.trace?.(`hold ${action.links.join(' ')} for ${Math.round(action.forMs)} ms`);
        return action.links.forEach((link) => this.held.set(link, this.eventQueue.nowMs + action.forMs));
      case 'cut-leader':
        this.counts.partitions++;
        return this.cutLeader(action.ways, action.forMs);
      case 'pause':
        return this.nodes.get(action.node)?.pause(action.forMs);
      case 'slow-disk':
        return this.nodes.get(action.node)?.slowDisk(action.forMs);
      case 'stall-disk':
        return this.nodes.get(action.node)?.stallDisk(action.forMs);
      case 'transfer':
        return this.leaders().forEach((node) => node.deliver({ kind: 'transfer', to: action.to }));
      case 'change':
        return this.change(action.changeSeed);
      case 'given-change':
        return this.leaders().forEach((node) => node.deliver({ kind: 'change', change: action.change }));
      case 'forge':
        return this.forge(action);
      default:
        return action satisfies never;
    }
  }

  private propose(count: number): void {
    for (const node of this.leaders()) {
      if (node.backlog > MAX_BACKLOG) continue; // like maxPending in RaftNode
      node.propose(Array.from({ length: count }, () => ++this.payload));
    }
  }

  private change(changeSeed: number): void {
    for (const node of this.leaders()) {
      if (node.state === undefined) continue;
      const change = drawChange(new Rng(changeSeed), node.state.configuration, this.ids);
      this.trace?.(`${node.id} is asked for ${JSON.stringify(change)}`);
      node.deliver({ kind: 'change', change });
    }
  }

  private forge({ node: id, from, changeSeed }: Extract<Action, { kind: 'forge' }>): void {
    const node = this.nodes.get(id);
    const message = forgedMessage(new Rng(changeSeed));
    this.trace?.(`${from}>${id} forged ${JSON.stringify(message)}`);
    node?.deliver({ kind: 'message', from, message });
    if ((node?.state?.term ?? 0) >= IMPOSSIBLE_TERM) throw new Violation(`no jumps: ${id} believes ${message.term}`);
  }

  private cutLeader(ways: 'in' | 'out' | 'both', forMs: number): void {
    const leader = this.leaders().at(-1)?.id;
    const others = this.ids.filter((id) => id !== leader);
    const links = others.flatMap((id) => [
      ...(ways === 'out' ? [] : [`${id}>${leader}`]),
      ...(ways === 'in' ? [] : [`${leader}>${id}`]),
    ]);
    if (leader !== undefined) this.cut(links, forMs);
  }

  private cut(links: readonly string[], forMs: number): void {
    this.trace?.(`cut ${links.join(' ')}`);
    for (const link of links) this.broken.set(link, (this.broken.get(link) ?? 0) + 1);
    this.eventQueue.after(forMs, () => {
      this.trace?.(`heal ${links.join(' ')}`);
      for (const link of links) {
        const cuts = this.broken.get(link) ?? 0; // none when all was healed meanwhile
        if (cuts <= 1) this.broken.delete(link);
        else this.broken.set(link, cuts - 1);
      }
    });
  }

  transmit(from: string, to: string, message: Message): void {
    const { rng, faults, runFaults } = this;
    const isCut = this.broken.size > 0 && this.broken.has(`${from}>${to}`);
    if (isCut || (runFaults && faults.loss > 0 && rng.chance(faults.loss))) {
      this.trace?.(`${from}>${to} lost ${JSON.stringify(message)}`);
      if (rng.chance(0.1)) {
        this.eventQueue.after(1, () => this.nodes.get(from)?.deliver({ kind: 'unreachable', peer: to }));
      }
      return;
    }
    this.carry(from, to, message);
    if (runFaults && faults.duplication > 0 && rng.chance(faults.duplication)) this.carry(from, to, message);
  }

  /** A process exit closes its sockets; a machine failure is silent. */
  ended(id: string): void {
    const { rng, eventQueue } = this;
    if (rng.chance(0.5)) return;
    for (const node of this.all) {
      if (node.id === id || this.broken.has(`${id}>${node.id}`)) continue;
      eventQueue.after(rng.between(0.1, 5), () => node.deliver({ kind: 'unreachable', peer: id }));
    }
  }

  private carry(from: string, to: string, message: Message): void {
    const { rng, faults } = this;
    const maxDelayMs = this.runFaults ? faults.maxDelayMs : Math.min(10, faults.maxDelayMs);
    const what = { kind: 'message', from, message } as const;
    const heldUntilMs = this.held.size === 0 ? 0 : (this.held.get(`${from}>${to}`) ?? 0);
    const heldMs = Math.max(0, heldUntilMs - this.eventQueue.nowMs);
    this.eventQueue.after(heldMs + rng.between(0.1, maxDelayMs), () => {
      this.trace?.(`${from}>${to} ${JSON.stringify(message)}`);
      this.nodes.get(to)?.deliver(what);
    });
  }
}

const IMPOSSIBLE_TERM = 2 ** 40;

function forgedMessage(rng: Rng): Message {
  const term = IMPOSSIBLE_TERM + rng.whole(0, 1000);
  return rng.pick<Message>([
    { kind: 'vote', term, pre: false, lastIndex: 1e12, lastTerm: term, transfer: true },
    { kind: 'heartbeat', term, commitIndex: 1e12, round: 1 },
    { kind: 'append', term, prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 1e12 },
    { kind: 'append-response', term, accepted: false, index: 0, hintIndex: 0, hintTerm: 0 },
    { kind: 'timeout-now', term },
  ]);
}

export function memberOf(id: string): Member {
  return { id, address: `${id}:1` };
}

/** Some change that is possible in this configuration: one member, or several voters at once. */
export function drawChange(rng: Rng, configuration: Configuration, ids: readonly string[]): MembershipChange {
  const { voters, learners } = configuration;
  const untrustedPeers = ids.filter((id) => !voters.includes(id) && !learners.includes(id));
  if (untrustedPeers.length > 0 && rng.chance(0.4)) return { learners: [memberOf(rng.pick(untrustedPeers))] };
  if (learners.length > 0 && rng.chance(0.5)) return { voters: [memberOf(rng.pick(learners))] };
  if (rng.chance(0.4)) {
    const candidates = [...voters, ...learners];
    const wanted = candidates.filter(() => rng.chance(0.6));
    const going = voters.filter((id) => !wanted.includes(id));
    const coming = wanted.map(memberOf);
    return rng.chance(0.5) ? { voters: coming, removed: going } : { voters: coming, learners: going.map(memberOf) };
  }
  const id = rng.pick([...voters, ...learners]);
  return rng.chance(0.7) ? { removed: [id] } : { learners: [memberOf(id)] };
}
