import type { Effect } from '../../src/core/effect';
import type { EventPayload } from '../../src/core/event';
import type { Message } from '../../src/core/message';
import type { RaftState } from '../../src/core/state';
import type { Entry, WriteBatch } from '../../src/core/types';
import { MemoryDisk } from '../../src/storage/memory';
import type { WriteBatcher } from '../../src/write-batcher';
import type { EventQueue } from './event-queue';
import type { Checker } from './checker';
import type { Core } from './core';
import type { Rng } from './rng';
import type { History } from './history';
import type { CrashPoint } from './plan';
import { ELECTION_TIMEOUT_MS, HEARTBEAT_MS, SNAPSHOT_CHUNK_BYTES, type FaultProfile } from './fault-profile';

export interface SimContext {
  readonly core: Core;
  readonly eventQueue: EventQueue;
  readonly rng: Rng;
  readonly faults: FaultProfile;
  readonly checker: Checker;
  readonly history: History;
  readonly founders: readonly string[];
  transmit(from: string, to: string, message: Message): void;
  /** The process exited; its peers may see their connections close. */
  ended(id: string): void;
  /** Undefined unless tracing is on, since formatting takes half of the run time. */
  readonly trace: ((line: string) => void) | undefined;
  readonly counts: {
    elections: number;
    snapshots: number;
    restores: number;
    reads: number;
    leaseReads: number;
    proposals: number;
    crashes: number;
    membershipChanges: number;
  };
}

interface Asked {
  readonly committed: number;
  readonly respond: (result: number | undefined) => void;
}

interface Armed {
  readonly when: CrashPoint;
  readonly forMs: number;
}

/** A simulated member: the production core and write batcher, driven synchronously, with a persistent disk. */
export class SimNode {
  readonly disk = new MemoryDisk();
  state: RaftState | undefined;
  private batcher: WriteBatcher | undefined;
  private incarnation = 0;
  private writing: WriteBatch | undefined;
  private pausedUntilMs = 0;
  private slowUntilMs = 0;
  private stalledUntilMs = 0;
  private crashAtWrite: Armed | undefined;
  private tickAtMs = Number.POSITIVE_INFINITY;
  private readonly speed: number;
  private readonly reads = new Map<number, Asked>();
  private nextRead = 1;
  /** Set during a lease read; a synchronous result means that the lease was used. */
  private atOnce = false;
  /** The register: what the state machine holds. */
  private value = 0;
  /** What clients proposed here and wait for, by index. */
  private readonly placed = new Map<number, { readonly term: number; readonly value: number }>();
  /** Values passed to the core that have no index yet. */
  private offered: readonly number[] = [];
  /** As leader: the last message from each peer, by the local clock. */
  private readonly heardMs = new Map<string, number>();
  /** The last accepted message from a leader, by the local clock. */
  private ledMs = Number.NEGATIVE_INFINITY;
  private leadsSinceMs = 0;
  private ledTerm = 0;
  private stoodTerm = 0;

  constructor(
    readonly id: string,
    private readonly world: SimContext,
  ) {
    this.speed = 1 + driftOf(id, world);
  }

  get appliedIndex(): number {
    return this.state?.appliedIndex ?? 0;
  }

  /** Entries in its log that are not committed, as far as it knows. */
  get backlog(): number {
    return this.state === undefined ? 0 : this.state.log.lastIndex - this.state.commitIndex;
  }

  describe(): string {
    const { state } = this;
    if (state === undefined) return `${this.id} is down`;
    const { log, commitIndex, appliedIndex, snapshot, progress, configuration } = state;
    const followers = [...progress].map(
      ([id, p]) => `${id} ${p.mode} match ${p.matchIndex} next ${p.nextIndex} in flight ${p.inFlight.length}`,
    );
    const bounds = `log (${log.base.index}, ${log.lastIndex}] stable ${log.stableIndex} commit ${commitIndex} applied ${appliedIndex}`;
    const { voters, outgoing, learners, index } = configuration;
    const members = `members ${index}: ${voters} / ${outgoing} / ${learners}`;
    return `${this.id} ${state.role} term ${state.term} ${bounds} snapshot ${snapshot?.index ?? 0} ${members} ${followers.join('; ')}`;
  }

