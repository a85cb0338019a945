import { Scope, codeOf, errorFields, parseAddress, type Host } from '@batonmq/host';
import { Backoff, isScopeEnded } from '@batonmq/host/internals';
import type { PollExtensions } from '../controller/controller-session';
import type { Truncation } from '../controller/truncation-report';
import type { EpochFile } from '../epochs/epoch-file';
import { HaError } from '../errors';
import type { HaOptions } from '../options';
import type { ReplicaLog } from '../replica-log';
import type { HandshakeResponse } from '../wire/ha-codec';
import { AcceptedMaster } from './accepted-master';
import { alignWith } from './alignment';
import { connectToMaster } from './connect-to-master';
import { requireDiscardable } from './expired-log';
import { MasterLink } from './master-link';
import { OncePerMinute } from './once-per-minute';
import type { LinkSecurity } from './plaintext-policy';

export type HaClientOptions = Pick<
  HaOptions,
  | 'allAckInSyncStateSet'
  | 'inSyncReplicas'
  | 'haTruncateBelowConfirm'
  | 'sharedSettings'
  | 'asyncLearner'
  | 'syncFromLastFile'
  | 'haSendHeartbeatInterval'
  | 'haHousekeepingInterval'
>;

/** The master assigned by the controller. */
export interface Master {
  readonly id: number;
  /** `ip:port` of the broker, not of its HA port. */
  readonly address: string;
  readonly epoch: number;
}

export interface HaInfo {
  readonly haAddress: string;
  /** It sends a `syncFromLastFile` slave the older files with pending messages too. */
  readonly sendsHeldLog: boolean;
  /** Undefined for a Java master, which cannot be asked for checksums either. */
  readonly commitLogFileSize: number | undefined;
  readonly sharedSettings?: string | undefined;
  /** Start of its log; undefined for a Java master. */
  readonly logStart?: number | undefined;
  readonly historyId?: string | undefined;
}

export interface HaClientPorts {
  /** Asks the broker at `address` about its HA port; undefined if it is not the master. */
  fetchHaInfo(address: string): Promise<HaInfo | undefined>;
  /** Asks the master for `ReplicaLog.checksumBefore`. */
  fetchChecksum(address: string, offset: number): Promise<number | undefined>;
  securityFor(haAddress: string, brokerAddress: string): Promise<LinkSecurity>;
  /** An established connection was lost. */
  onLost(): void;
  /** The log has been aligned with a master of a later epoch. */
  onTruncated(truncation: Truncation): void;
  /** The end of the confirmed log, which every later master has if the ack rule guarantees that. */
  guaranteedEnd(): number;
  /** What the controller has said about the group's elections. */
  elections(): PollExtensions;
  /** Asks the controller again. @throws HaError HA_CONTROLLER */
  refreshElections(): Promise<void>;
  /** See `FitnessMonitor.isHung`. */
  isDiskHung(): boolean;
  /** The log now has all that the master had when this connection began. */
  onCaughtUp(): void;
  /** See `RoleListener.beforeTransfer`. */
  beforeTransfer(masterAddress: string, epoch: number, accepted: Scope): Promise<void> | undefined;
  /** See `RoleListener.isComplete`. */
  isComplete(uncopiedBytes: number): boolean;
  /** See `RoleListener.historyId`. */
  historyId(): string | undefined;
  /** False only if a controller has said that this replica is outside the SyncStateSet. */
  mayBeMember(): boolean;
  /** See `RoleListener.startOver`. */
  startOver(): void;
}

const FIRST_RETRY_MS = 50;
const MAX_RETRY_MS = 1000;
/** How often an incomplete replica checks whether it may reconnect as a full member. */
const COMPLETE_POLL_MS = 20;
/** After this long, a master that lacks the assigned epoch is assumed not to record empty epochs. */
const UNRECORDED_EPOCH_MS = 1000;
/** Packets that are read closer together than this may all have waited in the network's buffers. */
const BACKLOG_GAP_MS = 1000;

/** Replicates from the assigned master. Failures are retried indefinitely with backoff. */
export class HaClient {
  private master: Master | undefined;
  /** Lasts while this replica follows one master. */
  private scope: Scope | undefined;
  /** Settles when all started truncations have finished. */
  private pendingTruncation: Promise<void> = Promise.resolve();
  private link: MasterLink | undefined;
  private accepted: AcceptedMaster | undefined;
  private haAddress = '';
  private givenHaAddress: string | undefined;
  private followedSinceMs = 0;
  /** The master's confirm offset in its last packet, on any connection. */
  private masterConfirm = 0;
  private caughtUpAtMs: number | undefined;
  private bodyAtMs = -Infinity;
  private readonly backoff: Backoff;
  private readonly logLimiter: OncePerMinute;

