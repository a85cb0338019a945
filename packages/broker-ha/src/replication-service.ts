import type { Cancel } from '@batonmq/host';
import { Listeners } from '@batonmq/host/internals';
import type { RemotingCommand, Response } from '@batonmq/remoting';
import { checkLog } from './check-log';
import type { ReplicaAddresses } from './controller/replica-addresses';
import type { ReplicatedCallback, ReplicationOutcome } from './core/replication-waiters';
import { withDefaults, type ReplicationOptions } from './default-options';
import type { HaOptions, RoleListener } from './options';
import type { ReplicaGroup, ReplicationState } from './replica-group';
import type { ReplicaLog } from './replica-log';
import { matchingReplicas } from './replication/matching-replicas';
import type { Mastership, Acceptance } from './role/mastership';
import { ReplicaRequests } from './replica-requests';
import { ReplicationParts, type HaHost, type HaRemoting } from './replication-parts';

const PRUNE_EPOCHS_MS = 10_000;
/** So many epochs outlive their records, so that a replica that was away can still find the common one. */
const KEPT_EPOCHS = 100;

/**
 * Replication in controller mode: obtains the broker's role, replicates the log and tracks acknowledgements.
 * It has no port for requests; `Replica` adds one.
 * @source ReplicasManager, AutoSwitchHAService
 * @example
 * const service = new ReplicationService(host, options, log, new RemotingClient(host), listener);
 * await service.start();
 * // After canAccept() returned 'ok' and a message was appended:
 * const outcome = await service.whenReplicated(log.maxOffset());
 */
export class ReplicationService implements ReplicaGroup {
  /** The replicas of this group as registered with the controllers. @internal */
  readonly replicas: Pick<ReplicaAddresses, 'memberAt' | 'others' | 'refresh' | 'currentMembers'>;
  private readonly parts: ReplicationParts;
  private readonly requests: ReplicaRequests;
  private readonly roleListeners: Listeners<ReplicationState>;
  private readonly cancels: Cancel[] = [];
  private stopped = false;
  private startedMs = 0;

  /** @throws HaError HA_BAD_LOG */
  constructor(
    private readonly host: HaHost,
    given: ReplicationOptions,
    private readonly log: ReplicaLog,
    private readonly remoting: HaRemoting,
    listener?: RoleListener,
  ) {
    checkLog(log);
    this.roleListeners = new Listeners(host.log, 'role change');
    const options = withDefaults(given, {}, true) as HaOptions;
    this.parts = new ReplicationParts(host, options, log, remoting, () => this.roleListeners.emit(this.state()));
    this.parts.listener = listener;
    this.replicas = this.parts.replicas;
    this.requests = new ReplicaRequests(host.clock, this.parts);
  }

  /** Call before `start`, unless a listener was passed to the constructor. */
  setRoleListener(listener: RoleListener): void {
    this.parts.listener = listener;
  }

  /**
   * Calls `listener` with the new state after each change of the role, the epoch or the master. Unlike a
   * `RoleListener`, it only observes: the change does not wait for it, and its exceptions are logged.
   * @returns a function that unsubscribes
   */
  onRoleChange(listener: (state: ReplicationState) => unknown): Cancel {
    return this.roleListeners.add(listener);
  }

  allowPlainText(isAllowed: (address: string) => boolean): void {
    this.parts.server.plainFrom = isAllowed;
    this.parts.plaintextPolicy.isAllowed = isAllowed;
  }

  trustOnly(isTrusted: (remote: string) => boolean): void {
    this.parts.server.trustOnly(isTrusted);
  }

  /**
   * Call before anything in the store is changed.
   * @throws HaError HA_IDENTITY_MISMATCH if the store belongs to another replica group
   */
  checkIdentity(): void {
    this.parts.session.registration.checkIdentity();
  }

  /**
   * Tells the controllers of HA_IDENTITY_MISMATCH, because `mqadmin doctor` cannot ask a broker that has exited.
   * @internal
   */
  reportForeignStore(): Promise<void> {
    return this.parts.session.registration.reportForeignStore();
  }