  private nowMs(): number {
    return this.world.eventQueue.nowMs * this.speed;
  }

  private random(): number {
    return this.world.faults.electionJitters?.[this.id] ?? this.world.rng.next();
  }

  start(): void {
    if (this.state !== undefined) return;
    const { core, faults, founders } = this.world;
    const recovered = this.disk.read();
    const options = {
      id: this.id,
      initialVoters: founders.map((id) => ({ id, address: `${id}:1` })),
      electionTimeoutMs: ELECTION_TIMEOUT_MS,
      heartbeatMs: HEARTBEAT_MS,
      maxAppendBytes: faults.maxAppendBytes,
      maxInFlight: faults.maxInFlight,
      snapshotChunkBytes: SNAPSHOT_CHUNK_BYTES,
      keepEntries: faults.keepEntries,
      maxPromotionLag: 10,
      maxClockDrift: faults.clockDrift,
    };
    this.world.trace?.(`${this.id} starts in term ${recovered.hardState.term}`);
    this.state = core.createState(options, recovered, this.nowMs(), this.random());
    this.batcher = new core.WriteBatcher();
    this.incarnation++;
    this.value = 0;
    if (recovered.snapshot !== undefined) this.restore(recovered.snapshot.data, recovered.snapshot.index);
    this.armTick();
  }

  /** Power loss: the in-flight write is complete, torn or lost, and all memory is lost. */
  crash(when?: CrashPoint): void {
    if (this.state === undefined) return;
    const { rng, counts, trace } = this.world;
    const point = when ?? rng.pick(['lost', 'torn', 'durable'] as const);
    trace?.(`${this.id} crashes${this.writing === undefined ? '' : `, its write ${point}`}`);
    counts.crashes++;
    if (this.writing !== undefined && point !== 'lost') {
      this.writeToDisk(this.writing, point === 'torn' ? torn(this.writing, rng) : this.writing);
    }
    this.state = undefined;
    this.batcher = undefined;
    this.writing = undefined;
    this.crashAtWrite = undefined;
    this.reads.clear();
    this.placed.clear();
    this.heardMs.clear();
    this.ledMs = Number.NEGATIVE_INFINITY;
    this.tickAtMs = Number.POSITIVE_INFINITY;
    this.incarnation++;
    this.world.ended(this.id);
  }

  crashFor(forMs: number, when?: CrashPoint): void {
    this.crash(when);
    this.world.eventQueue.after(forMs, () => this.start());
  }

  /** Crashes at the next write. */
  armCrash(armed: Armed): void {
    this.crashAtWrite = armed;
  }

  /** Pauses the process (garbage collection, SIGSTOP); input is queued. */
  pause(forMs: number): void {
    this.world.trace?.(`${this.id} pauses for ${Math.round(forMs)} ms`);
    this.pausedUntilMs = this.world.eventQueue.nowMs + forMs;
  }

  slowDisk(forMs: number): void {
    this.world.trace?.(`the disk of ${this.id} is slow for ${Math.round(forMs)} ms`);
    this.slowUntilMs = this.world.eventQueue.nowMs + forMs;
  }

  stallDisk(forMs: number): void {
    this.world.trace?.(`the disk of ${this.id} stalls for ${Math.round(forMs)} ms`);
    this.stalledUntilMs = this.world.eventQueue.nowMs + forMs;
  }

  /** Clears all faults. */
  runRecovery(): void {
    this.pausedUntilMs = 0;
    this.slowUntilMs = 0;
    this.stalledUntilMs = 0;
    this.crashAtWrite = undefined;
    this.start();
  }

  /** Delivers an event unless the process has crashed in the meantime. */
  deliver(what: EventPayload): void {
    const { eventQueue } = this.world;
    if (this.state === undefined) return;
    if (eventQueue.nowMs < this.pausedUntilMs) {
      const { incarnation } = this;
      eventQueue.at(this.pausedUntilMs, () => {
        if (incarnation === this.incarnation) this.deliver(what);
      });
      return;
    }
    this.handle(what);
    this.maybeSnapshot();
    this.maybeWrite();
    this.armTick();
  }

