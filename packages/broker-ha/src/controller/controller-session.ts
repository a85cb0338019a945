import { codeOf, errorFields, type Cancel, type Host } from '@batonmq/host';
import { Backoff, InterruptibleSleep } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import type { ElectionResponse, RoleAssignment } from '../core/role-machine';
import type { Proposal, ProposalOutcome } from '../core/sync-state-set';
import { hasShortLease, type Contact } from '../core/lease';
import { HaError } from '../errors';
import type { HaOptions } from '../options';
import { OncePerMinute } from '../replication/once-per-minute';
import { ControllerClient, type ControllerRemoting } from './controller-client';
import { FoundingGate } from './founding-gate';
import { WatchdogHeartbeat } from './watchdog-heartbeat';
import { Registration } from './registration';
import {
  alterSetRequest,
  electRequest,
  heartbeatRequest,
  outcomeOf,
  replicaInfoRequest,
  assignmentOf,
  type HeartbeatValues,
  type Leaving,
} from './requests';

/** See `Requests.ControllerGetReplicaInfo`. */
export interface PollExtensions {
  readonly lossyEpoch?: number | undefined;
  readonly unprovenEpoch?: number | undefined;
  readonly comparesLogs?: boolean | undefined;
  readonly isOnlyVoter?: boolean | undefined;
}

export interface SessionPorts {
  /** Values of the next heartbeat. */
  heartbeatFields(): Omit<HeartbeatValues, 'id' | 'timeoutMs' | 'priority'>;
  /** This process has registered; earlier assignments were meant for the previous process. May be called again. */
  identified(id: number): void;
  /** @param readSentMs send time of the poll, if the assignment came from one */
  assignment(assignment: RoleAssignment, readSentMs?: number): void;
  /** A broker without a role polls more often. */
  hasRole(): boolean;
  isMaster(): boolean;
  /** Called if no controller has responded since the start, so that this broker cannot register for now. */
  followLastMaster(id: number): void;
  /** See `RoleListener.objectionToFounding`. */
  objectionToFounding?(): Promise<string | undefined>;
}

/** Poll interval and duration after an event that suggests a master change. */
const FAST_POLL_PERIOD_MS = 150;
const FAST_POLL_DURATION_MS = 4000;
const ROLELESS_PERIOD_MS = 500;
const FOUNDING_PERIOD_MS = 1000;
const SHORT_LEASE_PERIOD_MS = 250;
const REQUEST_TIMEOUT_MS = 1000;
/** Longer than a reachable controller takes to be found, and shorter than a send waits for a restarted slave. */
const UNREACHABLE_AFTER_MS = 1000;

/** The broker's session with the controllers: id, registration, heartbeats, role polling and SyncStateSet proposals. */
export class ControllerSession implements Contact {
  private readonly controller: ControllerClient;
  readonly registration: Registration;
  private readonly watchdogHeartbeat: WatchdogHeartbeat;
  private readonly pause: InterruptibleSleep;
  private readonly logLimiter: OncePerMinute;
  private id = -1;
  private isRegistered = false;
  private stopped = false;
  private suspended = false;
  private leaving: Leaving | undefined;
  private fastPollUntilMs = -Infinity;
  private contactMs = -Infinity;
  /** Only the response to a request from this time on renews the lease. */
  private leaseFromMs = -Infinity;
  /** See `Contact`. */
  hasSeenClose = false;
  private readonly cancels: Cancel[] = [];
  /** BatonMQ's fields of the last poll; undefined before the first. A Java controller sends none. */
  extensions: PollExtensions | undefined;

  constructor(
    private readonly host: Pick<
      Host,
      'clock' | 'timers' | 'random' | 'files' | 'checksums' | 'log' | 'watchdog' | 'network'
    >,
    private readonly options: HaOptions,
    remoting: ControllerRemoting,
    private readonly ports: SessionPorts,
  ) {
    const silenceMs = options.controllerHeartBeatTimeoutMills;
    const reconnectNotice = (): OutgoingRequest | undefined =>
      this.sendsHeartbeats ? this.buildHeartbeat({ isReconnecting: true }) : undefined;
    const clientOptions = { ...options, silenceMs, reconnectNotice };
    this.controller = new ControllerClient(host, remoting, clientOptions, () => this.connectionClosed());
    this.registration = new Registration(host, options, this.controller);
    this.watchdogHeartbeat = new WatchdogHeartbeat(host, options, remoting, () => this.controller.addresses);
    this.pause = new InterruptibleSleep(host.timers);
    this.logLimiter = new OncePerMinute(host.clock);
  }

  get brokerId(): number {
    return this.id;
  }
  get leader(): string | undefined {
    return this.controller.leader;
  }
  /** See `Contact`. */
  get msSinceContact(): number {
    return this.host.clock.monotonicMs() - this.contactMs;
  }

  /** Call when a connection closes whose end may be the cause or the effect of an election. */
  connectionClosed(): void {
    this.suspendLease(0);
  }

