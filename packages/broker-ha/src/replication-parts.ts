import { errorFields, type Host, type Scope } from '@batonmq/host';
import type { RemotingClient } from '@batonmq/remoting';
import type { ControllerRemoting } from './controller/controller-client';
import { ControllerSession } from './controller/controller-session';
import { LogReporter } from './controller/log-reporter';
import { ReplicaAddresses } from './controller/replica-addresses';
import { TruncationReport } from './controller/truncation-report';
import { EpochFile } from './epochs/epoch-file';
import { HaError } from './errors';
import type { HaOptions, RoleListener } from './options';
import type { ReplicaLog } from './replica-log';
import { CallBacks } from './replication/call-backs';
import { HaClient } from './replication/ha-client';
import { HaServer } from './replication/ha-server';
import { highestEpochAt } from './replication/matching-replicas';
import { PlaintextPolicy } from './replication/plaintext-policy';
import { HaAddressPusher } from './replication/ha-address-pusher';
import { ReplicaProbe } from './replication/replica-probe';
import { AssignmentFile } from './role/assignment-file';
import { DeclinedElection } from './role/declined-election';
import { DiskWatch } from './role/disk-watch';
import { FitnessMonitor } from './role/fitness-monitor';
import { Handover } from './role/handover';
import { Mastership } from './role/mastership';
import { PlannedStop } from './role/planned-stop';
import { PortCheck } from './role/port-check';
import { RequestedTransfer } from './role/requested-transfer';
import { RoleChanger } from './role/role-changer';
import { isBehindNat } from './replication/nat';
import { mayTakeFileSize, takeFileSize } from './replication/master-file-size';
import { fetchChecksum, fetchHaInfo } from './replication/master-queries';

/** The parts of a `Host` that replication uses. */
export type HaHost = Pick<
  Host,
  'clock' | 'timers' | 'random' | 'files' | 'network' | 'checksums' | 'log' | 'halt' | 'watchdog'
>;
/** The parts of a `RemotingClient` that replication uses. */
export type HaRemoting = ControllerRemoting & Pick<RemotingClient, 'invokeOnNewConnection'>;

/** Creates the components of controller mode and connects their ports. `ReplicationService` starts and stops them. */
export class ReplicationParts {
  readonly replicas: ReplicaAddresses;
  readonly epochs: EpochFile;
  readonly declined: DeclinedElection;
  readonly assignments: AssignmentFile;
  readonly server: HaServer;
  readonly client: HaClient;
  readonly plaintextPolicy: PlaintextPolicy;
  readonly session: ControllerSession;
  readonly roles: RoleChanger;
  readonly disk: DiskWatch;
  readonly callBacks: CallBacks;
  readonly port: PortCheck;
  readonly fitness: FitnessMonitor;
  readonly handover: Handover;
  readonly plannedStop: PlannedStop;
  readonly transfer: RequestedTransfer;
  private readonly addressPusher: HaAddressPusher;
  readonly logReporter: LogReporter;
  readonly truncations: TruncationReport;
  listener: RoleListener | undefined;
  /** Whether this process has been master, or a member of the SyncStateSet. */
  wasMember = false;
  /** False only if a controller has said since the last lost connection that this replica is outside the set. */
  private mayBeMember = true;

  constructor(
    private readonly host: HaHost,
    readonly options: HaOptions,
    readonly log: ReplicaLog,
    private readonly remoting: HaRemoting,
    private readonly onRoleChange: () => void,
  ) {
    this.epochs = new EpochFile(host, options.storePathEpochFile);
    this.declined = new DeclinedElection(host, `${options.storePathEpochFile}.declined`);
    this.assignments = new AssignmentFile(host, `${options.storePathEpochFile}.assignment`);
    this.logReporter = new LogReporter(host, log);
    this.truncations = new TruncationReport(host.clock);

    this.replicas = new ReplicaAddresses(
      () => host.clock.monotonicMs(),
      options.brokerName,
      (request) => this.session.invoke(request),
    );
    const isUnroutable = async (address: string): Promise<boolean> =>
      (await this.replicas.memberAt(address))?.internalAddress === undefined && isBehindNat(host.network, options);
    const probe = new ReplicaProbe(remoting, this.replicas, () => this.session.brokerId, isUnroutable);

    this.server = new HaServer(host, options, log, this.epochs, (id, proof) => probe.verify(id, proof));
    this.addressPusher = new HaAddressPusher(remoting, this.replicas, options, {
      selfId: () => this.session.brokerId,
      connected: () => this.server.slaves.map(({ slaveId }) => slaveId),
    });

    this.plaintextPolicy = new PlaintextPolicy(host.network, remoting);
    this.client = this.createHaClient();
    this.session = this.createSession();
    this.roles = this.createRoleChanger();

    this.disk = new DiskWatch(host.clock, log);
    const isMaster = (address: string): boolean => this.client.follows(address);
    this.callBacks = new CallBacks(remoting, this.replicas, isMaster, options.brokerAddr);
    this.port = new PortCheck(host, this);
    this.handover = new Handover(host, log, this.session);
    this.plannedStop = new PlannedStop(host, this);
    this.transfer = new RequestedTransfer(host.clock, this.handover);
    this.fitness = new FitnessMonitor(host, this);
    remoting.onConnected((address) => this.client.connectedTo(address));
  }