  read(byLease: boolean): void {
    if (this.state === undefined) return;
    const { checker, history } = this.world;
    const id = this.nextRead++;
    this.reads.set(id, { committed: checker.committed.length, respond: history.read() });
    this.atOnce = byLease;
    this.deliver({ kind: 'read', id, byLease });
    this.atOnce = false;
  }

  propose(values: readonly number[]): void {
    if (this.state === undefined || this.world.eventQueue.nowMs < this.pausedUntilMs) return;
    for (const value of values) this.world.history.swap(value);
    this.offered = values;
    this.deliver({ kind: 'propose', data: values.map(bytesOf) });
  }

  private handle(what: EventPayload): void {
    const { core, checker } = this.world;
    const state = this.state as RaftState;
    const now = this.nowMs();
    const effects = core.step(state, { what, now, random: this.random() });
    // Late messages of an earlier term are rejected.
    if (what.kind === 'message' && isFromLeader(what.message) && what.message.term === state.term) this.ledMs = now;
    for (const effect of effects) this.perform(state, effect);
    checker.configured(this.id, state);
    if (state.role !== 'leader') return;
    if (what.kind === 'message') {
      this.heardMs.set(what.from, now);
    } else if (what.kind === 'tick') {
      const since = now - ELECTION_TIMEOUT_MS * 2.2;
      if (this.leadsSinceMs < since) checker.leadsOn(this.id, state, (id) => (this.heardMs.get(id) ?? 0) >= since);
    }
  }

  private perform(state: RaftState, effect: Effect): void {
    const { checker, counts, history } = this.world;
    switch (effect.kind) {
      case 'persist':
        checker.appended(this.id, state, effect.batch.entries);
        return (this.batcher as WriteBatcher).add(effect.batch);
      case 'send':
        if (effect.after === 'now' || !(this.batcher as WriteBatcher).hold(effect)) {
          this.send(effect.to, effect.message);
        }
        return;
      case 'apply':
        checker.applied(this.id, state, effect.entries);
        for (const entry of effect.entries) this.apply(entry);
        return;
      case 'restore':
        counts.restores++;
        return this.restore(effect.snapshot.data, effect.snapshot.index);
      case 'read-ready':
        counts.reads++;
        return this.readReady(effect.id, state);
      case 'read-failed':
        this.reads.get(effect.id)?.respond(undefined);
        return void this.reads.delete(effect.id);
      case 'proposed':
        counts.proposals++;
        this.offered.forEach((value, i) => this.placed.set(effect.firstIndex + i, { term: state.term, value }));
        return;
      case 'rejected':
        return this.offered.forEach((value) => history.rejected(value));
      case 'configured':
        this.world.trace?.(`${this.id} has members ${JSON.stringify(effect.configuration)}`);
        this.leadsSinceMs = this.nowMs(); // allow time to contact the new majority
        return;
      case 'status':
        return this.status(state);
      default:
        return;
    }
  }

  private apply(entry: Entry): void {
    const { history, counts } = this.world;
    const before = this.value;
    const value = entry.kind === 'data' ? entry.data.readUInt32BE(0) : before;
    this.value = value;
    const placed = this.placed.get(entry.index);
    if (placed === undefined) {
      if (entry.kind === 'config' && this.state?.role === 'leader') counts.membershipChanges++;
      return;
    }
    this.placed.delete(entry.index);
    if (placed.term === entry.term) history.swapped(value, before);
    else history.rejected(placed.value);
  }

  private readReady(id: number, state: RaftState): void {
    const asked = this.reads.get(id);
    if (asked === undefined) return;
    this.reads.delete(id);
    asked.respond(this.value);
    if (this.atOnce) {
      this.world.counts.leaseReads++;
      this.world.checker.readByLease(this.id, state);
    }
    this.world.checker.read(this.id, asked.committed, state.appliedIndex);
  }

  private restore(image: Buffer, index: number): void {
    this.world.trace?.(`${this.id} restores ${index}`);
    this.world.checker.restored(this.id, image, index);
    this.value = image.readUInt32BE(image.length - 4);
    for (const at of [...this.placed.keys()]) if (at <= index) this.placed.delete(at);
  }

