import { textOf, type Cancel, type Lifecycle } from '@batonmq/host';
import { ApplyQueue } from './apply-queue';
import type { Effect } from './core/effect';
import type { EventPayload } from './core/event';
import { isVoter, membersOf, type MembershipChange } from './core/configuration';
import { configurationAt } from './core/membership';
import { possibleConfigurations } from './core/membership';
import { createState, isReady, type RaftState } from './core/state';
import { nextDeadlineMs, step } from './core/step';
import type { Configuration, Entry, Member, Snapshot } from './core/types';
import { DeadlineTimer } from './deadline-timer';
import { RaftError } from './errors';
import { MembershipChanges } from './membership-changes';
import { coreOptionsOf, noStatus, statusOf, type RaftNodeOptions, type RaftStatus } from './node-options';
import type { GroupImage } from './operate/snapshot-file';
import { Proposals } from './proposals';
import { NodeLogger } from './node-logger';
import type { Peer } from './transport/transport';
import { check, checkChange, checkOptions, checkTimeout, toBuffer } from './validation';
import { Waiters, type Waiter } from './waiters';
import { WriteBatcher } from './write-batcher';

/** How long a failed node keeps its connections open to send its last message. */
const DRAIN_MS = 50;

/** How often `addVoter` checks whether the learner has caught up. */
const CATCH_UP_POLL_MS = 50;

type Phase = 'new' | 'starting' | 'running' | 'stopped';

/**
 * A member of a Raft group. Feeds timers, messages and calls to the pure core and performs the resulting effects. One
 * disk write is in flight at a time; later changes are batched into the next.
 * @throws RaftError CONFIG if the options are invalid
 * @example
 * const node = new RaftNode({ host, id: 'n1', group: 'counters', peers, storage, transport, machine });
 * await node.start();
 * if ((await node.waitForLeader()) === 'n1') await node.propose(Buffer.from('5'));
 */
export class RaftNode implements Lifecycle {
  private phase: Phase = 'new';
  private stateOrNone: RaftState | undefined;
  private readonly batcher = new WriteBatcher();
  private readonly timer: DeadlineTimer;
  private readonly proposals: Proposals;
  private readonly applyQueue: ApplyQueue;
  private readonly reads: Waiters<void>;
  private readonly readsById = new Map<number, Waiter<void>>();
  private readonly transfers: Waiters<void>;
  private readonly transferring: Waiter<void>[] = [];
  private readonly leaderWaits: Waiters<string>;
  private readonly changes: MembershipChanges;
  private nextReadId = 1;
  private readonly queue: EventPayload[] = [];
  private busy = false;
  private readonly listeners = new Set<(status: RaftStatus) => void>();
  private readonly timeoutMs: number;
  private readonly snapshotEvery: number;
  private failure: RaftError | undefined;
  private opening: Promise<void> | undefined;
  private releaseProcess: Cancel | undefined;
  private writing: Promise<void> | undefined;
  private readonly logger: NodeLogger;

  constructor(private readonly options: RaftNodeOptions) {
    checkOptions(options);
    const { host, group, id } = options;
    this.logger = new NodeLogger(host, group, id);
    const { heartbeatMs } = coreOptionsOf(options);
    this.timeoutMs = options.timeoutMs ?? 10_000;
    this.snapshotEvery = options.snapshotEveryEntries ?? 10_000;
    const deadline = (): number => nextDeadlineMs(this.state);
    this.timer = new DeadlineTimer(host, deadline, heartbeatMs, () => this.dispatch({ kind: 'tick' }));
    this.proposals = new Proposals(host, options.maxPending ?? 20_000, (data) =>
      this.dispatch({ kind: 'propose', data }),
    );
    const failed = (error: unknown): void => this.fail(error);
    this.applyQueue = new ApplyQueue(host.timers, (entry) => this.apply(entry), failed);
    this.reads = new Waiters(host, () => new RaftError('TIMEOUT', 'no majority confirmed the leader in time'));
    this.leaderWaits = new Waiters(
      host,
      () =>
        new RaftError('TIMEOUT', 'no leader was elected in time', { hint: 'a majority of the voters must be running' }),
    );
    this.changes = new MembershipChanges(host);
    this.transfers = new Waiters(host, () => new RaftError('TIMEOUT', 'leadership transfer timed out'));
  }

