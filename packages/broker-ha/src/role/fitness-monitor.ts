import type { Cancel, Host } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import type { ControllerSession } from '../controller/controller-session';
import type { ReplicaAddresses } from '../controller/replica-addresses';
import type { FitnessReport } from '../controller/requests';
import { mayHoldConfirmOffset, promisesCopies, type AckRule } from '../core/ack-rule';
import { decideFitness, type FitnessDecision, type FitnessFacts, type Problem } from '../core/fitness-rule';
import { CLOSED_PORT_PLAN, UNFIT_PLAN } from '../core/handover-machine';
import { Reachability } from '../core/reachability';
import type { HaOptions } from '../options';
import { OncePerMinute } from '../replication/once-per-minute';
import type { DiskWatch } from './disk-watch';
import type { Handover } from './handover';
import type { Mastership } from './mastership';
import type { PortCheck } from './port-check';

export interface FitnessDeps {
  readonly options: AckRule & Pick<HaOptions, 'controllerHeartBeatTimeoutMills' | 'haSendHeartbeatInterval'>;
  readonly disk: DiskWatch;
  readonly port: Pick<PortCheck, 'isClosed' | 'asksControllers' | 'watch' | 'isClosedNow'>;
  readonly mastership: Mastership | undefined;
  readonly session: Pick<ControllerSession, 'heartbeat' | 'suspendHeartbeats' | 'resumeHeartbeats'>;
  readonly replicas: Pick<ReplicaAddresses, 'standby'>;
  readonly handover: Pick<Handover, 'run'>;
  readonly plannedStop: { readonly hasBegun: boolean };
}

const CHECK_INTERVAL_MS = 200;
/** A check delayed by more than this indicates a process stall; disk completions may still be unprocessed. */
const STALL_MS = 200;
/** How long a master bears a problem. It doubles with each attempt, because the successors may be no better. */
const PATIENCE_MS = { min: 1000, max: 60_000, halfLifeMs: 600_000 };
/** An occasional sync may take this many times as long. */
const SLOW_FACTOR = 5;
/** How often a master that is unfit or short of members asks the controller about the other replicas. */
const QUERY_INTERVAL_MS = 1000;
/** A member that leaves data unacknowledged for longer is awaited. This does not shrink the set. */
const SILENT_MEMBER_MS = 1000;
const DELETION_DELAY_MS = 10_000;
/** After a deletion was delayed in vain, the following ones are not, or they could fall behind the producers. */
const DELETION_RETRY_MS = 60_000;

const slowLimitOf = (patienceMs: number): number => Math.min(SLOW_FACTOR * patienceMs, PATIENCE_MS.max);

const PORT_CLOSED: Problem = {
  kind: 'port-closed',
  reason: 'no other machine can connect to this broker; check brokerIP1, listenPort and the firewall',
};
const UNREACHABLE: Problem = {
  kind: 'unreachable',
  reason: 'running slaves could not copy from this broker; check brokerIP2, haListenPort and the firewall',
};
const DELETING: Problem = { kind: 'deleting', reason: 'the disk is so full that unexpired files must be deleted' };

