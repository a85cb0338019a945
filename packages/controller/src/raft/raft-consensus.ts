import {
  ConfigError,
  controllerEtcd,
  controllerPeers,
  controllerRaftPath,
  controllerStorePath,
  type ControllerConfig,
  type Options,
  type ControllerPeers,
  type Peer,
} from '@batonmq/config';
import { codeOf, errorFields, parseAddress, textOf, type Host, type TlsClientOptions } from '@batonmq/host';
import { Backoff, sleep } from '@batonmq/host/internals';
import type { Metric } from '@batonmq/metrics';
import { Requests } from '@batonmq/protocol';
import {
  LevelStorage,
  RSocketTransport,
  RaftError,
  RaftNode,
  type RaftStatus,
  type RaftStorage,
  type RaftTransport,
} from '@batonmq/raft';
import { looksLikeRSocket, setAsideStore, storeFilesIn } from '@batonmq/raft/internals';
import { RemotingClient, type ProtocolDetector, type RemotingClientOptions } from '@batonmq/remoting';
import type {
  Consensus,
  ConsensusFactory,
  ConsensusRequest,
  ConsensusStatus,
  ControllerMember,
  ReplicatedState,
} from '../consensus';
import { ControllerError } from '../controller-error';
import { readSettings, type ControllerSettings } from '../shell/controller-configuration';
import { LogOperations, damageMetrics, logMetrics, type StoreDamage } from './log-metrics';
import { PeerList } from './peer-list';
import { Readmission } from './readmission';

/** Replaces the default Raft storage or transport. */
export interface RaftConsensusOptions {
  /** Default: LevelDB under controllerStorePath. */
  readonly storage?: () => RaftStorage;
  /** Whether the custom `storage` is empty. Without it, a lost disk is not detected. */
  readonly isBlank?: () => boolean;
  /** Default: RSocket on the controller's port. */
  readonly transport?: () => RaftTransport;
  /** Where a peer's Raft listens, when `transport` has a port of its own. */
  readonly raftAddressOf?: (peer: { id: string; address: string; host: string; port: number }) => string;
  /** TLS for connections to the other controllers. Default: the host's settings. */
  readonly clientTls?: TlsClientOptions;
  /** Log entries between two snapshots. Default: 10,000. */
  readonly snapshotEveryEntries?: number;
}

/** Keeps heartbeats frequent enough that short event-loop pauses do not trigger elections. */
const HEARTBEATS_PER_ELECTION_TIMEOUT = 6;
/** Backoff before restarting a failed Raft node. */
const RESTART_MS = { min: 250, max: 2000 };
const CHANGE_TIMEOUT_MS = 2000;
const CHANGE_POLL_MS = 20;
const RSOCKET_VERDICTS = { rsocket: 'yes', other: 'no', 'need-more': 'need-more' } as const;

/**
 * Raft as the consensus engine of a `Controller`, on LevelDB and on the controller's own port.
 * @param given the controller's keys, of which this reads RocketMQ's `controllerDLeger*` or `jRaft*` keys and the store
 * path
 */
export function raftConsensus(
  host: Host,
  given: Options<ControllerSettings>,
  options: RaftConsensusOptions = {},
): ConsensusFactory {
  return (state, sign) => new RaftConsensus(host, given, options, state, sign);
}

/**
 * `Consensus` on @batonmq/raft. Shares the controller's port; RSocket connections are recognized by their first bytes.
 * A node that stops after a disk error is restarted with backoff, since a supervisor would still see a live process.
 * A damaged or outdated store is set aside and copied from the leader.
 */
export class RaftConsensus implements Consensus {
  readonly protocolDetector: ProtocolDetector | undefined;
  readonly requests: readonly ConsensusRequest[];
  private readonly config: ControllerConfig;
  private readonly group: ControllerPeers;
  private node: RaftNode;
  private rsocket: RSocketTransport | undefined;
  /** The machine's state before anything was applied. */
  private readonly blank: Buffer;
  private readonly listeners = new Set<(status: ConsensusStatus) => void>();
  private readonly operations: LogOperations;
  private readonly restartBackoff = new Backoff(RESTART_MS);
  private startedMs = 0;
  private readonly client: RemotingClient;
  private readonly readmission: Readmission;
  private readonly damage: StoreDamage = { finding: undefined, replacements: 0 };
  private readonly peerList: PeerList;
  /** Why this controller has left Raft until its next start. */
  private withdrawal: string | undefined;
  /** The command at which the node has stopped. Each restart meets it again, unless a snapshot replaces it. */
  private unsupported: { readonly index: number; readonly text: string } | undefined;
  private stopped = false;