  /**
   * Recovers from storage, restores the state machine and starts the transport. Does not wait for a leader. A running
   * node keeps the process alive. After a failure, the storage and the transport are closed; create a new node.
   * @throws RaftError CORRUPT, LOCKED, STORAGE; STOPPED if called twice or stopped meanwhile; HostError ADDRESS_IN_USE
   */
  async start(): Promise<void> {
    if (this.phase !== 'new') throw new RaftError('STOPPED', 'a raft node can be started only once');
    this.phase = 'starting';
    this.releaseProcess = this.options.host.keepAlive?.();
    try {
      await (this.opening = this.open());
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  private async open(): Promise<void> {
    const { host, storage, machine, transport, id, group } = this.options;
    const core = coreOptionsOf(this.options);
    const recovered = await storage.open();
    if (this.failure !== undefined) throw this.failure;
    this.stateOrNone = createState(core, recovered, host.clock.monotonicMs(), host.random.next());
    if (recovered.snapshot !== undefined) machine.restore(recovered.snapshot.data);
    this.applyQueue.appliedIndex = recovered.snapshot?.index ?? 0;
    this.logger.starts(recovered);
    this.phase = 'running';
    await transport.start(
      { id, group, peers: this.peers(), contacts: this.options.contacts },
      {
        message: (from, message) => this.dispatch({ kind: 'message', from, message }),
        unreachable: (peer) => this.dispatch({ kind: 'unreachable', peer }),
      },
    );
    if (this.phase !== 'running') return;
    this.updatePeers();
    this.timer.update();
  }

  /**
   * The members of the newest configuration and, until it is committed, of the previous one. Always includes this node,
   * which needs a listen address.
   */
  private peers(): Peer[] {
    const { id, peers } = this.options;
    const inForce = possibleConfigurations(this.state).flatMap(membersOf);
    const all = [...inForce, ...peers.filter((peer) => peer.id === id)];
    return [...new Map(all.reverse().map((peer) => [peer.id, peer])).values()].reverse();
  }

  private updatePeers(): void {
    const [newest, settled = newest] = possibleConfigurations(this.state) as [Configuration, Configuration?];
    this.options.transport.setPeers?.(this.peers(), newest.index, settled.index);
  }

  /** Rejects pending calls with STOPPED, completes the current write and closes the transport and storage. Idempotent. */
  async stop(): Promise<void> {
    this.halt(new RaftError('STOPPED', 'the raft node is stopped'));
    if (this.opening === undefined) return;
    // Otherwise `open` could bind the port or lock the storage after they were closed.
    await this.opening.catch(() => {});
    await this.options.transport.stop();
    await this.writing;
    await this.options.storage.close();
  }

  /** Calls `stop` at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /**
   * Resolves with the leader's id as soon as one is known. If it is this node, it is ready for proposals and reads.
   * @throws RaftError TIMEOUT, STOPPED
   */
  waitForLeader(timeoutMs = this.timeoutMs): Promise<string> {
    return new Promise((resolve, reject) => {
      checkTimeout(timeoutMs);
      if (this.phase !== 'running') throw this.failure ?? new RaftError('STOPPED', 'the raft node is not running');
      this.leaderWaits.add(timeoutMs, resolve, reject);
      this.applyQueue.then(() => this.resolveLeaderWaits(this.status()));
    });
  }

  private resolveLeaderWaits({ leaderId, ready }: RaftStatus): void {
    if (leaderId !== undefined && (ready || leaderId !== this.options.id)) this.leaderWaits.resolveAll(leaderId);
  }

  /**
   * Appends `data` to the log. Resolves with the state machine's result once it is committed and applied locally.
   * @param data up to 8 MiB; must not be modified afterwards
   * @throws RaftError NOT_LEADER, DROPPED, CONFIG: will never be applied; TIMEOUT, STOPPED: outcome unknown
   */
  propose(data: Uint8Array, timeoutMs = this.timeoutMs): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      checkTimeout(timeoutMs);
      const bytes = toBuffer('a proposal', data);
      const rejection = this.rejection();
      if (rejection !== undefined) reject(rejection);
      else this.proposals.add(bytes, timeoutMs, resolve, reject);
    });
  }

  /**
   * Resolves when the local state machine can be read linearizably (Raft thesis 6.4).
   * @throws RaftError NOT_LEADER, TIMEOUT, STOPPED
   */
  readIndex(timeoutMs = this.timeoutMs): Promise<void> {
    return this.read(timeoutMs, false);
  }

  /**
   * Like `readIndex`, but skips the round trip while the leader's lease is valid. Correct only if no clock drifts by
   * more than `maxClockDrift` or stops during a machine suspend.
   */
  leaseRead(timeoutMs = this.timeoutMs): Promise<void> {
    return this.read(timeoutMs, true);
  }

  private read(timeoutMs: number, byLease: boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const rejection = this.rejection();
      if (rejection !== undefined) return reject(rejection);
      checkTimeout(timeoutMs);
      const id = this.nextReadId++;
      const forget = (): boolean => this.readsById.delete(id);
      const waiter = this.reads.add(
        timeoutMs,
        () => void (forget(), resolve()),
        (error) => void (forget(), reject(error)),
      );
      this.readsById.set(id, waiter);
      this.dispatch({ kind: 'read', id, byLease });
    });
  }

  /**
   * Transfers leadership to `to`, or to the most up-to-date voter. Resolves when this node has stepped down.
   * @throws RaftError NOT_LEADER; TIMEOUT: still leader; DROPPED: no such voter
   */
  transferLeadership(to?: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const rejection = this.rejection();
      if (rejection !== undefined) return reject(rejection);
      this.transferring.push(this.transfers.add(this.timeoutMs, resolve, reject));
      this.dispatch({ kind: 'transfer', to });
    });
  }

  /**
   * Changes the membership and resolves when the change is complete. One change runs at a time; changing several voters
   * uses joint consensus. To replace a member, add the new one first.
   * @throws RaftError NOT_LEADER, DROPPED (see `because`), CONFIG: unchanged; TIMEOUT, STOPPED: outcome unknown
   */
  changeMembership(change: MembershipChange, timeoutMs = this.timeoutMs): Promise<void> {
    return new Promise((resolve, reject) => {
      const rejection = this.rejection();
      if (rejection !== undefined) return reject(rejection);
      checkChange(change);
      checkTimeout(timeoutMs);
      this.changes.add(timeoutMs, resolve, reject);
      this.dispatch({ kind: 'change', change });
    });
  }

  /**
   * Adds a non-voting member, which must be started with `join`.
   * @throws see changeMembership
   */
  addLearner(member: Member): Promise<void> {
    return this.changeMembership({ learners: [member] });
  }

  /**
   * Promotes a learner to voter.
   * @throws see changeMembership; DROPPED if it has not caught up
   */
  promote(id: string): Promise<void> {
    const address = this.status().configuration.addresses[id] ?? '';
    return this.changeMembership({ voters: [{ id, address }] });
  }

  /**
   * Removes a member. A leader that removes itself steps down after the commit.
   * @throws see changeMembership
   */
  removeMember(id: string): Promise<void> {
    return this.changeMembership({ removed: [id] });
  }

  /**
   * Adds a learner, waits until it has caught up, and promotes it.
   * @throws see changeMembership; DROPPED if it does not catch up in time, in which case it stays a learner
   */
  async addVoter(member: Member, timeoutMs = this.timeoutMs): Promise<void> {
    checkChange({ voters: [member] });
    checkTimeout(timeoutMs);
    const { clock, timers } = this.options.host;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    if (!this.status().configuration.voters.includes(member.id)) await this.addLearner(member);
    for (;;) {
      try {
        return await this.changeMembership({ voters: [member] }, Math.max(1, deadlineMs - clock.monotonicMs()));
      } catch (error) {
        const { because } = error as Partial<RaftError>;
        if (because !== 'not-caught-up' || clock.monotonicMs() >= deadlineMs) throw error;
        await new Promise<void>((resolve) => timers.after(CATCH_UP_POLL_MS, resolve));
      }
    }
  }

  /**
   * Takes a snapshot of the local state machine for `writeSnapshotFile`. Call `readIndex` first for the latest state.
   * @throws RaftError STOPPED; DROPPED while a snapshot of the leader is being installed
   */
  image(): GroupImage {
    if (this.phase !== 'running') throw this.failure ?? new RaftError('STOPPED', 'the raft node is not running');
    const index = this.applyQueue.appliedIndex;
    const term = this.state.log.termAt(index);
    if (term === undefined) throw new RaftError('DROPPED', 'a snapshot is being installed', { hint: 'try again' });
    const configuration = configurationAt(this.state, index);
    return { group: this.options.group, index, term, configuration, data: this.takeSnapshot() };
  }

  private takeSnapshot(): Buffer {
    return toBuffer('the result of machine.snapshot()', this.options.machine.snapshot());
  }

  /** The local view of the group. May be called at any time. */
  status(): RaftStatus {
    const { stateOrNone: state } = this;
    if (state === undefined) return noStatus(this.phase === 'stopped');
    return { ...statusOf(state, isReady(state), this.phase === 'stopped'), appliedIndex: this.applyQueue.appliedIndex };
  }

  /**
   * Calls `listener` after role, term, leader or readiness changed.
   * @returns an unsubscribe function
   */
  onRoleChange(listener: (status: RaftStatus) => void): () => void {
    check(typeof listener === 'function', 'the listener', 'a function', listener);
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  private get state(): RaftState {
    if (this.stateOrNone === undefined) throw new RaftError('STOPPED', 'the raft node was not started');
    return this.stateOrNone;
  }

  private rejection(): RaftError | undefined {
    if (this.phase !== 'running') return this.failure ?? new RaftError('STOPPED', 'the raft node is not running');
    return this.state.role === 'leader' ? undefined : this.notLeader();
  }

  private notLeader(): RaftError {
    const leaderHint = this.state.leaderId;
    const text = leaderHint === undefined ? 'no leader is known' : `the leader is ${leaderHint}`;
    return new RaftError('NOT_LEADER', `node ${this.options.id} is not the leader: ${text}`, { leaderHint });
  }

  /** Processes events serially; reentrant calls are queued. */
  private dispatch(what: EventPayload): void {
    if (this.phase !== 'running') return;
    this.queue.push(what);
    if (this.busy) return;
    this.busy = true;
    try {
      for (let next = this.queue.shift(); next !== undefined && this.phase === 'running'; next = this.queue.shift()) {
        this.handle(next);
      }
    } catch (error) {
      this.fail(error);
    } finally {
      this.busy = false;
    }
  }

  private handle(what: EventPayload): void {
    const { clock, random } = this.options.host;
    const effects = step(this.state, { what, now: clock.monotonicMs(), random: random.next() });
    for (const effect of effects) this.perform(effect);
    this.maybeSnapshot();
    this.maybeWrite();
    this.timer.update();
  }

  private perform(effect: Effect): void {
    switch (effect.kind) {
      case 'persist':
        return this.batcher.add(effect.batch);
      case 'send':
        if (effect.after === 'now' || !this.batcher.hold(effect))
          this.options.transport.send(effect.to, effect.message);
        return;
      case 'apply':
        return this.applyQueue.entries(effect.entries);
      case 'restore':
        return this.applyQueue.then(() => this.restore(effect.snapshot));
      case 'proposed':
        return this.proposals.placed(effect.firstIndex, this.state.term);
      case 'rejected':
        return this.proposals.rejected(this.rejectionOf(effect.because));
      case 'read-ready':
        return this.applyQueue.then(() => this.readsById.get(effect.id)?.resolve());
      case 'read-failed':
        return this.readsById.get(effect.id)?.reject(this.notLeader());
      case 'transfer-ended':
        return this.transferEnded(effect.because);
      case 'change-accepted':
        return this.changes.accepted(effect.index, this.state.term, this.state.appliedIndex);
      case 'change-rejected':
        return this.changes.rejected(effect.because, () => this.notLeader());
      case 'configured':
        this.logger.configured(effect.configuration);
        return this.updatePeers();
      case 'term-rejected':
        return this.logger.termRejected(effect.from, effect.term, this.state.term);
      case 'status':
        return this.applyQueue.then(() => this.announce());
      default:
        return effect satisfies never;
    }
  }

  private rejectionOf(because: 'not-leader' | 'transferring'): RaftError {
    if (because === 'not-leader') return this.notLeader();
    return new RaftError('DROPPED', 'leadership transfer in progress', { hint: 'try again in a moment' });
  }

  private apply(entry: Entry): void {
    const result = entry.kind === 'data' ? this.options.machine.apply(entry.data, entry.index) : undefined;
    this.proposals.applied(entry, result);
    this.changes.applied(entry);
    if (entry.kind === 'config') this.updatePeers();
  }

  private restore({ index, data }: Snapshot): void {
    this.options.machine.restore(data);
    this.applyQueue.appliedIndex = index;
    this.changes.skipped(index);
    this.proposals.skipped(index);
  }

  private transferEnded(because: Extract<Effect, { kind: 'transfer-ended' }>['because']): void {
    const waiter = this.transferring.shift();
    if (because === 'handed-over') waiter?.resolve();
    else if (because === 'not-leader') waiter?.reject(this.notLeader());
    else if (because === 'timeout') waiter?.reject(new RaftError('TIMEOUT', 'the successor did not take over in time'));
    else waiter?.reject(new RaftError('DROPPED', 'no eligible follower for the leadership transfer'));
  }

  private announce(): void {
    const status = this.status();
    this.logger.role(status);
    this.resolveLeaderWaits(status);
    for (const listener of [...this.listeners]) {
      try {
        listener(status);
      } catch (error) {
        this.logger.failed(error, 'a listener for raft roles failed');
      }
    }
  }

  private maybeSnapshot(): void {
    const { snapshot } = this.state;
    const index = this.applyQueue.appliedIndex;
    if (this.snapshotEvery === 0 || index - (snapshot?.index ?? 0) < this.snapshotEvery) return;
    const data = this.takeSnapshot();
    this.queue.unshift({ kind: 'snapshot-taken', index, data });
  }

  private maybeWrite(): void {
    const batch = this.batcher.begin();
    if (batch === undefined) return;
    const cancel = this.watchDisk();
    this.writing = this.options.storage
      .write(batch)
      .finally(cancel)
      .then(
        () => this.written(),
        (error: unknown) => this.fail(error),
      );
  }

  /**
   * Transfers leadership if the current write hangs.
   * @returns a function that cancels the timer
   */
  private watchDisk(): Cancel {
    const { host, diskTimeoutMs = 10_000 } = this.options;
    let cancel: Cancel = () => {};
    const watch = (): void => {
      cancel = host.timers.after(diskTimeoutMs, () => {
        if (this.phase !== 'running') return;
        this.logger.diskTimedOut(diskTimeoutMs);
        const logFailure = (error: unknown): void => this.logger.failed(error, 'leadership transfer failed');
        if (this.state.role === 'leader') this.transferLeadership().catch(logFailure);
        watch();
      });
    };
    watch();
    return () => cancel();
  }

  private written(): void {
    if (this.phase !== 'running') return;
    const { hardState, last, released } = this.batcher.complete();
    for (const { to, message } of released) this.options.transport.send(to, message);
    this.dispatch({ kind: 'persisted', hardState, last });
  }

  /** Stops the node after a storage, state machine or invariant failure, since continuing could violate safety. */
  private fail(error: unknown): void {
    if (this.phase !== 'running') return;
    const { host, transport } = this.options;
    this.logger.fatal(error);
    this.notifySuccessor();
    this.halt(new RaftError('STOPPED', `the raft node stopped itself: ${textOf(error)}`, { cause: error }));
    // Delay the shutdown, so that TimeoutNow is still sent.
    const logFailure = (cause: unknown): void => this.logger.failed(cause, 'transport did not stop');
    host.timers.after(DRAIN_MS, () => void transport.stop().catch(logFailure));
    this.announce();
  }

  /** Sends TimeoutNow to the most up-to-date voter, which saves the group an election timeout. */
  private notifySuccessor(): void {
    const { role, progress, term, configuration } = this.state;
    if (role !== 'leader') return;
    const voters = [...progress].filter(([id]) => isVoter(configuration, id));
    const [best] = voters.sort(([, a], [, b]) => b.matchIndex - a.matchIndex);
    if (best !== undefined) this.options.transport.send(best[0], { kind: 'timeout-now', term });
  }

  private halt(reason: RaftError): void {
    if (this.phase === 'stopped') return;
    this.phase = 'stopped';
    this.failure = reason;
    this.releaseProcess?.();
    this.queue.length = 0;
    this.applyQueue.clear();
    this.timer.stop();
    this.proposals.rejectAll(reason);
    this.changes.rejectAll(reason);
    this.leaderWaits.rejectAll(reason);
    this.reads.rejectAll(reason);
    this.transfers.rejectAll(reason);
  }
}