  /** Ends the lease, until the leader has responded to a request that is sent at least `ms` from now. */
  suspendLease(ms: number): void {
    this.leaseFromMs = Math.max(this.leaseFromMs, this.now() + ms);
    this.hasSeenClose = true;
    this.readSoon();
  }

  /** Runs in the background until stopped; every failure is retried (`slave-exits`). */
  start(): void {
    void this.run();
  }

  stop(): void {
    this.stopped = true;
    this.watchdogHeartbeat.stop();
    for (const cancel of this.cancels) cancel();
    this.pause.wake();
  }

  /** Polls now, and at a short interval for a few seconds, because the master may have changed. */
  readSoon(): void {
    this.fastPollUntilMs = this.now() + FAST_POLL_DURATION_MS;
    this.pause.wake();
  }

  /** Stops heartbeats and disconnects, so that the controllers elect another master. Polling continues. */
  suspendHeartbeats(reason: Leaving): void {
    // A second announcement would make the controllers count this broker as alive again.
    const announcement = this.sendsHeartbeats ? this.buildHeartbeat({ leaving: reason }) : undefined;
    this.suspended = true;
    this.controller.closeConnections(announcement);
    this.readSoon();
  }

  resumeHeartbeats(): void {
    this.suspended = false;
    this.heartbeat();
  }

  /** Tells the controllers how much this broker has, and that the end of its connection is not a crash. */
  announceStop(how: Leaving = this.leaving ?? 'stop'): void {
    this.leaving = how;
    this.heartbeat();
  }

  heartbeat(): void {
    if (this.sendsHeartbeats) this.controller.heartbeat(this.buildHeartbeat());
  }

  /**
   * A learner does not ask, because a Java controller would elect it.
   * @returns the role assignment, if there is a master now
   */
  async elect(): Promise<RoleAssignment | undefined> {
    if (this.options.asyncLearner) return undefined;
    await this.heartbeatAndWait();
    return this.requestElection();
  }

  /**
   * Requests an election for this broker, or responds to its election. A Java controller ignores `response`, and names
   * the same master and epoch (controller.md 5.1: 2011).
   */
  async requestElection(response?: ElectionResponse): Promise<RoleAssignment | undefined> {
    if (this.suspended) return undefined;
    // Sent first on the same connection: the controller compares this log end with those of the other candidates.
    this.heartbeat();
    const reply = await this.controller.call(electRequest(this.options, this.id, this.host.clock.wallMs(), response));
    const elected = reply.code === ResponseCode.SUCCESS || reply.code === ResponseCode.CONTROLLER_MASTER_STILL_EXIST;
    const assignment = elected ? assignmentOf(reply) : undefined;
    if (assignment?.masterId !== undefined) return assignment;
    this.logFailure('elect', `${reply.code} ${reply.remark ?? ''}`.trim());
    return undefined;
  }

  /**
   * Asks the controller to replace this master by a member. Never throws.
   * @returns `unsupported` if the controller is RocketMQ's, which ignores the request and names the same master
   */
  async resign(resignedEpoch: number, isUnfit?: true): Promise<'replaced' | 'unsupported' | 'failed'> {
    const request = electRequest(this.options, this.id, this.host.clock.wallMs(), { resignedEpoch, isUnfit });
    const reply = await this.invoke(request).catch(() => undefined);
    // Even a request that failed may have been applied.
    this.readSoon();
    if (reply === undefined) return 'failed';
    const assignment = assignmentOf(reply);
    if (assignment.masterId === undefined) return 'failed';
    return assignment.epoch > resignedEpoch ? 'replaced' : 'unsupported';
  }

  /**
   * Polls the controller for `extensions`.
   * @throws HaError HA_CONTROLLER if it does not respond, or does not know the group
   */
  async refreshExtensions(): Promise<void> {
    const response = await this.invoke(replicaInfoRequest(this.options));
    if (response.code !== ResponseCode.SUCCESS) {
      throw new HaError('HA_CONTROLLER', `cannot read the group's state: ${response.code} ${response.remark ?? ''}`);
    }
    this.extensions = Requests.ControllerGetReplicaInfo.response.header.of(response);
  }

  /**
   * Sends a request to the controller leader, once.
   * @throws HaError HA_CONTROLLER
   */
  invoke(request: OutgoingRequest): Promise<RemotingCommand> {
    return this.controller.callOnce(request, REQUEST_TIMEOUT_MS);
  }

  /** Never throws; a failed request has the outcome `unknown`. */
  async propose(proposal: Proposal): Promise<ProposalOutcome> {
    const sentMs = this.now();
    try {
      const request = alterSetRequest(this.options, this.id, proposal, this.host.clock.wallMs());
      const outcome = outcomeOf(await this.controller.callOnce(request));
      if (outcome.kind === 'accepted') this.contact(sentMs);
      return outcome;
    } catch (error) {
      this.logFailure('propose', error);
      return { kind: 'unknown' };
    }
  }