  get mastership(): Mastership | undefined {
    return this.roles.mastership;
  }

  requireListener(): RoleListener {
    if (this.listener !== undefined) return this.listener;
    throw new HaError('HA_NO_LISTENER', 'no role listener is set', {
      hint: 'set a RoleListener before calling start()',
    });
  }

  private createHaClient(): HaClient {
    const { host, options, log, remoting } = this;
    return new HaClient(host, options, log, this.epochs, () => this.session.brokerId, {
      fetchHaInfo: (address) => fetchHaInfo(remoting, address),
      fetchChecksum: (address, offset) => fetchChecksum(remoting, address, offset),
      securityFor: (haAddress, address) => this.plaintextPolicy.securityFor(haAddress, address),
      isComplete: (uncopiedBytes) =>
        !this.plannedStop.hasResigned && (this.listener?.isComplete?.(uncopiedBytes) ?? true),
      guaranteedEnd: () => this.declined.offsetIn(this.epochs.lastEpoch()) ?? log.confirmedEnd(),
      extensions: () => this.session.extensions ?? { comparesLogs: true },
      refreshExtensions: () => this.session.refreshExtensions(),
      isDiskHung: () => this.fitness.isDiskHung,
      onCaughtUp: () => {
        if (this.logReporter.caughtUp()) this.session.heartbeat();
      },
      beforeTransfer: (address, epoch, accepted) => this.listener?.beforeTransfer?.(address, epoch, accepted),
      historyId: () => this.listener?.startOver && this.listener.historyId?.(),
      mayBeMember: () => this.mayBeMember,
      startOver: () => this.listener?.startOver?.(),
      mayTakeFileSize: () => mayTakeFileSize(log, this.listener),
      takeFileSize: (master) => takeFileSize(log, this.listener, master),
      onLost: () => {
        // The master may have added this replica since the last poll.
        this.mayBeMember = true;
        this.session.readSoon();
      },
      recordTruncation: (truncation) => this.truncations.recordTruncation(truncation),
    });
  }

  private createRoleChanger(): RoleChanger {
    const { host, options, log } = this;
    return new RoleChanger(host, {
      log,
      rule: options,
      epochs: this.epochs,
      declined: this.declined,
      assignments: this.assignments,
      server: this.server,
      client: this.client,
      createMastership: (scope) => this.createMastership(scope),
      requireListener: () => this.requireListener(),
      elect: () => this.session.elect(),
      requestElection: (response) => this.session.requestElection(response),
      isPortClosed: () => this.port.shouldDecline(),
      heartbeat: () => this.session.heartbeat(),
      changed: (masterScope) => {
        this.wasMember ||= masterScope !== undefined;
        if (masterScope !== undefined) this.logReporter.caughtUp();
        this.session.heartbeat();
        if (masterScope !== undefined) this.addressPusher.begin(masterScope);
        this.onRoleChange();
      },
    });
  }

  private createMastership(scope: Scope): Mastership {
    const { host, options, log, remoting } = this;
    return new Mastership(host, scope, options, log, {
      propose: (proposal) => this.session.propose(proposal),
      mayContinueAlone: () => this.fitness.mayContinueAlone(),
      readSoon: () => this.session.readSoon(),
      contact: this.session,
      connectionClosed: () => this.session.connectionClosed(),
      syncForAcks: () => this.disk.watch(log.sync()),
      isOnlyVoter: () => this.session.extensions?.isOnlyVoter === true,
      highestEpochOfReplicas: () => {
        const addresses = this.replicas.others(this.session.brokerId).map(([, address]) => address);
        return highestEpochAt(remoting, addresses, options.brokerName);
      },
      withdrawnChanged: (isWithdrawn) => this.listener?.withdrawnChanged?.(isWithdrawn),
      syncStateSetChanged: (ids, setEpoch) => this.listener?.syncStateSetChanged?.(ids, setEpoch),
      notifySlaves: () => this.server.notifySlaves(),
    });
  }

  private createSession(): ControllerSession {
    const { host, log } = this;
    return new ControllerSession(host, this.options, this.remoting, {
      heartbeatFields: () => ({
        epoch: this.epochs.lastEpoch(),
        assignedEpoch: this.assignments.durableEpoch,
        maxOffset: log.maxOffset(),
        confirmOffset: log.confirmOffset(),
        truncation: this.truncations.current,
        masterLostForMs: this.client.masterLostForMs,
        ...this.logReporter.report(),
        ...this.fitness.report(),
      }),
      identified: (id) => {
        this.requireListener().identified?.(id);
        this.logReporter.registered();
        this.roles.registered(id);
      },
      objectionToFounding: async () => this.listener?.objectionToFounding?.(),
      followLastMaster: (id) => this.followLastMaster(id),
      assignment: (assignment, readSentMs) => {
        this.mayBeMember = assignment.set?.includes(this.session.brokerId) ?? true;
        // The set may still list the previous process, so membership counts only once this one has caught up.
        if (this.client.isCurrent && assignment.set?.includes(this.session.brokerId)) this.wasMember = true;
        try {
          this.roles.offer(assignment, readSentMs);
        } catch (error) {
          host.log.error({ ...errorFields(error) }, 'failed to process a role assignment');
        }
      },
      hasRole: () => this.roles.own.role !== 'none',
      isMaster: () => this.mastership !== undefined,
    });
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
}
