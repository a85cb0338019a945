import { Scope, codeOf, errorFields, type Host } from '@batonmq/host';
import { Backoff, isScopeEnded } from '@batonmq/host/internals';
import { mayHoldConfirmOffset, promisesCopies, type AckRule } from '../core/ack-rule';
import { decideRole, mustFence, type ElectionResponse, type RoleAssignment, type OwnRole } from '../core/role-machine';
import type { EpochFile } from '../epochs/epoch-file';
import { HaError } from '../errors';
import type { RoleListener } from '../options';
import { acknowledgedEnd, type ReplicaLog } from '../replica-log';
import type { HaClient } from '../replication/ha-client';
import type { HaServer } from '../replication/ha-server';
import { OncePerMinute } from '../replication/once-per-minute';
import type { AssignmentFile } from './assignment-file';
import type { DeclinedElection } from './declined-election';
import type { Mastership } from './mastership';
import { TakeoverWatch } from './takeover-watch';

export interface RoleChangerDeps {
  readonly log: ReplicaLog;
  readonly rule: AckRule;
  readonly epochs: EpochFile;
  readonly declined: DeclinedElection;
  readonly assignments: AssignmentFile;
  readonly server: HaServer;
  readonly client: HaClient;
  createMastership(scope: Scope): Mastership;
  /** Set before the first assignment arrives. */
  requireListener(): RoleListener;
  /**
   * Requests an election.
   * @returns the assignment, if there is a master now
   */
  elect(): Promise<RoleAssignment | undefined>;
  /** Accepts this broker's election of that epoch, or gives it up. */
  requestElection(response: ElectionResponse): Promise<RoleAssignment | undefined>;
  /** See `PortCheck.shouldDecline`. */
  isPortClosed(): Promise<boolean>;
  /** The controllers should receive a new report of this replica's log. */
  heartbeat(): void;
  /** @param masterScope set if the role is master */
  changed(masterScope: Scope | undefined): void;
}

/**
 * Executes role assignments one at a time, whatever their source or arrival order. Fencing is immediate; the remaining
 * steps are queued. A failed change is retried until it succeeds or is superseded, and an elected broker that makes no
 * progress towards serving gives up its election.
 */