  private async run(): Promise<void> {
    const gate = new FoundingGate(this.host, this.options, this.controller);
    await this.retryUntilDone('get a broker id', async () => {
      if (!this.registration.hasIdentity()) await this.waitAt(gate);
      if (!this.stopped) this.id = await this.registration.obtainId();
    });
    if (this.stopped) return;

    const cancelWait = this.host.timers.every(UNREACHABLE_AFTER_MS, () => {
      if (this.controller.leader !== undefined || this.isRegistered || this.stopped) return;
      cancelWait();
      this.ports.followLastMaster(this.id);
    });
    await this.retryUntilDone('register', () => this.join());
    cancelWait();
    if (this.stopped) return;

    this.watchdogHeartbeat.start(this.id);
    const { brokerHeartbeatInterval, syncControllerMetadataPeriod } = this.options;
    this.cancels.push(
      this.host.timers.every(brokerHeartbeatInterval, () => this.heartbeat()),
      this.host.timers.every(syncControllerMetadataPeriod, () => void this.controller.findLeader()),
    );

    while (!this.stopped) {
      await this.read().catch((error: unknown) => this.logFailure(codeOf(error) ?? 'read', error));
      if (!this.stopped) await this.pause.wait(this.periodMs());
    }
  }

  private async waitAt(gate: FoundingGate): Promise<void> {
    while (!this.stopped && (await gate.mustWait(await this.ports.objectionToFounding?.()))) {
      if (!this.stopped) await this.pause.wait(FOUNDING_PERIOD_MS);
    }
  }

  /** Registers, waits until a heartbeat is recorded, and requests an election if there is no master. */
  private async join(): Promise<void> {
    const sentMs = this.now();
    const assignment = await this.registration.register(this.id, this.isRegistered);
    this.isRegistered = true;
    // Only after registration: a delayed assignment for the previous process must not make this one master.
    this.ports.identified(this.id);
    await this.heartbeatAndWait();
    this.contact(sentMs);
    const master = assignment ?? (await this.elect());
    if (master !== undefined) this.ports.assignment(master);
  }

  private async read(): Promise<void> {
    // Sent first on the same connection, so the poll's response implies a recorded heartbeat as of `sentMs`.
    this.heartbeat();
    const sentMs = this.now();
    const response = await this.controller.call(replicaInfoRequest(this.options));
    if (response.code === ResponseCode.CONTROLLER_BROKER_METADATA_NOT_EXIST) return this.join();
    if (response.code !== ResponseCode.SUCCESS) {
      return this.logFailure('read', `${response.code} ${response.remark ?? ''}`);
    }
    this.contact(sentMs);
    this.extensions = Requests.ControllerGetReplicaInfo.response.header.of(response);
    this.ports.assignment(assignmentOf(response), sentMs);
  }

  /** Waits for the response, because the heartbeat must be recorded before an election is decided. */
  private async heartbeatAndWait(): Promise<void> {
    if (this.suspended) return;
    this.heartbeat();
    await this.controller.call(this.buildHeartbeat()).catch(() => {});
  }

  private get sendsHeartbeats(): boolean {
    return this.isRegistered && !this.suspended;
  }

  private buildHeartbeat(notice?: Pick<HeartbeatValues, 'leaving' | 'isReconnecting'>): OutgoingRequest {
    const { controllerHeartBeatTimeoutMills: timeoutMs, brokerElectionPriority: priority } = this.options;
    const { id, leaving } = this;
    const fields = this.ports.heartbeatFields();
    return heartbeatRequest(this.options, { ...fields, id, timeoutMs, priority, leaving, ...notice });
  }

  private periodMs(): number {
    if (this.now() < this.fastPollUntilMs) return FAST_POLL_PERIOD_MS;
    const { syncBrokerMetadataPeriod, controllerHeartBeatTimeoutMills } = this.options;
    // Renews the short lease that the master needs to acknowledge without all replicas.
    if (hasShortLease(this.options) && this.ports.isMaster()) {
      return Math.min(SHORT_LEASE_PERIOD_MS, controllerHeartBeatTimeoutMills / 4);
    }
    if (!this.ports.hasRole()) return Math.min(ROLELESS_PERIOD_MS, syncBrokerMetadataPeriod);
    // Each read also renews the lease, which must not run out between two of them.
    return Math.min(syncBrokerMetadataPeriod, controllerHeartBeatTimeoutMills / 4);
  }

  private async retryUntilDone(what: string, work: () => Promise<void>): Promise<void> {
    // A controller that has lost its state must hear of this broker before an empty one may found the group.
    const backoff = new Backoff({ min: 100, max: 1000 }, this.host.random);
    while (!this.stopped) {
      try {
        return await work();
      } catch (error) {
        this.logFailure(what, error);
      }
      await this.pause.wait(backoff.next());
    }
  }

  private contact(sentMs: number): void {
    this.contactMs = Math.max(this.contactMs, sentMs);
    if (sentMs >= this.leaseFromMs) this.hasSeenClose = false;
  }

  private logFailure(kind: string, error: unknown): void {
    if (!this.logLimiter.due(kind)) return;
    this.host.log.warn(
      { what: kind, ...errorFields(error), leader: this.controller.leader },
      'controller request failed; retrying',
    );
  }

  private now(): number {
    return this.host.clock.monotonicMs();
  }
}
