import { textOf, type Cancel } from '@batonmq/host';
import { ApplyQueue } from './apply-queue';
import { isVoter, membersOf } from './core/configuration';
import type { Effect } from './core/effect';
import type { EventPayload } from './core/event';
import { withHistory } from './core/founding';
import { configurationAt, isCatchingUp, possibleConfigurations } from './core/membership';
import { createState, isReady, type RaftState } from './core/state';
import { nextDeadlineMs, step } from './core/step';
import type { Configuration, Entry, Snapshot } from './core/types';
import { DeadlineTimer } from './deadline-timer';
import { RaftError } from './errors';
import { NodeLogger } from './node-logger';
import { coreOptionsOf, noStatus, statusOf, type RaftNodeOptions, type RaftStatus } from './node-options';
import type { GroupImage } from './operate/snapshot-file';
import { PendingCalls } from './pending-calls';
import { StorageWriter } from './storage-writer';
import type { Peer } from './transport/transport';
import { toBuffer } from './validation';
import type { Completed } from './write-batcher';

/** How long a failed node keeps its connections open to send its last message. */
const DRAIN_MS = 50;

type Phase = 'new' | 'starting' | 'running' | 'stopped';

/**
 * Feeds timers, messages and calls to the pure core, and performs the resulting effects. `RaftNode` validates the calls
 * and documents them.
 */
export class NodeDriver {
  readonly calls: PendingCalls;
  readonly listeners = new Set<(status: RaftStatus) => void>();
  private phase: Phase = 'new';
  private stateOrNone: RaftState | undefined;
  private readonly writer: StorageWriter;
  private readonly timer: DeadlineTimer;
  private readonly applyQueue: ApplyQueue;
  private readonly logger: NodeLogger;
  private readonly queue: EventPayload[] = [];
  private busy = false;
  private readonly snapshotEvery: number;
  private failure: RaftError | undefined;
  private opening: Promise<void> | undefined;
  private releaseProcess: Cancel | undefined;

  /** @param transferLeadership called on a leader whose disk hangs */
  constructor(
    private readonly options: RaftNodeOptions,
    private readonly transferLeadership: () => Promise<void>,
  ) {
    const { host, group, id } = options;
    this.logger = new NodeLogger(host, group, id);
    this.snapshotEvery = options.snapshotEveryEntries ?? 10_000;
    const { heartbeatMs } = coreOptionsOf(options);
    const deadline = (): number => nextDeadlineMs(this.state);
    this.timer = new DeadlineTimer(host, deadline, heartbeatMs, () => this.dispatch({ kind: 'tick' }));
    this.calls = new PendingCalls(options, (data) => this.dispatch({ kind: 'propose', data }));
    const failed = (error: unknown): void => this.fail(error);
    this.applyQueue = new ApplyQueue(host.timers, (entry) => this.apply(entry), failed);
    this.writer = new StorageWriter(options, {
      isRunning: () => this.phase === 'running',
      written: (completed) => this.written(completed),
      timedOut: (timeoutMs) => this.diskTimedOut(timeoutMs),
      failed,
    });
  }