/** Finds a broker's problems, and does what `decideFitness` says (docs/internals/replication.md, "An unfit master"). */
export class FitnessMonitor {
  private problem: Problem | undefined;
  private hasSteppedDown = false;
  private readonly patienceMs = new Backoff(PATIENCE_MS);
  /** Apart from that for handovers, which say nothing about how fast the successors' disks are. */
  private readonly diskPatienceMs = new Backoff(PATIENCE_MS);
  private readonly reachability: Reachability;
  private lastCheckMs = Infinity;
  private lastStallMs = -Infinity;
  /** The earliest time of the next handover for `problem`. */
  private handOverAtMs = 0;
  /** The earliest time of the next query. Infinity during a query, and during the handover that follows it. */
  private nextQueryMs = 0;
  /** The running candidates, by the last query in the present shortage of members. */
  private candidateIds: readonly number[] = [];
  /** How often a controller has said that no replica can do better, since `problem` began. */
  private refusals = 0;
  /** Set while a cleaning pass waits. It lets that pass continue. */
  private allowDeletion: (() => void) | undefined;
  private delaysDeletionsFromMs = 0;
  private readonly logLimiter: OncePerMinute;
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly deps: FitnessDeps,
  ) {
    this.reachability = new Reachability(deps.options.controllerHeartBeatTimeoutMills);
    this.logLimiter = new OncePerMinute(host.clock);
  }

  /** Whether this broker has stepped down for a disk that still does not respond. */
  get isDiskHung(): boolean {
    return this.hasSteppedDown && this.deps.disk.failure() === undefined;
  }

  report(): FitnessReport {
    return {
      unfit: this.problem?.kind,
      wasUnreachable: this.reachability.wasUnreachable || undefined,
      asksForCall: this.deps.port.asksControllers || undefined,
    };
  }

  /**
   * Whether this master may drop its last slave. No replica could replace it afterwards, so it must not if its port
   * is closed. Never rejects.
   */
  async mayContinueAlone(): Promise<boolean> {
    const { mastership, port } = this.deps;
    // The first answer may rest on reports from before the problem.
    return mastership === undefined || !(await port.isClosedNow(mastership.set)) || this.refusals > 1;
  }

  start(): void {
    this.cancel = this.host.timers.every(CHECK_INTERVAL_MS, () => this.check());
  }

  stop(): void {
    this.cancel();
  }

  /**
   * Resolves when unexpired files may be deleted: this broker is not master, has no successor, or has tried for 10 s.
   */
  async beforeForcedDeletion(): Promise<void> {
    const { mastership } = this.deps;
    if (mastership?.set.hasConnectedSlave !== true || this.now() < this.delaysDeletionsFromMs) return;
    const delay = mastership.scope.child('handing over before a forced deletion');
    this.allowDeletion = () => delay.end();
    delay.timers.after(DELETION_DELAY_MS, () => {
      this.host.log.warn({}, 'no replica has taken over; deleting unexpired files as master');
      this.delaysDeletionsFromMs = this.now() + DELETION_RETRY_MS;
      delay.end();
    });
    await new Promise<void>((resolve) => delay.onEnd(() => resolve()));
    this.allowDeletion = undefined;
  }

  private check(): void {
    const nowMs = this.now();
    const lateMs = nowMs - this.lastCheckMs - CHECK_INTERVAL_MS;
    this.lastCheckMs = nowMs;
    if (lateMs > STALL_MS) {
      this.lastStallMs = nowMs;
      this.reachability.observeStall(lateMs);
      return;
    }

    const { disk, port, mastership } = this.deps;
    port.watch(mastership?.set);
    if (mastership?.isPaused !== true) this.watchSlaves(nowMs);
    const deadDisk = disk.failure() ?? this.findHungDisk(nowMs);
    this.setProblem(deadDisk ?? disk.rejection() ?? this.findOtherProblem(nowMs), nowMs);
    void this.perform(decideFitness(this.facts(deadDisk !== undefined)));
  }

  private facts(isDiskDead: boolean): FitnessFacts {
    const { mastership, plannedStop } = this.deps;
    const role = mastership?.isPaused === true || plannedStop.hasBegun ? 'handing-over' : 'master';
    return {
      state: this.hasSteppedDown ? 'stepped-down' : mastership === undefined ? 'slave' : role,
      problem: this.problem,
      isDiskDead,
      isDue: this.now() >= this.handOverAtMs,
      slaves: slavesOf(mastership),
      awaitsSlaves: this.awaitsSlaves(),
    };
  }

  /** Never rejects. */
  private async perform(decision: FitnessDecision): Promise<void> {
    switch (decision) {
      case 'nothing':
        return;
      case 'step-down':
        return this.stepDown();
      case 'wait-for-disk':
        return this.waitForDisk();
      case 'resume-heartbeats':
        return this.resumeHeartbeats();
      case 'ask-controller':
        return this.askController();
      case 'hand-over':
        return this.handOver();
      case 'keep-role':
        return this.keepRole();
      default:
        return decision satisfies never;
    }
  }

  private watchSlaves(nowMs: number): void {
    const { reachability } = this;
    const set = this.deps.mastership?.set;
    const awaitsSlaves = this.awaitsSlaves();
    if (!awaitsSlaves) this.candidateIds = [];
    if (set === undefined) return reachability.observeOtherRole(nowMs);
    if (set.enough() && !awaitsSlaves) return reachability.observeEnough();

    const acknowledging = set.acknowledgingIds(nowMs, SILENT_MEMBER_MS, this.heartbeatDueMs());
    const shortage = {
      hasRunningCandidate: this.candidateIds.some((id) => !acknowledging.includes(id)),
      canHandOver: !set.enough() || set.replicatedToAll() >= set.written,
      acks: set.acksExcept(acknowledging, this.heartbeatDueMs()),
      written: set.written,
    };
    reachability.observeShortage(shortage, nowMs);
  }

  /** Whether this master has eligible replicas, or will have them when its silent members leave the set. */
  private awaitsSlaves(): boolean {
    const set = this.deps.mastership?.set;
    if (set === undefined) return false;
    if (!set.enough()) return set.isHeld;
    const acknowledging = set.acknowledgingIds(this.now(), SILENT_MEMBER_MS, this.heartbeatDueMs());
    return mayHoldConfirmOffset(this.deps.options, acknowledging.length);
  }

  /** Even an idle slave has sent an ack since this time, if its connection works. */
  private heartbeatDueMs(): number {
    return this.now() - this.deps.options.haSendHeartbeatInterval;
  }

  private findHungDisk(nowMs: number): Problem | undefined {
    const { disk } = this.deps;
    if (this.hasSteppedDown) return disk.overdueWait({ flushMs: PATIENCE_MS.min, syncMs: PATIENCE_MS.min }, Infinity);
    const flushMs = this.diskPatienceMs.valueAt(nowMs);
    return disk.overdueWait({ flushMs, syncMs: slowLimitOf(flushMs) }, nowMs - this.lastStallMs);
  }

  private findOtherProblem(nowMs: number): Problem | undefined {
    const { mastership, disk, port } = this.deps;
    const hungDisk = mastership === undefined ? disk.overdueSync(slowLimitOf(PATIENCE_MS.min)) : undefined;
    if (hungDisk !== undefined) return hungDisk;
    if (port.isClosed) return PORT_CLOSED;
    if (this.reachability.isUnreachable(nowMs)) return UNREACHABLE;
    return this.allowDeletion && DELETING;
  }

  private setProblem(problem: Problem | undefined, nowMs: number): void {
    const before = this.problem;
    this.problem = problem;
    if (problem?.kind === before?.kind) return;
    this.handOverAtMs = nowMs + this.firstWaitMs(nowMs);
    this.refusals = 0;
    // The last response was about another problem.
    if (this.nextQueryMs !== Infinity) this.nextQueryMs = nowMs;
    this.deps.session.heartbeat();
    if (problem !== undefined && problem !== DELETING && this.logLimiter.due(problem.kind)) {
      this.host.log.warn({ reason: problem.reason }, 'this broker is unfit to be master');
    }
  }

  /** The wait before the first handover for a problem. It also lets the slaves report the same problem. */
  private firstWaitMs(nowMs: number): number {
    // An unreachable master has waited already. A deletion cannot wait long, and cannot make the role circle either,
    // because the former master lacks the files afterwards.
    if (this.problem === PORT_CLOSED || this.problem === UNREACHABLE) return 0;
    return this.problem === DELETING ? PATIENCE_MS.min : this.patienceMs.valueAt(nowMs);
  }

  /** A dead disk cannot take part in a handover (`disk-dead-master`). */
  private stepDown(): void {
    const { kind, reason } = this.problem as Problem;
    this.hasSteppedDown = true;
    if (kind === 'disk-hung') this.diskPatienceMs.raise(this.now());
    this.host.log.error({ reason }, 'commit log not writable; stepping down and suspending heartbeats');
    this.deps.session.suspendHeartbeats('disk');
  }

  private waitForDisk(): void {
    if (!this.logLimiter.due('no healthy member')) return;
    const { reason } = this.problem as Problem;
    this.host.log.warn({ reason }, 'sends wait for a sync of the commit log, and no healthy member can take over');
  }

  private resumeHeartbeats(): void {
    this.hasSteppedDown = false;
    this.host.log.info({}, 'commit log writable again; resuming heartbeats');
    this.deps.session.resumeHeartbeats();
  }

  private async askController(): Promise<void> {
    if (this.now() < this.nextQueryMs) return;
    const { mastership, session, replicas } = this.deps;
    const reported = this.problem?.kind;
    this.nextQueryMs = Infinity;
    // Sent first on the same connection, because the response depends on this broker's report.
    session.heartbeat();
    const standby = await replicas.standby();
    this.candidateIds = standby?.candidateIds ?? [];

    const isCurrent = mastership === this.deps.mastership && reported === this.problem?.kind && !this.hasSteppedDown;
    if (standby !== undefined && isCurrent) {
      await this.perform(decideFitness({ ...this.facts(false), hasSuccessor: standby.hasSuccessor }));
    }
    this.nextQueryMs = this.now() + QUERY_INTERVAL_MS;
  }

  private keepRole(): void {
    const { reason } = this.problem as Problem;
    this.refusals += 1;
    this.allowDeletion?.();
    if (!this.logLimiter.due('no successor')) return;
    this.host.log.warn({ reason }, 'keeping the master role, because no complete replica can do better');
  }

  private async handOver(): Promise<void> {
    const { handover, mastership, options } = this.deps;
    this.host.log.warn({ reason: this.problem?.reason }, 'handing the master role to another replica');
    const plan = this.problem === PORT_CLOSED && promisesCopies(options) ? CLOSED_PORT_PLAN : UNFIT_PLAN;
    await handover.run(mastership as Mastership, plan);
    const nowMs = this.now();
    this.patienceMs.raise(nowMs);
    this.handOverAtMs = nowMs + this.patienceMs.valueAt(nowMs);
  }

  private now(): number {
    return this.host.clock.monotonicMs();
  }
}

function slavesOf(mastership: Mastership | undefined): FitnessFacts['slaves'] {
  if (mastership === undefined) return 'none';
  if (mastership.hasHealthySuccessor) return 'healthy';
  return mastership.set.ids.length > 1 ? 'impaired' : 'none';
}