  constructor(
    private readonly host: Pick<Host, 'network' | 'clock' | 'timers' | 'random' | 'log'>,
    private readonly options: HaClientOptions,
    private readonly log: ReplicaLog,
    private readonly epochs: EpochFile,
    private readonly ownId: () => number,
    private readonly ports: HaClientPorts,
  ) {
    this.backoff = new Backoff({ min: FIRST_RETRY_MS, max: MAX_RETRY_MS }, host.random);
    this.logLimiter = new OncePerMinute(host.clock);
  }

  /** When this process last received the end of its master's confirmed log; undefined if it never has. Monotonic. */
  get caughtUpMs(): number | undefined {
    return this.caughtUpAtMs;
  }

  /** Whether the master has reported, well after the last message arrived, that it has no further ones. */
  get isMasterIdle(): boolean {
    return this.caughtUpAtMs !== undefined && this.caughtUpAtMs - this.bodyAtMs > BACKLOG_GAP_MS;
  }

  /** Whether it has caught up once, and is replicating as a full member. */
  get isCurrent(): boolean {
    return this.caughtUpAtMs !== undefined && this.transferring && !this.isLearner();
  }

  /** Follows `master` from now on. For the same broker in a new epoch a running connection stays. */
  follow(master: Master): void {
    const same = this.master?.id === master.id && this.master.address === master.address;
    if (same && this.master !== undefined) {
      this.master = master;
      return;
    }
    this.detach();
    this.master = master;
    this.givenHaAddress = undefined;
    this.masterConfirm = 0;
    this.followedSinceMs = this.host.clock.monotonicMs();
    this.backoff.reset();
    const scope = new Scope(this.host, `a slave of ${master.address}`);
    this.scope = scope;
    scope.spawn('replicate', () => this.run(scope));
  }

  /** Stops following at once: nothing more is appended or reported. */
  detach(): void {
    this.scope?.end();
    this.master = undefined;
    const { link } = this;
    if (link !== undefined) {
      link.close();
      this.trackTruncation(link.whenIdle());
    }
  }

  /** Call when a connection for requests has been opened. See `AcceptedMaster`. */
  connectedTo(address: string): void {
    if (address !== this.master?.address) return;
    this.accepted?.suspend();
    // The master sends no packets until the slave has its tables, so only a new handshake can end the suspension.
    if (!this.transferring) this.link?.close();
  }

  /** Resolves when no truncation is in progress. */
  async whenIdle(): Promise<void> {
    await this.pendingTruncation;
  }

  /**
   * Sets the fallback HA address, from a name server, for masters that do not report theirs (906). Ignored if it
   * belongs to another broker: the name server may be stale and the former master unreachable.
   */
  setHaAddress(address: string, masterAddress = this.master?.address): void {
    if (masterAddress === this.master?.address) this.givenHaAddress = address;
  }

  /**
   * Sends `proof` on the connection to that master.
   * @returns false if there is no such connection
   */
  prove(masterId: number, proof: number): boolean {
    return this.master?.id === masterId && this.link?.prove(proof) === true;
  }

  get transferring(): boolean {
    return this.link?.transferring === true;
  }
  get masterHaAddress(): string {
    return this.haAddress;
  }
  get currentLink(): MasterLink | undefined {
    return this.link;
  }

  private async run(scope: Scope): Promise<void> {
    await this.whenIdle();
    while (!scope.hasEnded) {
      // Following a new master syncs the epoch file on the event loop. With a hung disk, that would also stop this
      // broker from forwarding its clients' requests.
      if (!this.ports.isDiskHung()) {
        const attempt = scope.child('one HA connection');
        await this.session(attempt).catch(
          (error: unknown) => isScopeEnded(error) || scope.hasEnded || this.logFailure(error),
        );
        attempt.end();
      }
      await scope.sleep(this.backoff.next());
    }
  }