  async start(): Promise<void> {
    if (this.phase !== 'new') throw new RaftError('STOPPED', 'a raft node can be started only once');
    this.phase = 'starting';
    this.releaseProcess = this.options.host.keepAlive?.();
    try {
      this.opening = this.open();
      await this.opening;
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
   * which needs a listen address. A node that is catching up keeps its configured peers too, because the old
   * configurations that it replays may not name the leader.
   */
  private peers(): Peer[] {
    const { id, peers, contacts = [] } = this.options;
    const inForce = possibleConfigurations(this.state).flatMap(membersOf);
    const all = [...inForce, ...peers.filter((peer) => peer.id === id || isCatchingUp(this.state))];
    const unique = [...new Map(all.reverse().map((peer) => [peer.id, peer])).values()].reverse();
    return unique.map((peer) => contacts.find((contact) => contact.id === peer.id) ?? peer);
  }

  private updatePeers(): void {
    const [newest, settled = newest] = possibleConfigurations(this.state) as [Configuration, Configuration?];
    this.options.transport.setPeers?.(this.peers(), newest.index, settled.index);
  }

  async stop(): Promise<void> {
    this.halt(new RaftError('STOPPED', 'the raft node is stopped'));
    if (this.opening === undefined) return;
    // Otherwise `open` could bind the port or lock the storage after they were closed.
    await this.opening.catch(() => {});
    await this.options.transport.stop();
    await this.writer.inFlight;
    await this.options.storage.close();
  }

  status(): RaftStatus {
    const { stateOrNone: state } = this;
    if (state === undefined) return noStatus(this.phase === 'stopped');
    const status = statusOf(state, isReady(state), this.phase === 'stopped');
    return { ...status, appliedIndex: this.applyQueue.appliedIndex, failure: this.failure?.cause };
  }

  /** @throws RaftError STOPPED */
  checkRunning(): void {
    if (this.phase !== 'running') throw this.failure ?? new RaftError('STOPPED', 'the raft node is not running');
  }

  /** @throws RaftError STOPPED, NOT_LEADER */
  checkLeading(): void {
    this.checkRunning();
    if (this.state.role !== 'leader') throw this.notLeader();
  }

  /** For a wait that was added while a leader is already known. */
  resolveLeaderWaitsOnceApplied(): void {
    this.applyQueue.then(() => this.resolveLeaderWaits(this.status()));
  }

  image(): GroupImage {
    this.checkRunning();
    const index = this.applyQueue.appliedIndex;
    const term = this.state.log.termAt(index);
    if (term === undefined) throw new RaftError('DROPPED', 'a snapshot is being installed', { hint: 'try again' });
    const configuration = configurationAt(this.state, index);
    return { group: this.options.group, index, term, configuration, data: this.takeSnapshot() };
  }

  private takeSnapshot(): Buffer {
    return toBuffer('the result of machine.snapshot()', this.options.machine.snapshot());
  }

  private get state(): RaftState {
    if (this.stateOrNone === undefined) throw new RaftError('STOPPED', 'the raft node was not started');
    return this.stateOrNone;
  }

  private notLeader(): RaftError {
    const leaderHint = this.state.leaderId;
    const text = leaderHint === undefined ? 'no leader is known' : `the leader is ${leaderHint}`;
    return new RaftError('NOT_LEADER', `node ${this.options.id} is not the leader: ${text}`, { leaderHint });
  }

  /** Processes events serially; reentrant calls are queued. */
  dispatch(what: EventPayload): void {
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
    this.writer.maybeWrite();
    this.timer.update();
  }

  private perform(effect: Effect): void {
    switch (effect.kind) {
      case 'persist':
        return this.writer.add(effect.batch);
      case 'send':
        if (effect.after === 'now' || !this.writer.hold(effect)) this.options.transport.send(effect.to, effect.message);
        return;
      case 'apply':
        return this.applyQueue.entries(effect.entries);
      case 'restore':
        return this.applyQueue.then(() => this.restore(effect.snapshot));
      case 'proposed':
        return this.calls.proposals.placed(effect.firstIndex, this.state.term);
      case 'rejected':
        return this.calls.proposals.rejected(this.rejectionOf(effect.because));
      case 'read-ready':
        return this.applyQueue.then(() => this.calls.read(effect.id)?.resolve());
      case 'read-failed':
        return this.calls.read(effect.id)?.reject(this.notLeader());
      case 'transfer-ended':
        return this.calls.transferEnded(effect.because, () => this.notLeader());
      case 'change-accepted':
        return this.calls.changes.accepted(effect.index, this.state.term, this.state.appliedIndex);
      case 'change-rejected':
        return this.calls.changes.rejected(effect.because, () => this.notLeader());
      case 'configured':
        this.logger.configured(effect.configuration);
        return this.updatePeers();
      case 'term-rejected':
        return this.logger.termRejected(effect.from, effect.term, this.state.term);
      case 'history-rejected':
        return this.logger.historyRejected(effect.from, effect.id, this.state.history?.id);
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
    this.calls.applied(entry, result);
    if (entry.kind === 'config') this.updatePeers();
  }

  private restore({ index, data }: Snapshot): void {
    this.options.machine.restore(data);
    this.applyQueue.appliedIndex = index;
    this.calls.skipped(index);
  }

  private written({ hardState, last, released }: Completed): void {
    for (const { to, message } of released) this.options.transport.send(to, message);
    this.dispatch({ kind: 'persisted', hardState, last });
  }

  private diskTimedOut(timeoutMs: number): void {
    this.logger.diskTimedOut(timeoutMs);
    const logFailure = (error: unknown): void => this.logger.failed(error, 'leadership transfer failed');
    if (this.state.role === 'leader') this.transferLeadership().catch(logFailure);
  }

  private resolveLeaderWaits({ leaderId, ready }: RaftStatus): void {
    if (leaderId !== undefined && (ready || leaderId !== this.options.id)) this.calls.leaderWaits.resolveAll(leaderId);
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

  /** Stops the node after a storage, state machine or invariant failure, since continuing could violate safety. */
  private fail(error: unknown): void {
    if (this.phase !== 'running') return;
    const { host, transport } = this.options;
    this.logger.fatal(error, this.applyQueue.applyingIndex);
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
    if (best !== undefined) {
      this.options.transport.send(best[0], withHistory(this.state, { kind: 'timeout-now', term }));
    }
  }

  private halt(reason: RaftError): void {
    if (this.phase === 'stopped') return;
    this.phase = 'stopped';
    this.failure = reason;
    this.releaseProcess?.();
    this.queue.length = 0;
    this.applyQueue.clear();
    this.timer.stop();
    this.calls.rejectAll(reason);
  }
}