  /** @throws ConfigError CONFIG_INVALID when the peers or the own id are missing or wrong, or etcd keys are set */
  constructor(
    private readonly host: Host,
    given: Options<ControllerSettings>,
    private readonly options: RaftConsensusOptions,
    private readonly machine: ReplicatedState,
    sign?: RemotingClientOptions['sign'],
  ) {
    this.config = readSettings(host, given);
    this.group = controllerPeers(this.config);
    if (controllerEtcd(this.config) !== undefined) {
      throw new ConfigError('CONFIG_INVALID', 'expected controllerConsensus=raft, found etcd');
    }

    this.operations = new LogOperations(host.clock);
    this.blank = machine.snapshot();
    const { storage, transport, clientTls, isBlank } = options;
    if (transport === undefined) {
      this.protocolDetector = {
        matches: (first) => RSOCKET_VERDICTS[looksLikeRSocket(first)],
        take: (connection) => this.rsocket?.accept(connection),
      };
    }

    const path = this.storePath();
    this.node = this.compose();
    const membership = (): RaftNode => this.node;
    this.client = new RemotingClient(host, { tls: clientTls, sign });

    this.readmission = new Readmission(host, {
      group: this.group,
      get membership() {
        return membership();
      },
      client: this.client,
      members: () => this.members() ?? [],
      raftAddressOf: (peer) => this.raftAddressOf(peer),
      isBlank: isBlank ?? (() => storage === undefined && storeFilesIn(host.files, path).length === 0),
      markerPath: `${path}.returning`,
    });

    this.peerList = new PeerList(host, {
      group: this.group,
      status: () => this.node.status(),
      queryAll: () => this.readmission.queryAll(),
      storePath: path,
    });

    const readmit: ConsensusRequest<typeof Requests.ControllerReadmit> = {
      type: Requests.ControllerReadmit,
      handle: (header) => this.readmission.readmit(header),
    };
    this.requests = [readmit];
  }

  private compose(): RaftNode {
    const { host, machine, config } = this;
    const { group, selfId: id, peers } = this.group;
    const { storage, transport, clientTls, snapshotEveryEntries } = this.options;
    if (transport === undefined) this.rsocket = new RSocketTransport(host, { tls: clientTls });

    const members = peers.map((peer) => ({ id: peer.id, address: this.raftAddressOf(peer) }));
    // The RaftNode constructor reads this before `readmission` is assigned.
    const isOutside = (): boolean => (this.readmission as Readmission | undefined)?.isJoining === true;
    const electionTimeoutMs = config.jRaftElectionTimeoutMs;

    const node = new RaftNode({
      host,
      id,
      group,
      peers: members,
      contacts: members,
      // Known when Raft is started.
      get join() {
        return isOutside();
      },
      storage: storage?.() ?? new LevelStorage(this.storePath()),
      transport: transport?.() ?? (this.rsocket as RSocketTransport),
      machine,
      electionTimeoutMs,
      ...(snapshotEveryEntries === undefined ? {} : { snapshotEveryEntries }),
      heartbeatMs: Math.min(150, electionTimeoutMs / HEARTBEATS_PER_ELECTION_TIMEOUT),
    });

    node.onRoleChange((status) => this.roleChanged(status));
    return node;
  }

  /**
   * Does not wait for a leader. With an empty or damaged store, joins the group in the background.
   * @throws ControllerError STORE_DAMAGED if this is the only controller, OTHER_HISTORY, PEERS_CHANGED; RaftError
   * @throws HostError if the store's directory cannot be written
   */
  async start(): Promise<void> {
    await this.begin();
    try {
      await this.peerList.checkAtStart();
    } catch (error) {
      await this.withdraw(error);
      throw error;
    }
    if (this.stopped) return;
    this.peerList.watch((error) => {
      const { log } = this.host;
      log.error({ ...errorFields(error) }, 'this controller has stopped taking part in Raft');
      this.withdraw(error).catch((cause: unknown) => log.warn({ ...errorFields(cause) }, 'failed to stop Raft'));
    });
  }