  private async session(scope: Scope): Promise<void> {
    const master = this.master as Master;
    const haInfo = await this.ports.fetchHaInfo(master.address).catch(() => undefined);
    const address = haInfo?.haAddress ?? this.givenHaAddress;
    scope.throwIfEnded();
    const target = address === undefined ? undefined : parseAddress(address);
    if (target === undefined) {
      throw new HaError('HA_NO_ADDRESS', `broker ${master.id} at ${master.address} did not report its HA address`, {
        hint: 'it may not be master yet',
      });
    }

    this.haAddress = address as string;
    requireSameFileSize(haInfo?.commitLogFileSize, this.log.fileSize);
    requireSameSettings(haInfo?.sharedSettings, this.options.sharedSettings);

    const security = await this.ports.securityFor(this.haAddress, master.address);
    scope.throwIfEnded();
    await this.truncateTail();
    scope.throwIfEnded();
    const connection = await connectToMaster(this.host.network, target, security);
    if (scope.hasEnded) return connection.destroy();

    const promisedEnd = this.isConfirmGuaranteed() ? this.ports.guaranteedEnd() : 0;
    const accepted = new AcceptedMaster(scope);
    this.accepted = accepted;
    const link: MasterLink = new MasterLink(this.host, connection, this.log, this.epochs, {
      handshake: {
        brokerId: this.ownId(),
        syncFromLastFile: this.maySkipOldFiles(haInfo),
        asyncLearner: this.isLearner(),
      },
      heartbeatMs: this.options.haSendHeartbeatInterval,
      silenceMs: this.options.haHousekeepingInterval,
      masterStart: haInfo?.logStart,
      align: (response) => {
        const common = this.align(response, haInfo);
        // Rejects a store that must be kept before anything is truncated.
        if (this.hasExpired(haInfo, common.point)) this.requireDiscardable(haInfo, common.point);
        return common;
      },
      verify: async (point, response) => {
        if (point < this.ports.guaranteedEnd() && this.options.haTruncateBelowConfirm !== true) {
          // The last poll may be older than the election that decides whether confirmed records may be given up.
          await this.ports.refreshElections();
          this.align(response, haInfo);
        }
        return haInfo?.commitLogFileSize === undefined ? point : (this.compare(master, point) ?? point);
      },
      isLearner: () => this.isLearner(),
      beforeTransfer: ({ lastEpoch }) =>
        this.hasExpired(haInfo, this.log.maxOffset())
          ? this.startOver(link, haInfo)
          : accepted.accept((period) => this.ports.beforeTransfer(master.address, lastEpoch, period)),
      onTransfer: () => this.onTransfer(master),
      onCaughtUp: () => this.ports.onCaughtUp(),
      onTruncated: (point, { epoch, end }) => {
        const bytes = Math.max(0, end - point);
        const confirmedBytes = Math.max(0, Math.min(end, promisedEnd) - point);
        if (epoch > 0 && epoch < master.epoch) this.ports.onTruncated({ epoch, bytes, confirmedBytes });
      },
      onPacket: ({ confirmOffset, offset, bodyBytes }) => {
        accepted.heard()?.catch((error: Error) => isScopeEnded(error) || link.close(error));
        this.masterConfirm = confirmOffset;
        const end = bodyBytes > 0 ? offset + bodyBytes : this.log.maxOffset();
        if (bodyBytes > 0) this.bodyAtMs = link.lastReadMs;
        if (end >= confirmOffset) this.caughtUpAtMs = link.lastReadMs;
        this.backoff.reset();
      },
    });

    this.link = link;
    link.open();
    await this.untilClosed(link, scope);
  }

  /** Whether the master has deleted what follows `end` in this log. An empty log can begin anywhere. */
  private hasExpired(master: HaInfo | undefined, end: number): master is HaInfo {
    return this.log.minOffset() >= 0 && end < (master?.logStart ?? 0);
  }

  private requireDiscardable({ logStart: masterStart = 0, historyId: masterHistory }: HaInfo, commonEnd: number): void {
    const ownHistory = this.ports.historyId();
    const mayBeMember = this.ports.mayBeMember();
    requireDiscardable({ commonEnd, masterStart, ownHistory, masterHistory, mayBeMember });
  }

  /** Called after the truncation, which has backed up whatever was never part of the master's log. */
  private async startOver(link: MasterLink, master: HaInfo): Promise<void> {
    const end = this.log.maxOffset();
    this.requireDiscardable(master, end);
    const fields = { from: this.log.minOffset(), to: end, masterStart: master.logStart };
    this.host.log.warn(fields, 'the master no longer has any of this log; discarding it and copying again');
    link.close();
    this.ports.startOver();
  }

  private maySkipOldFiles(master: HaInfo | undefined): boolean {
    const { syncFromLastFile, asyncLearner } = this.options;
    if (!syncFromLastFile || asyncLearner || master?.sendsHeldLog === true) return syncFromLastFile;
    if (this.log.minOffset() < 0 && this.logLimiter.due('syncFromLastFile')) {
      this.host.log.warn(
        { master: this.master?.address },
        'copying the whole log despite syncFromLastFile: this master would omit pending messages',
      );
    }
    return false;
  }