export class RoleChanger {
  private role: OwnRole = { role: 'none', epoch: 0, masterId: undefined, masterAddress: '' };
  private selfId = -1;
  private isRegistered = false;
  /** The assignment with the highest epoch. This replica acknowledges nothing to a master that it has replaced. */
  private latest: RoleAssignment | undefined;
  private next: RoleAssignment | undefined;
  private target: RoleAssignment | undefined;
  private working = false;
  private stopped = false;
  private isRetired = false;
  /** The attempt in progress. A newer assignment ends it. */
  private attempt: Scope | undefined;
  private current: Mastership | undefined;
  /** An epoch that this broker has begun to give up. The request may take effect at any time, so it must not serve. */
  private declinedEpoch: number | undefined;
  private readonly watch: TakeoverWatch;
  private readonly backoff: Backoff;
  private readonly logLimiter: OncePerMinute;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'log' | 'halt'>,
    private readonly deps: RoleChangerDeps,
  ) {
    this.watch = new TakeoverWatch(host, () => deps.log.dispatchedOffset?.() ?? 0);
    this.backoff = new Backoff({ min: 50, max: 2000 }, host.random);
    this.logLimiter = new OncePerMinute(host.clock);
  }

  /** The role after the last completed change. */
  get own(): OwnRole {
    return this.role;
  }

  /** Set from the acceptance of an election until the master role has ended. */
  get mastership(): Mastership | undefined {
    return this.current;
  }

  /** The epoch of the latest assignment, if that names this broker as master. The takeover may be incomplete. */
  get electedEpoch(): number | undefined {
    return this.latest?.masterId === this.selfId && !this.stopped ? this.latest.epoch : undefined;
  }

  /**
   * Begins no further takeover: accepting an election just before exiting would leave the group without a candidate.
   */
  retire(): void {
    this.isRetired = true;
    if (this.target?.masterId === this.selfId) this.attempt?.end();
  }

  /** Assignments are ignored until this is called: earlier ones were meant for the previous process. */
  registered(id: number): void {
    this.selfId = id;
    this.isRegistered = true;
  }

  /** Follows the master of the previous process while no controller is reachable. A master never resumes its role. */
  resume(selfId: number, assignment: RoleAssignment): void {
    if (this.isRegistered || assignment.masterId === selfId) return;
    this.selfId = selfId;
    this.receive(assignment);
  }

  /** @param readSentMs send time of the poll (1004), if the assignment came from one */
  offer(assignment: RoleAssignment, readSentMs?: number): void {
    if (!this.isRegistered) return;
    this.receive(assignment, readSentMs);
    // Repeats a save that has failed.
    if ((this.latest?.epoch ?? 0) > this.deps.assignments.durableEpoch && readSentMs !== undefined) this.saveLatest();
  }

  private receive(assignment: RoleAssignment, readSentMs?: number): void {
    if (this.stopped) return;
    const pending = this.next ?? this.target;
    if (pending !== undefined && !isNewer(assignment, pending)) return;
    const decision = decideRole(assignment, this.role, this.selfId);
    if (decision.kind === 'adopt-set') {
      const { set: ids, setEpoch = -1, hasEligibleReplicas } = assignment;
      if (ids !== undefined) this.current?.adopt({ ids, setEpoch, hasEligibleReplicas }, readSentMs);
      return;
    }
    if (decision.kind === 'ignore') {
      if (decision.because === 'contradiction') {
        this.logFailure('contradiction', assignment, 'two masters in one epoch');
      }
      return;
    }
    this.fenceFor(assignment);
    this.next = assignment;
    this.attempt?.end();
    if (!this.working) void this.work();
  }

  stop(): void {
    this.stopped = true;
    this.next = undefined;
    this.attempt?.end();
    this.watch.stop();
    this.current?.scope.end();
  }

  /** Stops acknowledging for the masters that the assignment replaces, and reports that to the controllers. */
  private fenceFor(assignment: RoleAssignment): void {
    if (mustFence(decideRole(assignment, this.role, this.selfId))) {
      this.current?.fence();
      this.deps.client.detach();
    }
    if (assignment.epoch < (this.latest?.epoch ?? 0)) return;
    const isNewEpoch = assignment.epoch !== this.latest?.epoch;
    this.latest = assignment;
    // With inSyncReplicas=1, the election does not wait long for the final report, and this one has the same log end.
    if (isNewEpoch) this.deps.heartbeat();
    this.saveLatest();
  }

  private saveLatest(): void {
    if (this.latest === undefined || this.stopped) return;
    void this.deps.assignments.save(this.latest).then((hasGrown) => hasGrown && !this.stopped && this.deps.heartbeat());
  }

  /**
   * Continues with the assignment in a response to this broker's own request, unless a newer one was offered meanwhile.
   */
  private continueWith(assignment: RoleAssignment): void {
    if (this.next !== undefined) return;
    this.fenceFor(assignment);
    this.next = assignment;
  }

  private async work(): Promise<void> {
    this.working = true;
    while (this.next !== undefined && !this.stopped) {
      const assignment = this.next;
      this.next = undefined;
      this.target = assignment;
      const attempt = new Scope(this.host, `changing the role for epoch ${assignment.epoch}`);
      this.attempt = attempt;
      try {
        await this.execute(assignment, attempt);
        this.backoff.reset();
      } catch (error) {
        if (this.role.role !== 'master') this.current?.scope.end();
        if (!isScopeEnded(error)) {
          this.logFailure(codeOf(error) ?? 'failed', assignment, error);
          await attempt.sleep(this.backoff.next()).catch(() => {});
        }
        this.next ??= assignment;
      }
      attempt.end();
      this.target = undefined;
    }
    this.working = false;
  }

  private async execute(assignment: RoleAssignment, attempt: Scope): Promise<void> {
    const decision = decideRole(assignment, this.role, this.selfId);
    if (decision.kind !== 'become-master') this.watch.stop();
    if (this.isRetired && assignment.masterId === this.selfId) return;
    switch (decision.kind) {
      case 'ignore':
      case 'adopt-set':
        return;
      case 'elect':
        return this.elect(assignment, attempt);
      case 'become-master':
        if (assignment.epoch === this.declinedEpoch) return this.decline(assignment, attempt);
        return this.becomeMaster(assignment, attempt);
      case 'renew-mastership':
        return this.renewMastership(assignment, attempt);
      case 'become-slave':
        return this.becomeSlave(assignment, attempt);
      case 'follow-on':
        return this.updateMaster(assignment);
      default:
        return decision satisfies never;
    }
  }

  /** Requests an election. If it fails, the broker has no role until the controller assigns a master. */
  private async elect(assignment: RoleAssignment, attempt: Scope): Promise<void> {
    const elected = await attempt.wait(this.deps.elect().catch(() => undefined));
    if (elected?.masterId !== undefined) return this.continueWith(elected);
    const { role, epoch } = this.role;
    if (role === 'none' && epoch === assignment.epoch && this.current === undefined) return; // already without a role
    await this.leaveMastership(-1, '', assignment.epoch);
    this.setRole({ role: 'none', epoch: assignment.epoch, masterId: undefined, masterAddress: '' });
  }

  /**
   * Until the acceptance, the controller may elect another member of the previous set. Afterwards this broker is the
   * only member, so its log is synced first (`lazy-flush`).
   */
  private async acceptElection(
    assignment: RoleAssignment,
    attempt: Scope,
    holdsConfirmOffset?: boolean,
  ): Promise<RoleAssignment> {
    const syncedOffset = this.current?.set.written ?? this.deps.log.maxOffset();
    await attempt.wait(Promise.all([this.deps.log.sync(), this.deps.assignments.save(assignment)]));
    const response = this.deps.requestElection({ acceptedEpoch: assignment.epoch, syncedOffset, holdsConfirmOffset });
    return this.requireOwn(assignment, await attempt.wait(this.watch.excusing(response)), attempt);
  }

  /** Ends the attempt unless the controller's response `now` still names this broker in the assigned epoch. */
  private requireOwn({ epoch }: RoleAssignment, now: RoleAssignment | undefined, attempt: Scope): RoleAssignment {
    if (now === undefined || now.epoch < epoch) {
      throw new HaError('HA_CONTROLLER', `epoch ${epoch} could not be accepted`);
    }
    if (now.epoch > epoch || now.masterId !== this.selfId) {
      this.continueWith(now);
      attempt.end();
    }
    attempt.throwIfEnded();
    return now;
  }

  /** Our controllers respond with a later epoch. RocketMQ's cannot elect another broker, so this one tries again. */
  private async decline(assignment: RoleAssignment, attempt: Scope): Promise<void> {
    this.requireOwn(
      assignment,
      await attempt.wait(this.deps.requestElection({ declinedEpoch: assignment.epoch })),
      attempt,
    );
    this.deps.declined.clear();
    this.declinedEpoch = undefined;
    this.next ??= assignment;
  }

  /**
   * The order makes a failure between any two steps safe:
   * 1. Truncate a partial message before the confirm offset can pass it (`half-message-takeover`).
   * 2. Accept the election before acting as master.
   * 3. Persist the epoch before its first byte.
   * 4. Dispatch all confirmed messages before serving consumers.
   * 5. Record the new role and epoch last.
   */
  private async becomeMaster(assignment: RoleAssignment, attempt: Scope): Promise<void> {
    const { log, epochs, declined, server, client } = this.deps;
    const { epoch, masterAddress } = assignment;
    this.checkEpoch(assignment);
    this.leaveRole();
    client.detach();

    const inherited = declined.offsetIn(epochs.lastEpoch()) ?? acknowledgedEnd(log);
    const giveUp = (): void => {
      if (epochs.lastEpoch() === epoch) declined.save(epoch, inherited);
      this.declinedEpoch = epoch;
      this.attempt?.end();
    };
    this.watch.start(epoch, (waitedMs) => {
      this.host.log.warn({ epoch, waitedMs }, 'no progress towards serving as master; giving up the election');
      giveUp();
    });

    // With one copy, the next choice may lack messages that this broker has.
    if (promisesCopies(this.deps.rule) && (await attempt.wait(this.deps.isPortClosed()))) {
      this.host.log.warn({ epoch }, 'no other machine can connect to this broker; giving up the election');
      this.watch.stop();
      giveUp();
    }

    await attempt.wait(client.whenIdle());
    // Not abandoned, because the next role must not begin during a truncation.
    epochs.truncateSuffix(await log.truncateIncompleteTail());
    attempt.throwIfEnded();

    const holds = mayHoldConfirmOffset(this.deps.rule, 1) || undefined;
    const { set, setEpoch, hasEligibleReplicas } = await this.acceptElection(assignment, attempt, holds);
    attempt.throwIfEnded();

    const end = log.maxOffset();
    const resumed = epochs.lastEpoch() === epoch;
    if (!resumed) epochs.append(epoch, end);

    const mastership = this.beginMastership();
    mastership.begin({
      selfId: this.selfId,
      masterEpoch: epoch,
      set: set ?? [this.selfId],
      setEpoch: setEpoch ?? 0,
      hasEligibleReplicas,
      written: end,
      confirm: Math.min(log.confirmOffset(), end),
      epochStart: epochs.entries.at(-1)?.startOffset ?? end,
    });

    log.rebuildQueueOffsets?.();
    server.serve(mastership.scope, mastership, end, resumed ? end : undefined);
    await attempt.wait(log.whenDispatched?.(log.confirmedEnd()));
    attempt.throwIfEnded();

    mastership.acceptSends();
    await this.notifyMaster(mastership, attempt);
    this.watch.succeeded();
    this.setRole({ role: 'master', epoch, masterId: this.selfId, masterAddress });
  }

  private beginMastership(): Mastership {
    if (this.current !== undefined || this.deps.client.transferring) {
      this.host.halt('a master role began before the previous role had ended');
    }
    const scope = new Scope(this.host, 'master');
    scope.onEnd(() => {
      this.current = undefined;
    });
    this.current = this.deps.createMastership(scope);
    return this.current;
  }

  /** Synchronous after the acceptance, so that nothing is appended between reading the log end and the new epoch. */
  private async renewMastership(assignment: RoleAssignment, attempt: Scope): Promise<void> {
    const { log, epochs, server } = this.deps;
    const mastership = this.current as Mastership;
    this.checkEpoch(assignment);
    mastership.beginRenewal();
    const { set, setEpoch } = await this.acceptElection(assignment, attempt);
    attempt.throwIfEnded();

    const end = log.maxOffset();
    epochs.append(assignment.epoch, end);
    const keepsSlaves = mastership.set.keepsSlavesIn(assignment.epoch);
    mastership.renew({
      selfId: this.selfId,
      masterEpoch: assignment.epoch,
      set: set ?? [this.selfId],
      setEpoch: setEpoch ?? 0,
      written: mastership.set.written,
      confirm: log.confirmOffset(),
      epochStart: end,
    });

    mastership.acceptSends();
    if (keepsSlaves) server.notifySlaves();
    else server.disconnectSlaves();
    await this.notifyMaster(mastership, attempt);
    this.setRole({ ...this.role, epoch: assignment.epoch, masterAddress: assignment.masterAddress });
  }

  private async notifyMaster({ set, scope }: Mastership, attempt: Scope): Promise<void> {
    const listener = this.deps.requireListener();
    listener.syncStateSetChanged?.(set.ids, set.epoch);
    await attempt.wait(listener.becomeMaster(set.masterEpoch, scope));
    attempt.throwIfEnded();
  }

  private async becomeSlave(assignment: RoleAssignment, attempt: Scope): Promise<void> {
    const { client } = this.deps;
    this.checkEpoch(assignment);
    const masterId = assignment.masterId as number;
    const master = { id: masterId, address: assignment.masterAddress, epoch: assignment.epoch };
    const wasMaster = this.current !== undefined;
    if (!wasMaster) client.follow(master);
    await this.leaveMastership(masterId, assignment.masterAddress, assignment.epoch);
    attempt.throwIfEnded();
    if (wasMaster) client.follow(master);
    this.setRole({ role: 'slave', epoch: assignment.epoch, masterId, masterAddress: assignment.masterAddress });
  }

  private async updateMaster(assignment: RoleAssignment): Promise<void> {
    const masterId = assignment.masterId as number;
    this.deps.client.follow({ id: masterId, address: assignment.masterAddress, epoch: assignment.epoch });
    await this.deps.requireListener().becomeSlave(masterId, assignment.masterAddress, assignment.epoch);
    this.setRole({ role: 'slave', epoch: assignment.epoch, masterId, masterAddress: assignment.masterAddress });
  }

  /** Stops writes, disconnects the slaves, then waits for this tick's appends to reach the log. */
  private async leaveMastership(masterId: number, address: string, epoch: number): Promise<void> {
    this.leaveRole();
    await this.deps.requireListener().becomeSlave(masterId, address, epoch);
    this.current?.scope.end();
    await new Promise<void>((resolve) => this.host.timers.endOfTick(resolve));
  }

  /** Clears the role during a change, so that new assignments are not compared with the old one. */
  private leaveRole(): void {
    this.role = { ...this.role, role: 'none', masterId: undefined };
  }

  private checkEpoch(assignment: RoleAssignment): void {
    const last = this.deps.epochs.lastEpoch();
    if (last <= assignment.epoch) return;
    throw new HaError('HA_EPOCH_ORDER', `the controller reports epoch ${assignment.epoch}, this log has seen ${last}`, {
      hint: 'did the controllers lose their data?',
    });
  }

  private setRole(role: OwnRole): void {
    if (role.epoch < this.role.epoch) this.host.halt(`the master epoch fell from ${this.role.epoch} to ${role.epoch}`);
    if ((role.role === 'master') !== (this.current !== undefined)) {
      this.host.halt(`the role is ${role.role}, but the master role has ${this.current ? 'not ' : ''}ended`);
    }
    this.role = role;
    const { masterId, masterAddress, epoch } = role;
    this.host.log.info({ role: role.role, epoch, masterId, masterAddress, id: this.selfId }, 'role changed');
    this.deps.changed(role.role === 'master' ? this.current?.scope : undefined);
  }

  private logFailure(kind: string, assignment: RoleAssignment, error: unknown): void {
    if (!this.logLimiter.due(kind)) return;
    const fields = { epoch: assignment.epoch, master: assignment.masterId, own: this.role, ...errorFields(error) };
    this.host.log.error(fields, 'role change failed; retrying');
  }
}

/** The higher epoch wins; within an epoch, the assignment that has a master. */
function isNewer(assignment: RoleAssignment, pending: RoleAssignment): boolean {
  if (assignment.epoch !== pending.epoch) return assignment.epoch > pending.epoch;
  return assignment.masterId !== undefined && pending.masterId === undefined;
}