  /** Stops for good, and tells the controller, which may be leading. */
  private withdraw(reason: unknown): Promise<void> {
    this.withdrawal = textOf(reason);
    const stopping = this.stop();
    this.roleChanged(this.node.status());
    return stopping;
  }

  private async begin(): Promise<void> {
    // An empty store is opened in the background, too late to fail the start.
    this.host.files.makeDirs(this.storePath());
    this.host.files.checkWritable?.(this.storePath());
    this.startedMs = this.host.clock.monotonicMs();
    if (this.readmission.isDue) this.inBackground(this.enterGroup());
    else await this.startNode();
  }

  /** With an empty store: bootstraps a new group or rejoins the existing one. */
  private async enterGroup(): Promise<void> {
    await this.readmission.awaitAdmission();
    if (!this.stopped) await this.startNode();
  }

  private async startNode(): Promise<void> {
    try {
      await this.node.start();
    } catch (error) {
      if (codeOf(error) !== 'CORRUPT' || this.options.storage !== undefined) throw error;
      if (this.group.peers.length > 1) return this.onDamage(error);
      const hint = `move ${this.storePath()} away and start again: the controller adopts the running brokers, or takes a backup with mqadmin restoreControllerState`;
      const found = `${findingOf(error)}; there is no other controller`;
      throw new ControllerError('STORE_DAMAGED', found, { hint, cause: error });
    }
    this.damage.finding = undefined;
    this.readmission.watchVote();
  }

  private onDamage(cause: unknown): void {
    const path = this.storePath();
    const finding = findingOf(cause);
    this.damage.finding = finding;
    this.host.log.error({ path, reason: finding }, 'the Raft store is damaged; it will be copied from the leader');
    this.inBackground(this.replaceStore(path));
  }

  /** Without a leader the damaged store may be the best copy that is left, so it stays in place until there is one. */
  private async replaceStore(path: string): Promise<void> {
    const { files, clock, log } = this.host;
    await this.node.stop();
    await this.readmission.awaitLeader();
    if (this.stopped) return;
    await this.readmission.markJoining();
    if (this.stopped) return;
    log.warn({ keptIn: await setAsideStore(files, path, clock.wallMs()) }, 'set the damaged Raft store aside');
    this.damage.finding = undefined;
    this.damage.replacements += 1;
    await this.restart();
  }

  private inBackground(work: Promise<void>): void {
    work.catch((error: unknown) => {
      if (!this.stopped) this.host.log.error({ ...errorFields(error) }, 'failed to join the controller group');
      this.restartSoon();
    });
  }

  /** Closes the connections to other controllers and stops the Raft node. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.peerList.stop();
    this.readmission.stop();
    await Promise.all([this.client.stop(), this.node.stop()]);
  }

  propose(data: Buffer, timeoutMs?: number): Promise<Buffer> {
    return this.operations.append(() => this.node.propose(data, timeoutMs));
  }

  metrics(): readonly Metric[] {
    const path = controllerStorePath(this.config, this.host.machine.homeDir);
    return [...logMetrics(this.operations, this.host.files, path), ...damageMetrics(this.damage)];
  }

  readIndex(timeoutMs?: number): Promise<void> {
    return this.node.readIndex(timeoutMs);
  }

  /** The local Raft node's status. Sends no request. */
  status(): RaftStatus & Pick<ConsensusStatus, 'problem' | 'needsNewerRelease'> {
    const status = this.node.status();
    if (this.unsupported !== undefined && status.appliedIndex <= this.unsupported.index) {
      return { ...status, problem: this.unsupported.text, needsNewerRelease: true };
    }
    const isWaiting = this.readmission.isJoining && status.lastIndex === 0;
    const waiting = isWaiting ? 'its store is empty; it waits for readmission' : undefined;
    const problem = this.withdrawal ?? this.damage.finding ?? waiting;
    return problem === undefined ? status : { ...status, problem };
  }