  /** Makes `epochAt` work before `start`. @throws HostError @internal */
  loadEpochs(): void {
    this.parts.epochs.load(this.log.wasOurs?.());
  }

  /** The epoch of the master that wrote a commit log offset; 0 if it is unknown. */
  epochAt(offset: number): number {
    return this.parts.epochs.entries.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? 0;
  }

  /**
   * Listens on the HA port and obtains a role in the background.
   * @throws HostError ADDRESS_IN_USE; HaError HA_NO_LISTENER
   */
  async start(): Promise<void> {
    this.parts.requireListener();
    this.startedMs = this.host.clock.monotonicMs();
    this.parts.epochs.load(this.log.wasOurs?.());
    this.parts.declined.load();
    this.parts.epochs.truncateSuffix(this.log.maxOffset());
    await this.parts.server.start();
    this.cancels.push(
      this.log.onAppended((written) => this.onAppended(written)),
      this.host.timers.every(PRUNE_EPOCHS_MS, () =>
        this.parts.epochs.truncatePrefix(this.log.minOffset() - 1, KEPT_EPOCHS),
      ),
    );
    this.parts.logReporter.start();
    this.parts.truncations.hasLostTail = this.log.unsyncedTailLost();
    this.parts.session.start();
    this.parts.fitness.start();
    this.log.beforeForcedDeletion?.(() => this.parts.fitness.beforeForcedDeletion());
  }

  /** Ends the controller session and closes all HA connections. A slave first reports its log end. Idempotent. */
  async stop(): Promise<void> {
    if (this.stopped) return;
    this.stopped = true;
    for (const cancel of this.cancels) cancel();
    this.parts.fitness.stop();
    if (this.parts.roles.own.role !== 'none') this.parts.session.announceStop();
    this.parts.session.stop();
    this.parts.roles.stop();
    this.parts.client.detach();
    await this.parts.server.stop();
    await this.parts.client.whenIdle();
    await this.parts.assignments.whenIdle();
  }

  stepDown(limitMs: number): Promise<boolean> {
    return this.parts.plannedStop.stepDown(limitMs);
  }

  retire(limitMs: number): Promise<void> {
    return this.parts.plannedStop.retire(limitMs);
  }

  /** Port of the HA server. */
  get haPort(): number {
    return this.parts.server.port;
  }

  /** The current role, epochs and log offsets (bytes). The SyncStateSet is empty unless this broker is master. */
  state(): ReplicationState {
    const { own } = this.parts.roles;
    const set = own.role === 'master' ? this.mastership?.set : undefined;
    return {
      role: own.role,
      brokerControllerId: this.parts.session.brokerId,
      masterEpoch: own.epoch,
      masterAddress: own.masterAddress,
      masterBrokerId: own.masterId ?? -1,
      syncStateSet: set?.ids ?? [],
      syncStateSetEpoch: set?.epoch ?? 0,
      confirmOffset: this.log.confirmOffset(),
      maxOffset: this.log.maxOffset(),
      transferring: this.parts.client.transferring,
      controllerLeader: this.parts.session.leader,
      waiting: this.mastership?.waiting ?? 0,
    };
  }

  /**
   * Whether this process has been master or in sync, or as a learner has caught up. Never turns false again.
   * @internal
   */
  get hasBeenInSync(): boolean {
    return this.parts.wasMember || (this.parts.options.asyncLearner && this.parts.client.caughtUpMs !== undefined);
  }

  /**
   * Unless master: ms since this replica last had all that its master had confirmed. Packets carry no time and may be
   * read long after they were sent, so the age of the last message counts unless the master is known to be idle.
   * @param lastStoredMs storeTimestamp of the last message in the log; 0 if there is none
   * @internal
   */
  behindMs(lastStoredMs: number): number | undefined {
    if (this.parts.roles.own.role === 'master') return undefined;
    const { clock } = this.host;
    const sinceCaughtUpMs = clock.monotonicMs() - (this.parts.client.caughtUpMs ?? this.startedMs);
    const ageMs = this.parts.client.isMasterIdle || lastStoredMs === 0 ? 0 : clock.wallMs() - lastStoredMs;
    return Math.round(Math.max(sinceCaughtUpMs, ageMs));
  }

