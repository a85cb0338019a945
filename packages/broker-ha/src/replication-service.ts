import { textOf, type Cancel, type Host } from '@batonmq/host';
import { Listeners } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, decodeReply, type RemotingClient, type RemotingCommand, type Response } from '@batonmq/remoting';
import { checkLog } from './check-log';
import type { ControllerRemoting } from './controller/controller-client';
import { ControllerSession } from './controller/controller-session';
import { LogReporter } from './controller/log-reporter';
import { assignmentOf } from './controller/requests';
import { ReplicaAddresses } from './controller/replica-addresses';
import { TruncationReport } from './controller/truncation-report';
import type { ReplicatedCallback, ReplicationOutcome } from './core/replication-waiters';
import { withDefaults, type ReplicationOptions } from './default-options';
import { EpochFile } from './epochs/epoch-file';
import { HaError } from './errors';
import type { HaOptions, RoleListener } from './options';
import type { ReplicaGroup, ReplicationState } from './replica-group';
import { acknowledgedEnd, type ReplicaLog } from './replica-log';
import { HaClient, type HaInfo } from './replication/ha-client';
import { HaServer } from './replication/ha-server';
import { highestEpochAt, matchingReplicas } from './replication/matching-replicas';
import { PlaintextPolicy } from './replication/plaintext-policy';
import { HaAddressPusher } from './replication/ha-address-pusher';
import { ReplicaProbe } from './replication/replica-probe';
import { epochCacheBody, runtimeInfoBody } from './reports';
import { AssignmentFile } from './role/assignment-file';
import { DeclinedElection } from './role/declined-election';
import { DiskHealthMonitor } from './role/disk-health-monitor';
import { Mastership, type Acceptance } from './role/mastership';
import { RoleChanger } from './role/role-changer';
import { isBehindNat } from './replication/nat';

type HaHost = Pick<
  Host,
  'clock' | 'timers' | 'random' | 'files' | 'network' | 'checksums' | 'log' | 'halt' | 'watchdog'
>;
type HaRemoting = ControllerRemoting & Pick<RemotingClient, 'closeIfIdle'>;