  /**
   * An election by heartbeats, as with a Java broker or controller, keeps what all members have, but not what only k
   * have.
   */
  private isConfirmGuaranteed(): boolean {
    const { allAckInSyncStateSet, inSyncReplicas } = this.options;
    return allAckInSyncStateSet || (inSyncReplicas > 1 && this.ports.elections().comparesLogs === true);
  }

  private isLearner(): boolean {
    return this.options.asyncLearner || !this.isComplete();
  }

  private isComplete(): boolean {
    return this.ports.isComplete(Math.max(0, this.masterConfirm - this.log.maxOffset()));
  }

  private truncateTail(): Promise<void> {
    const truncation = this.log.truncateIncompleteTail().then((end) => this.epochs.truncateSuffix(end));
    this.trackTruncation(truncation);
    return truncation;
  }

  private trackTruncation(work: Promise<void>): void {
    const settled = work.catch(() => {});
    this.pendingTruncation = this.pendingTruncation.then(() => settled);
  }

  private async untilClosed(link: MasterLink, scope: Scope): Promise<void> {
    const cancelPoll = this.isComplete()
      ? undefined
      : scope.timers.every(COMPLETE_POLL_MS, () => link.closeIfLearnerChanged());
    const reason = await link.done;
    cancelPoll?.();
    await link.whenIdle();
    if (this.link === link) this.link = undefined;
    if (!scope.hasEnded) this.ports.onLost();
    if (reason !== undefined) throw reason;
  }

  private align(response: HandshakeResponse, haInfo: HaInfo | undefined): { point: number; epoch: number } {
    const histories = [this.ports.historyId(), haInfo?.historyId];
    const { log, options } = this;
    const graceElapsed = this.host.clock.monotonicMs() - this.followedSinceMs > UNRECORDED_EPOCH_MS;
    return alignWith(response, {
      epochs: this.epochs.entries,
      minOffset: log.minOffset(),
      maxOffset: log.maxOffset(),
      confirmOffset: this.ports.guaranteedEnd(),
      assignedEpoch: this.master?.epoch ?? -1,
      acceptUnrecorded: haInfo !== undefined && graceElapsed,
      confirmIsGuaranteed: this.isConfirmGuaranteed(),
      lossyEpoch: this.ports.elections().lossyEpoch,
      unprovenEpoch: this.ports.elections().unprovenEpoch,
      hasOtherHistory: !histories.includes(undefined) && histories[0] !== histories[1],
      mayTruncateConfirmed: options.haTruncateBelowConfirm === true,
    });
  }

  /**
   * Equal epochs prove nothing between installations: every log begins with epoch 1 at offset 0. A difference above the
   * confirmed end is only a tail that this replica once truncated, and that a disk has brought back.
   */
  private compare({ address }: Master, point: number): Promise<number> | undefined {
    const own = this.log.checksumBefore(point);
    if (own === undefined) return undefined;
    const confirmed = this.log.confirmedEnd();
    const ownConfirmed = confirmed < point ? this.log.checksumBefore(confirmed) : undefined;
    return this.ports.fetchChecksum(address, point).then(async (theirs) => {
      if (theirs === undefined || theirs === own) return point;
      if (ownConfirmed !== undefined && ownConfirmed === (await this.ports.fetchChecksum(address, confirmed))) {
        return confirmed;
      }
      throw new HaError('HA_FOREIGN_HISTORY', `the epochs are equal up to ${point}, but the records there differ`, {
        hint: 'one of the two stores is damaged or from another installation; if the master is right, move this one away',
      });
    });
  }

  private onTransfer(master: Master): void {
    this.host.log.info({ master: master.id, ha: this.haAddress, from: this.log.maxOffset() }, 'following the master');
  }

  private logFailure(error: unknown): void {
    const key = codeOf(error) ?? 'other';
    if (!this.logLimiter.due(key)) return;
    const fields = {
      master: this.master?.id,
      address: this.master?.address,
      ha: this.haAddress,
      ...errorFields(error),
    };
    this.host.log.warn(fields, 'failed to replicate from the master; retrying');
  }
}

function requireSameSettings(masters: string | undefined, own: string | undefined): void {
  if (masters === undefined || masters === own) return;
  throw new HaError('HA_SETTINGS_DIFFER', `the settings are ${own}, but ${masters} on the master`, {
    hint: "use the master's values; to change them, stop all replicas of the group",
  });
}

function requireSameFileSize(masters: number | undefined, own: number): void {
  if (masters === undefined || masters === own) return;
  throw new HaError('HA_SETTINGS_DIFFER', `mappedFileSizeCommitLog is ${own}, but ${masters} on the master`, {
    hint: "use the master's value; if this store has log files of the other size, move its directory aside",
  });
}