  canAccept(): Acceptance {
    return this.mastership?.canAccept() ?? 'not-master';
  }

  cutOffReason(): string | undefined {
    return this.mastership?.cutOffReason();
  }

  /** @internal */
  timeoutReason(): string | undefined {
    return this.mastership?.timeoutReason();
  }

  hasEligibleReplicas(): boolean {
    return this.mastership?.set.isHeld === true;
  }

  /** Resolves when the ack rule holds up to `endOffset`, after `slaveTimeout`, or on losing the master role. */
  whenReplicated(endOffset: number): Promise<ReplicationOutcome> {
    return this.mastership?.whenReplicated(endOffset) ?? Promise.resolve('not-master');
  }

  /** Callback form of `whenReplicated` for the hot path. May call back synchronously. */
  onReplicated(endOffset: number, callback: ReplicatedCallback): void {
    const { mastership } = this;
    if (mastership === undefined) callback('not-master');
    else mastership.onReplicated(endOffset, callback);
  }

  replicateToAll(start: number, end: number): Promise<ReplicationOutcome> {
    return this.mastership?.replicateToAll(start, end) ?? Promise.resolve('not-master');
  }

  /** Sets the HA address from a name server, used if the master does not report one. */
  setHaAddress(address: string, masterAddress?: string): void {
    this.parts.client.setHaAddress(address, masterAddress);
  }

  /** Handles NOTIFY_BROKER_ROLE_CHANGED (1008). A lost notification only adds delay, because brokers also poll. */
  handleRoleChanged(request: RemotingCommand): Response {
    return this.requests.handleRoleChanged(request);
  }

  /** Reads this replica's role from the controllers now, instead of at the next poll. @internal */
  askControllers(): void {
    this.parts.session.readSoon();
  }

  /**
   * Handles request 30008, sent before a planned election: pauses sends until the successor has caught up. Resumes as
   * master if no new epoch follows within 3 s.
   */
  transferMastership(request: RemotingCommand): Promise<Response> {
    return this.requests.transferMastership(request);
  }

  /**
   * Handles EXCHANGE_BROKER_HA_INFO (906). A master returns its HA address; addresses in the request are ignored. Given
   * a `linkProof`, a slave echoes it on its HA connection to prove that it owns that connection. Given `callBackAt`, it
   * first tries to reach that replica.
   */
  exchangeHaInfo(request: RemotingCommand): Response | Promise<Response> {
    return this.requests.exchangeHaInfo(request);
  }

  /**
   * The addresses of the other replicas whose log equals this one up to `end`, the master first. Never throws.
   * @internal
   */
  async replicasWith(end: number): Promise<string[]> {
    const { replicas, roles, session } = this.parts;
    const refreshed = replicas.refresh();
    const master = roles.own.role === 'slave' ? [roles.own.masterAddress] : [];
    const known = (): string[] => [...master, ...replicas.others(session.brokerId).map(([, address]) => address)];
    if (known().length === 0) await refreshed;
    const addresses = [...new Set(known())].filter((address) => address !== this.parts.options.brokerAddr);
    const own = {
      brokerName: this.parts.options.brokerName,
      epochs: this.parts.epochs.entries,
      maxOffset: this.log.maxOffset(),
    };
    return matchingReplicas(this.remoting, addresses, own, end);
  }

  epochCache(): Buffer {
    return this.requests.epochCache();
  }

  runtimeInfo(): Buffer {
    return this.requests.runtimeInfo();
  }

  /** For simulations: the first invariant that the master's SyncStateSet breaks. @internal */
  brokenInvariant(): string | undefined {
    return this.mastership?.set.brokenInvariant();
  }

  private get mastership(): Mastership | undefined {
    return this.parts.roles.mastership;
  }

  private onAppended(written: number): void {
    this.mastership?.appended(written);
    this.parts.server.appended(written);
  }
}