const FIND_HA_ADDRESS_MS = 1000;
const POLL_INTERVAL_MS = 5;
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
  private readonly options: HaOptions;
  private readonly roleListeners: Listeners<ReplicationState>;
  private readonly epochs: EpochFile;
  private readonly declined: DeclinedElection;
  private readonly assignments: AssignmentFile;
  private readonly server: HaServer;
  private readonly client: HaClient;
  private readonly plaintextPolicy: PlaintextPolicy;
  private readonly session: ControllerSession;
  private readonly roles: RoleChanger;
  private readonly diskHealth: DiskHealthMonitor;
  private readonly addressPusher: HaAddressPusher;
  private readonly logReporter: LogReporter;
  private readonly truncations: TruncationReport;
  private readonly cancels: Cancel[] = [];
  private stopped = false;
  private startedMs = 0;
  private wasMember = false;
  private mayBeMember = true;

  /** @throws HaError HA_BAD_LOG */
  constructor(
    private readonly host: HaHost,
    given: ReplicationOptions,
    private readonly log: ReplicaLog,
    private readonly remoting: HaRemoting,
    private listener?: RoleListener,
  ) {
    checkLog(log);
    const options = withDefaults(given, {}) as HaOptions;
    this.options = options;
    this.roleListeners = new Listeners(host.log, 'role change');
    this.epochs = new EpochFile(host, options.storePathEpochFile);
    this.declined = new DeclinedElection(host, `${options.storePathEpochFile}.declined`);
    this.assignments = new AssignmentFile(host, `${options.storePathEpochFile}.assignment`);
    this.logReporter = new LogReporter(host, log);
    this.truncations = new TruncationReport(host.clock);
    const replicaAddresses = new ReplicaAddresses(
      () => host.clock.monotonicMs(),
      options.brokerName,
      (request) => this.session.invoke(request),
    );
    this.replicas = replicaAddresses;
    const isUnroutable = async (address: string): Promise<boolean> =>
      (await replicaAddresses.memberAt(address))?.internalAddress === undefined && isBehindNat(host.network, options);
    const probe = new ReplicaProbe(remoting, replicaAddresses, () => this.session.brokerId, isUnroutable);
    this.server = new HaServer(host, options, log, this.epochs, (id, proof) => probe.verify(id, proof));
    this.addressPusher = new HaAddressPusher(remoting, replicaAddresses, options, {
      selfId: () => this.session.brokerId,
      connected: () => this.server.slaves.map(({ slaveId }) => slaveId),
    });
    this.plaintextPolicy = new PlaintextPolicy(host.network, remoting);
    this.client = new HaClient(host, options, log, this.epochs, () => this.session.brokerId, {
      fetchHaInfo: (address) => this.fetchHaInfo(address),
      fetchChecksum: async (address, commonOffset) => {
        const request = Requests.ExchangeBrokerHaInfo.request({ commonOffset });
        const response = await remoting.invoke(address, request, FIND_HA_ADDRESS_MS);
        return decodeReply(Requests.ExchangeBrokerHaInfo, response).header.commonChecksum;
      },
      securityFor: (haAddress, address) => this.plaintextPolicy.securityFor(haAddress, address),
      isComplete: (uncopiedBytes) => this.listener?.isComplete?.(uncopiedBytes) ?? true,
      guaranteedEnd: () => this.declined.offsetIn(this.epochs.lastEpoch()) ?? log.confirmedEnd(),
      elections: () => this.session.extensions ?? { comparesLogs: true },
      onCaughtUp: () => {
        if (this.logReporter.caughtUp()) this.session.heartbeat();
      },
      beforeTransfer: (address, epoch) => this.listener?.beforeTransfer?.(address, epoch),
      historyId: () => this.listener?.startOver && this.listener.historyId?.(),
      mayBeMember: () => this.mayBeMember,
      startOver: () => this.listener?.startOver?.(),
      onLost: () => {
        // The master may have added this replica since the last poll.
        this.mayBeMember = true;
        this.session.readSoon();
      },
      onTruncated: (truncation) => this.truncations.add(truncation),
    });
    this.session = this.makeSession();
    this.roles = new RoleChanger(host, {
      log,
      rule: options,
      epochs: this.epochs,
      declined: this.declined,
      assignments: this.assignments,
      server: this.server,
      client: this.client,
      createMastership: (scope) =>
        new Mastership(host, scope, options, log, {
          propose: (proposal) => this.session.propose(proposal),
          refreshAssignment: () => this.session.readSoon(),
          lastContactMs: () => this.session.lastContactMs,
          isOnlyVoter: () => this.session.extensions?.isOnlyVoter === true,
          highestEpochOfReplicas: () => {
            const addresses = replicaAddresses.others(this.session.brokerId).map(([, address]) => address);
            return highestEpochAt(remoting, addresses, options.brokerName);
          },
          withdrawnChanged: (isWithdrawn) => this.listener?.withdrawnChanged?.(isWithdrawn),
          setAdopted: (ids, setEpoch) => this.listener?.syncStateSetChanged?.(ids, setEpoch),
          notifySlaves: () => this.server.notifySlaves(),
        }),
      listener: () => this.requireListener(),
      elect: () => this.session.elect(),
      respond: (response) => this.session.requestElection(response),
      report: () => this.session.heartbeat(),
      changed: (masterScope) => {
        this.wasMember ||= masterScope !== undefined;
        if (masterScope !== undefined) this.logReporter.caughtUp();
        this.session.heartbeat();
        if (masterScope !== undefined) this.addressPusher.begin(masterScope);
        this.roleListeners.emit(this.state());
      },
    });
    this.diskHealth = new DiskHealthMonitor(host, {
      failure: () => log.failure(),
      diskWaitMs: () => log.diskWaitMs?.() ?? 0,
      isMaster: () => this.mastership !== undefined,
      isReplaceable: () => this.mastership === undefined || this.mastership.set.ids.length > 1,
      suspendHeartbeats: () => this.session.suspendHeartbeats('disk'),
      resumeHeartbeats: () => this.session.resumeHeartbeats(),
    });
  }

  /** Call before `start`, unless a listener was passed to the constructor. */
  setRoleListener(listener: RoleListener): void {
    this.listener = listener;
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
    this.server.plainFrom = isAllowed;
    this.plaintextPolicy.isAllowed = isAllowed;
  }

  trustOnly(isTrusted: (remote: string) => boolean): void {
    this.server.trustOnly(isTrusted);
  }

  /**
   * Call before anything in the store is changed.
   * @throws HaError HA_IDENTITY_MISMATCH if the store belongs to another replica group
   */
  checkIdentity(): void {
    this.session.registration.checkIdentity();
  }

  /** Makes `epochAt` work before `start`. @throws HostError */
  loadEpochs(): void {
    this.epochs.load(this.log.wasOurs?.());
  }

  /** The epoch of the master that wrote a commit log offset; 0 if it is unknown. */
  epochAt(offset: number): number {
    return this.epochs.entries.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? 0;
  }

  /**
   * Listens on the HA port and obtains a role in the background.
   * @throws HostError ADDRESS_IN_USE; HaError HA_NO_LISTENER
   */
  async start(): Promise<void> {
    this.requireListener();
    this.startedMs = this.host.clock.monotonicMs();
    this.epochs.load(this.log.wasOurs?.());
    this.declined.load();
    this.epochs.truncateSuffix(this.log.maxOffset());
    await this.server.start();
    this.cancels.push(
      this.log.onAppended((written) => this.onAppended(written)),
      this.host.timers.every(PRUNE_EPOCHS_MS, () => this.epochs.truncatePrefix(this.log.minOffset() - 1, KEPT_EPOCHS)),
    );
    this.logReporter.start();
    this.truncations.hasLostTail = this.log.unsyncedTailLost();
    this.session.start();
    this.diskHealth.start();
  }

  /** Ends the controller session and closes all HA connections. A slave first reports its log end. Idempotent. */
  async stop(): Promise<void> {
    if (this.stopped) return;
    this.stopped = true;
    for (const cancel of this.cancels) cancel();
    this.diskHealth.stop();
    if (this.roles.own.role !== 'none') this.session.announceStop();
    this.session.stop();
    this.roles.stop();
    this.client.detach();
    await this.server.stop();
    await this.client.whenIdle();
    await this.assignments.whenIdle();
  }

  /** Otherwise the master could report the closed connection first. A master announces its stop when it steps down. */
  announceStop(): void {
    if (this.roles.own.role === 'slave') this.session.announceStop();
  }

  /**
   * Steps down as master, for example before a planned stop. First stop accepting sends. Waits until all members have
   * the whole log, whatever the ack rule, because any of them may be elected.
   * @param limitMs applies to that wait and to the election separately
   * @returns whether another replica became master
   */
  async stepDown(limitMs: number): Promise<boolean> {
    const { mastership, roles, log } = this;
    if (roles.own.role !== 'master' || mastership === undefined || mastership.set.ids.length < 2) return false;
    const lagBytes = (): number => (mastership.scope.hasEnded ? 0 : log.maxOffset() - mastership.set.replicatedToAll());
    if (!(await this.waitUntil(() => lagBytes() <= 0, limitMs))) {
      this.host.log.warn({ lagBytes: lagBytes() }, 'stepping down before all in-sync replicas have caught up');
    }
    this.session.suspendHeartbeats(lagBytes() <= 0 ? 'transfer' : 'stop');
    return this.waitUntil(() => roles.own.role === 'slave' && roles.own.masterId !== undefined, limitMs);
  }

  /** @returns whether the condition became true within `limitMs` */
  private async waitUntil(condition: () => boolean, limitMs: number): Promise<boolean> {
    const { clock, timers } = this.host;
    const endMs = clock.monotonicMs() + limitMs;
    while (!condition() && clock.monotonicMs() < endMs) {
      await new Promise<void>((resolve) => void timers.after(POLL_INTERVAL_MS, resolve));
    }
    return condition();
  }

  /** Port of the HA server. */
  get haPort(): number {
    return this.server.port;
  }

  /** The current role, epochs and log offsets (bytes). The SyncStateSet is empty unless this broker is master. */
  state(): ReplicationState {
    const { own } = this.roles;
    const set = own.role === 'master' ? this.mastership?.set : undefined;
    return {
      role: own.role,
      brokerControllerId: this.session.brokerId,
      masterEpoch: own.epoch,
      masterAddress: own.masterAddress,
      masterBrokerId: own.masterId ?? -1,
      syncStateSet: set?.ids ?? [],
      syncStateSetEpoch: set?.epoch ?? 0,
      confirmOffset: this.log.confirmOffset(),
      maxOffset: this.log.maxOffset(),
      transferring: this.client.transferring,
      controllerLeader: this.session.leader,
      waiting: this.mastership?.waiting ?? 0,
    };
  }

  /** Whether this process has been master or in sync, or as a learner has caught up. Never turns false again. */
  get hasBeenInSync(): boolean {
    return this.wasMember || (this.options.asyncLearner && this.client.caughtUpMs !== undefined);
  }

  /**
   * Unless master: ms since this replica last had all that its master had confirmed. Packets carry no time and may be
   * read long after they were sent, so the age of the last message counts unless the master is known to be idle.
   * @param lastStoredMs storeTimestamp of the last message in the log; 0 if there is none
   */
  behindMs(lastStoredMs: number): number | undefined {
    if (this.roles.own.role === 'master') return undefined;
    const { clock } = this.host;
    const sinceCaughtUpMs = clock.monotonicMs() - (this.client.caughtUpMs ?? this.startedMs);
    const ageMs = this.client.isMasterIdle || lastStoredMs === 0 ? 0 : clock.wallMs() - lastStoredMs;
    return Math.round(Math.max(sinceCaughtUpMs, ageMs));
  }

  canAccept(): Acceptance {
    return this.mastership?.canAccept() ?? 'not-master';
  }

  cutOffReason(): string | undefined {
    return this.mastership?.cutOffReason();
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
    this.client.setHaAddress(address, masterAddress);
  }

  /** Handles NOTIFY_BROKER_ROLE_CHANGED (1008). A lost notification only adds delay, because brokers also poll. */
  handleRoleChanged(request: RemotingCommand): Response {
    const assignment = assignmentOf(request);
    if (assignment.epoch < 1 || assignment.set === undefined) {
      return { code: ResponseCode.SYSTEM_ERROR, remark: 'a role change needs masterEpoch and a SyncStateSet' };
    }
    if (assignment.masterId !== undefined) this.roles.offer(assignment);
    return { code: ResponseCode.SUCCESS };
  }

  /**
   * Handles request 30008, sent before a planned election: pauses sends until the successor has caught up. Resumes as
   * master if no new epoch follows within 3 s.
   */
  async transferMastership(request: RemotingCommand): Promise<Response> {
    const { masterEpoch, successorId } = Requests.TransferMastership.header.of(request);
    const { role, epoch } = this.roles.own;
    if (role !== 'master' || epoch !== masterEpoch || this.mastership === undefined) {
      return { code: ResponseCode.CONTROLLER_INVALID_MASTER, remark: `this broker is ${role} in epoch ${epoch}` };
    }
    const rejection = await this.mastership.prepareTransfer(successorId);
    return rejection === undefined
      ? { code: ResponseCode.SUCCESS }
      : { code: ResponseCode.SYSTEM_BUSY, remark: rejection };
  }

  /**
   * Handles EXCHANGE_BROKER_HA_INFO (906). A master returns its HA address; addresses in the request are ignored. Given
   * a `linkProof`, a slave echoes it on its HA connection to prove that it owns that connection.
   */
  exchangeHaInfo(request: RemotingCommand): Response {
    const { linkProof, masterBrokerId, provenBrokerId, commonOffset } =
      Requests.ExchangeBrokerHaInfo.header.of(request);
    if (linkProof !== undefined) {
      const { brokerId } = this.session;
      const mine = provenBrokerId === brokerId;
      const linkProven = mine && this.client.prove(masterBrokerId ?? -1, linkProof);
      return {
        code: ResponseCode.SUCCESS,
        header: Requests.ExchangeBrokerHaInfo.header.encode({ linkProven, provenBrokerId: brokerId }),
      };
    }
    if (this.mastership === undefined) {
      return { code: ResponseCode.SUCCESS, header: Requests.ExchangeBrokerHaInfo.header.encode({ haTls: true }) };
    }
    const header = Requests.ExchangeBrokerHaInfo.header.encode({
      masterHaAddress: this.options.haServerAddr,
      masterFlushOffset: this.log.maxOffset(),
      masterAddress: this.options.brokerAddr,
      sendsHeldLog: true,
      logStart: this.log.minOffset(),
      historyId: this.listener?.historyId?.(),
      commitLogFileSize: this.log.fileSize,
      sharedSettings: this.options.sharedSettings,
      commonChecksum: commonOffset === undefined ? undefined : this.log.checksumBefore(commonOffset),
      haTls: true,
    });
    return { code: ResponseCode.SUCCESS, header };
  }

  /** The addresses of the other replicas whose log equals this one up to `end`, the master first. Never throws. */
  async replicasWith(end: number): Promise<string[]> {
    const { replicas, roles, session } = this;
    const refreshed = replicas.refresh();
    const master = roles.own.role === 'slave' ? [roles.own.masterAddress] : [];
    const known = (): string[] => [...master, ...replicas.others(session.brokerId).map(([, address]) => address)];
    if (known().length === 0) await refreshed;
    const addresses = [...new Set(known())].filter((address) => address !== this.options.brokerAddr);
    const own = { brokerName: this.options.brokerName, epochs: this.epochs.entries, maxOffset: this.log.maxOffset() };
    return matchingReplicas(this.remoting, addresses, own, end);
  }

  epochCache(): Buffer {
    const { brokerClusterName: clusterName, brokerName } = this.options;
    const { brokerId: brokerControllerId } = this.session;
    const brokerId = this.roles.own.role === 'master' ? 0 : brokerControllerId;
    const who = {
      clusterName,
      brokerName,
      brokerId,
      brokerControllerId,
      firstPresentOffset: this.firstPresentOffset(),
    };
    return epochCacheBody(who, this.epochs.entries, this.log.maxOffset(), acknowledgedEnd(this.log));
  }

  runtimeInfo(): Buffer {
    const master = this.roles.own.role === 'master';
    const set = this.mastership?.set;
    const nowMs = this.host.clock.monotonicMs();
    const links = this.server.slaves.map((slave) => ({
      slave,
      inSync: set?.ids.includes(slave.slaveId) === true,
      behindMs: set?.behindMs(slave.slaveId, nowMs),
    }));
    return runtimeInfoBody(this.host.clock, {
      master,
      maxOffset: this.log.maxOffset(),
      inSyncSlaves: master ? (set?.ids.length ?? 1) - 1 : 0,
      links: master ? links : [],
      haAddress: this.client.masterHaAddress,
      link: this.client.currentLink,
    });
  }

  private get mastership(): Mastership | undefined {
    return this.roles.mastership;
  }

  /** A failing disk must not keep the epochs from being reported. */
  private firstPresentOffset(): number | undefined {
    try {
      return this.log.firstPresentOffset?.();
    } catch {
      return this.log.minOffset();
    }
  }

  private requireListener(): RoleListener {
    if (this.listener !== undefined) return this.listener;
    throw new HaError('HA_NO_LISTENER', 'no role listener is set', {
      hint: 'set a RoleListener before calling start()',
    });
  }

  private onAppended(written: number): void {
    this.mastership?.appended(written);
    this.server.appended(written);
  }

  private async fetchHaInfo(address: string): Promise<HaInfo | undefined> {
    const request = Requests.ExchangeBrokerHaInfo.request({});
    const response = await this.remoting.invoke(address, request, FIND_HA_ADDRESS_MS);
    if (response.code !== ResponseCode.SUCCESS) return undefined;
    const {
      masterHaAddress: haAddress,
      sendsHeldLog = false,
      commitLogFileSize,
      sharedSettings,
      logStart,
      historyId,
    } = Requests.ExchangeBrokerHaInfo.response.header.of(response);
    return haAddress ? { haAddress, sendsHeldLog, commitLogFileSize, sharedSettings, logStart, historyId } : undefined;
  }

  /** The file is outdated if a Java broker has used the store since, or the log has a later epoch. */
  private followLastMaster(id: number): void {
    const last = this.log.wasOurs?.() === false ? undefined : this.assignments.read();
    if (last === undefined || last.masterId === id || last.epoch < this.epochs.lastEpoch()) return;
    this.host.log.warn(
      { master: last.masterAddress, epoch: last.epoch },
      'no controller responds; following the last master',
    );
    this.requireListener().identified?.(id);
    this.roles.resume(id, last);
  }

  private makeSession(): ControllerSession {
    const { host, log } = this;
    return new ControllerSession(host, this.options, this.remoting, {
      heartbeat: () => ({
        epoch: this.epochs.lastEpoch(),
        assignedEpoch: this.assignments.durableEpoch,
        maxOffset: log.maxOffset(),
        confirmOffset: log.confirmOffset(),
        truncation: this.truncations.current,
        ...this.logReporter.report(),
      }),
      identified: (id) => {
        this.requireListener().identified?.(id);
        this.logReporter.registered();
        this.roles.registered(id);
      },
      unreachable: (id) => this.followLastMaster(id),
      assignment: (assignment, readSentMs) => {
        this.mayBeMember = assignment.set?.includes(this.session.brokerId) ?? true;
        // The set may still list the previous process, so membership counts only once this one has caught up.
        if (this.client.isCurrent && assignment.set?.includes(this.session.brokerId)) this.wasMember = true;
        try {
          this.roles.offer(assignment, readSentMs);
        } catch (error) {
          host.log.error({ error: textOf(error) }, 'failed to process a role assignment');
        }
      },
      hasRole: () => this.roles.own.role !== 'none',
      isMaster: () => this.mastership !== undefined,
    });
  }
}
