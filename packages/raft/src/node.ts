import type { Lifecycle } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import type { MembershipChange } from './core/configuration';
import type { Member } from './core/types';
import type { RaftError } from './errors';
import { NodeDriver } from './node-driver';
import type { RaftNodeOptions, RaftStatus } from './node-options';
import type { GroupImage } from './operate/snapshot-file';
import { check, checkChange, checkOptions, checkTimeout, toBuffer } from './validation';

/** How often `addVoter` checks whether the learner has caught up. */
const CATCH_UP_POLL_MS = 50;

/**
 * A member of a Raft group. One disk write is in flight at a time; later changes are batched into the next.
 * @throws RaftError CONFIG if the options are invalid
 * @example
 * const node = new RaftNode({ host, id: 'n1', group: 'counters', peers, storage, transport, machine });
 * await node.start();
 * if ((await node.waitForLeader()) === 'n1') await node.propose(Buffer.from('5'));
 */
export class RaftNode implements Lifecycle {
  private readonly driver: NodeDriver;
  private readonly timeoutMs: number;

  constructor(private readonly options: RaftNodeOptions) {
    checkOptions(options);
    this.timeoutMs = options.timeoutMs ?? 10_000;
    this.driver = new NodeDriver(options, () => this.transferLeadership());
  }

  /**
   * Recovers from storage, restores the state machine and starts the transport. Does not wait for a leader. A running
   * node keeps the process alive. After a failure, the storage and the transport are closed; create a new node.
   * @throws RaftError CORRUPT, LOCKED, STORAGE; STOPPED if called twice or stopped meanwhile; HostError ADDRESS_IN_USE
   */
  start(): Promise<void> {
    return this.driver.start();
  }

  /**
   * Rejects pending calls with STOPPED, completes the current write and closes the transport and storage. Idempotent.
   */
  stop(): Promise<void> {
    return this.driver.stop();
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
      this.driver.checkRunning();
      this.driver.calls.leaderWaits.add(timeoutMs, resolve, reject);
      this.driver.resolveLeaderWaitsOnceApplied();
    });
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
      this.driver.checkLeading();
      this.driver.calls.proposals.add(bytes, timeoutMs, resolve, reject);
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
      this.driver.checkLeading();
      checkTimeout(timeoutMs);
      this.driver.dispatch({ kind: 'read', id: this.driver.calls.addRead(timeoutMs, resolve, reject), byLease });
    });
  }

  /**
   * Transfers leadership to `to`, or to the most up-to-date voter. Resolves when this node has stepped down.
   * @throws RaftError NOT_LEADER; TIMEOUT: still leader; DROPPED: no such voter
   */
  transferLeadership(to?: string): Promise<void> {
    return new Promise((resolve, reject) => {
      this.driver.checkLeading();
      this.driver.calls.addTransfer(this.timeoutMs, resolve, reject);
      this.driver.dispatch({ kind: 'transfer', to });
    });
  }

  /**
   * Changes the membership and resolves when the change is complete. One change runs at a time; changing several voters
   * uses joint consensus. To replace a member, add the new one first.
   * @throws RaftError NOT_LEADER, DROPPED (see `because`), CONFIG: unchanged; TIMEOUT, STOPPED: outcome unknown
   */
  changeMembership(change: MembershipChange, timeoutMs = this.timeoutMs): Promise<void> {
    return new Promise((resolve, reject) => {
      this.driver.checkLeading();
      checkChange(change);
      checkTimeout(timeoutMs);
      this.driver.calls.changes.add(timeoutMs, resolve, reject);
      this.driver.dispatch({ kind: 'change', change });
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
   * @throws see changeMembership; CONFIG if `id` is not a member, also because an earlier call has removed it
   */
  async removeMember(id: string): Promise<void> {
    this.driver.checkLeading();
    const members = this.memberIds();
    check(members.includes(id), 'the id to remove', `one of ${members.join(', ')}`, id);
    return this.changeMembership({ removed: [id] });
  }

  /**
   * Adds a learner, waits until it has caught up, and promotes it. If the promotion is rejected, a learner that this
   * call has added is removed again. After another error, such as a lost leadership, the learner may remain: repeat the
   * call at the leader, or call `removeMember`.
   * @throws see changeMembership; DROPPED if it does not catch up in time
   */
  async addVoter(member: Member, timeoutMs = this.timeoutMs): Promise<void> {
    checkChange({ voters: [member] });
    checkTimeout(timeoutMs);
    const deadlineMs = this.options.host.clock.monotonicMs() + timeoutMs;
    const isNew = !this.memberIds().includes(member.id);
    if (!this.status().configuration.voters.includes(member.id)) await this.addLearner(member);
    try {
      await this.promoteWhenCaughtUp(member, deadlineMs);
    } catch (error) {
      const isLearner = this.status().configuration.learners.includes(member.id);
      if (isNew && isLearner && (error as Partial<RaftError>).code === 'DROPPED') await this.removeMember(member.id);
      throw error;
    }
  }

  private memberIds(): string[] {
    const { voters, learners } = this.status().configuration;
    return [...voters, ...learners];
  }

  private async promoteWhenCaughtUp(member: Member, deadlineMs: number): Promise<void> {
    const { clock, timers } = this.options.host;
    for (;;) {
      try {
        return await this.changeMembership({ voters: [member] }, Math.max(1, deadlineMs - clock.monotonicMs()));
      } catch (error) {
        const { because } = error as Partial<RaftError>;
        if (because !== 'not-caught-up' || clock.monotonicMs() >= deadlineMs) throw error;
        await sleep(timers, CATCH_UP_POLL_MS);
      }
    }
  }

  /**
   * Takes a snapshot of the local state machine for `writeSnapshotFile`. Call `readIndex` first for the latest state.
   * @throws RaftError STOPPED; DROPPED while a snapshot of the leader is being installed
   */
  image(): GroupImage {
    return this.driver.image();
  }

  /** The local view of the group. May be called at any time. */
  status(): RaftStatus {
    return this.driver.status();
  }

  /**
   * Calls `listener` after role, term, leader or readiness changed.
   * @returns an unsubscribe function
   */
  onRoleChange(listener: (status: RaftStatus) => void): () => void {
    check(typeof listener === 'function', 'the listener', 'a function', listener);
    const { listeners } = this.driver;
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }
}