  private status(state: RaftState): void {
    const { trace, checker, counts } = this.world;
    trace?.(`${this.id} is ${state.role} in term ${state.term}, led by ${state.leaderId ?? 'none'}`);
    if (state.role === 'pre-candidate') checker.asks(this.id, this.nowMs() - this.ledMs);
    if (state.role === 'candidate' && state.term > this.stoodTerm) {
      this.stoodTerm = state.term;
      checker.stands(this.id, state);
    }
    if (state.role !== 'leader') return;
    if (this.ledTerm !== state.term) {
      this.ledTerm = state.term;
      this.leadsSinceMs = this.nowMs();
      counts.elections++;
    }
    checker.leads(`${this.id}#${this.incarnation}`, state);
  }

  private send(to: string, message: Message): void {
    this.world.checker.sent(this.id, to, message);
    this.world.transmit(this.id, to, message);
  }

  private maybeSnapshot(): void {
    const { faults, counts } = this.world;
    const { appliedIndex: index, snapshot } = this.state as RaftState;
    if (faults.snapshotEvery === 0 || index - (snapshot?.index ?? 0) < faults.snapshotEvery) return;
    counts.snapshots++;
    const image = Buffer.from(this.world.checker.image(index));
    image.writeUInt32BE(this.value, image.length - 4);
    this.handle({ kind: 'snapshot-taken', index, data: image });
  }

  private maybeWrite(): void {
    const { eventQueue, rng, faults } = this.world;
    const batch = this.batcher?.begin();
    if (batch === undefined) return;
    this.writing = batch;
    const { incarnation, crashAtWrite } = this;
    const slow = eventQueue.nowMs < this.slowUntilMs ? rng.between(5, 200) : 0;
    const stalled = Math.max(0, this.stalledUntilMs - eventQueue.nowMs);
    eventQueue.after(stalled + slow + rng.between(0, faults.maxSyncMs), () => {
      if (incarnation !== this.incarnation) return;
      if (crashAtWrite !== undefined) this.crashFor(crashAtWrite.forMs, crashAtWrite.when);
      else this.written(batch);
    });
  }

  private written(batch: WriteBatch): void {
    this.writeToDisk(batch, batch);
    this.writing = undefined;
    const completed = (this.batcher as WriteBatcher).complete();
    for (const { to, message } of completed.released) this.send(to, message);
    this.deliver({ kind: 'persisted', hardState: completed.hardState, last: completed.last });
  }

  private writeToDisk(meant: WriteBatch, written: WriteBatch): void {
    this.world.checker.beforeWrite(this.id, this.disk.read(), meant);
    this.disk.apply(written);
  }

  private armTick(): void {
    const { eventQueue, core } = this.world;
    const due = Math.max(eventQueue.nowMs + 0.5, core.nextDeadlineMs(this.state as RaftState) / this.speed);
    if (due >= this.tickAtMs) return;
    this.tickAtMs = due;
    const { incarnation } = this;
    eventQueue.at(due, () => {
      if (incarnation !== this.incarnation || this.tickAtMs !== due) return;
      this.tickAtMs = Number.POSITIVE_INFINITY;
      if (this.nowMs() + 1e-6 >= core.nextDeadlineMs(this.state as RaftState)) this.deliver({ kind: 'tick' });
      else this.armTick();
    });
  }
}

function isFromLeader({ kind }: Message): boolean {
  return kind === 'append' || kind === 'heartbeat' || kind === 'snapshot';
}

function bytesOf(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeUInt32BE(value, 0);
  return bytes;
}

/** Drops some trailing entries, a fault beyond the storage contract. Snapshots stay atomic. */
function torn(batch: WriteBatch, rng: Rng): WriteBatch {
  if (batch.snapshot !== undefined || batch.base !== undefined || batch.entries.length === 0) return batch;
  return { ...batch, entries: batch.entries.slice(0, rng.whole(0, batch.entries.length - 1)) };
}

function driftOf(id: string, { rng, faults }: SimContext): number {
  const { clockDrift, slowClock } = faults;
  if (slowClock !== undefined) return id === slowClock ? -clockDrift : clockDrift;
  // Favor the maximum drift, where a lease has no margin.
  return rng.chance(0.5) ? rng.pick([-clockDrift, clockDrift]) : rng.between(-clockDrift, clockDrift);
}