  onRoleChange(listener: (status: ConsensusStatus) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  private roleChanged(status: RaftStatus): void {
    if (codeOf(status.failure) === 'COMMAND_UNSUPPORTED') {
      this.unsupported = { index: status.appliedIndex, text: textOf(status.failure) };
    }
    for (const listener of this.listeners) listener(status);
    if (status.role !== 'stopped' || this.stopped) return;
    // A store that was restored from a copy opens, but the leader finds that it lacks entries. A restart cannot help.
    if (codeOf(status.failure) === 'CORRUPT' && this.options.storage === undefined) this.onDamage(status.failure);
    else this.restartSoon();
  }

  /** Backs off exponentially while the node keeps failing right after its start. */
  private restartSoon(): void {
    if (this.stopped) return;
    const { clock, timers, log } = this.host;
    const livedMs = clock.monotonicMs() - this.startedMs;
    if (livedMs > RESTART_MS.max) this.restartBackoff.reset();
    const restartMs = this.restartBackoff.next();
    log.error({ id: this.group.selfId, restartMs }, 'the Raft node stopped; restarting');
    timers.after(restartMs, () => void this.restart());
  }

  private async restart(): Promise<void> {
    try {
      await this.node.stop();
      if (this.stopped) return;
      // The new node replays its snapshot and log.
      this.machine.restore(this.blank);
      this.node = this.compose();
      await this.begin();
      if (this.stopped) await this.node.stop();
    } catch (error) {
      this.host.log.error({ ...errorFields(error) }, 'failed to restart the Raft node');
      this.restartSoon();
    }
  }

  members(): ControllerMember[] | undefined {
    const { voters, learners, addresses } = this.node.status().configuration;
    if (voters.length === 0) return undefined; // not started
    const memberOf = (id: string): ControllerMember => {
      return { id, address: this.requestAddressOf(id, addresses[id] ?? ''), learner: !voters.includes(id) };
    };
    return [...new Set([...voters, ...learners])].map(memberOf);
  }

  async addMember({ id, address }: Pick<ControllerMember, 'id' | 'address'>): Promise<void> {
    const listed = this.listed(id)?.address ?? address;
    if (listed !== address) {
      const hint = 'to move a controller, edit the list on all controllers and restart them one at a time';
      throw new RaftError('DROPPED', `the leader's list of controllers has ${id} at ${listed}, not ${address}`, {
        hint,
      });
    }
    const member = { id, address: this.raftAddressOf({ id, ...endpointOf(address) }) };
    await this.retryWhileBusy(() => this.readmission.add(member));
  }

  removeMember(id: string): Promise<void> {
    // Unlike the node's `removeMember`, this succeeds when an admin tool repeats a removal.
    return this.retryWhileBusy(() => this.node.changeMembership({ removed: [id] }));
  }

  /** Retries while another membership change is in progress, within an admin tool's timeout. */
  private async retryWhileBusy(change: () => Promise<void>): Promise<void> {
    const { clock, timers } = this.host;
    const untilMs = clock.monotonicMs() + CHANGE_TIMEOUT_MS;
    for (;;) {
      try {
        return await change();
      } catch (error) {
        const isBusy = (error as Partial<RaftError>).because === 'in-progress';
        if (!isBusy || clock.monotonicMs() >= untilMs) throw error;
        await sleep(timers, CHANGE_POLL_MS);
      }
    }
  }

  private raftAddressOf(peer: Peer): string {
    return this.options.raftAddressOf?.(peer) ?? peer.address;
  }

  private listed(id: string): Peer | undefined {
    return this.group.peers.find((peer) => peer.id === id);
  }

  /** The listed address, or else the stored one; with a separate Raft port, its host with this node's port. */
  private requestAddressOf(id: string, raftAddress: string): string {
    const isShared = this.options.raftAddressOf === undefined;
    const stored = isShared ? raftAddress : `${endpointOf(raftAddress).host}:${this.group.self.port}`;
    return this.listed(id)?.address ?? stored;
  }

  private storePath(): string {
    return controllerRaftPath(this.config, this.host.machine.homeDir, this.group.selfId);
  }
}

/** Without the hint, which is for a Raft node that cannot replace its store. */
function findingOf(damage: unknown): string {
  return (damage as RaftError).message.replace(/\b\W+this node must not.*/s, '');
}

function endpointOf(address: string): Omit<Peer, 'id'> {
  const { host, port } = parseAddress(address) ?? { host: '', port: 0 };
  return { address, host, port };
}
