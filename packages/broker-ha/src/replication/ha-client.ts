import { Scope, codeOf, errorFields, parseAddress, type Connection, type Host } from '@batonmq/host';
import { Backoff, isScopeEnded } from '@batonmq/host/internals';
import type { EpochFile } from '../epochs/epoch-file';
import { HaError } from '../errors';
import type { HaOptions } from '../options';
import type { ReplicaLog } from '../replica-log';
import type { PacketHeader } from '../wire/ha-codec';
import { AcceptedMaster } from './accepted-master';
import { connectToMaster } from './connect-to-master';
import { LogMatcher, type LogMatcherOptions, type LogMatcherPorts } from './log-matcher';
import { MasterLink } from './master-link';
import type { HaInfo } from './master-queries';
import { OncePerMinute } from './once-per-minute';
import type { LinkSecurity } from './plaintext-policy';
import { requireSameSettings } from './same-settings';

export type HaClientOptions = LogMatcherOptions &
  Pick<
    HaOptions,
    'sharedSettings' | 'asyncLearner' | 'syncFromLastFile' | 'haSendHeartbeatInterval' | 'haHousekeepingInterval'
  >;

/** The master assigned by the controller. */
export interface Master {
  readonly id: number;
  /** `ip:port` of the broker, not of its HA port. */
  readonly address: string;
  readonly epoch: number;
}

/** How a slave reaches its master's HA port. */
interface ConnectionPorts {
  /** Asks the broker at `address` about its HA port; undefined if it is not the master. */
  fetchHaInfo(address: string): Promise<HaInfo | undefined>;
  securityFor(haAddress: string, brokerAddress: string): Promise<LinkSecurity>;
  /** See `FitnessMonitor.isDiskHung`. */
  isDiskHung(): boolean;
  /** An established connection was lost. */
  onLost(): void;
}

/** What the rest of the broker decides or learns about the copying of the log. */
interface TransferPorts {
  /** See `RoleListener.beforeTransfer`. */
  beforeTransfer(masterAddress: string, epoch: number, accepted: Scope): Promise<void> | undefined;
  /** See `RoleListener.isComplete`. */
  isComplete(uncopiedBytes: number): boolean;
  /** See `RoleListener.startOver`. */
  startOver(): void;
  /** See `master-file-size.ts`. */
  mayTakeFileSize?(): boolean;
  takeFileSize?(master: HaInfo | undefined): boolean;
  /** The log now has all that the master had when this connection began. */
  onCaughtUp(): void;
}

export type HaClientPorts = ConnectionPorts & LogMatcherPorts & TransferPorts;

const FIRST_RETRY_MS = 50;
const MAX_RETRY_MS = 1000;
/** How often an incomplete replica checks whether it may reconnect as a full member. */
const COMPLETE_POLL_MS = 20;
/** Packets that are read closer together than this may all have waited in the network's buffers. */
const BACKLOG_GAP_MS = 1000;

/**
 * Replicates from the assigned master. Failures are retried indefinitely with backoff. For each connection, a
 * `LogMatcher` decides where the two logs diverge, and a `MasterLink` speaks the HA protocol.
 */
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
  /** When the present master was last known to run, if no packet has arrived since the connection to it ended. */
  private lostAtMs: number | undefined;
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

  /** @param address a broker's `brokerAddr` */
  follows(address: string): boolean {
    return this.master?.address === address;
  }

  /** For how long this slave has been without the master that it had reached; undefined while it hears from it. */
  get masterLostForMs(): number | undefined {
    const sinceMs = this.lostAtMs ?? (this.link?.transferring === true ? this.silentSinceMs(this.link) : undefined);
    return sinceMs === undefined ? undefined : Math.round(this.host.clock.monotonicMs() - sinceMs);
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
    this.lostAtMs = undefined;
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
        await this.replicate(attempt).catch((error: unknown) => {
          if (!isScopeEnded(error) && !scope.hasEnded) this.logFailure(error);
        });
        attempt.end();
      }
      await scope.sleep(this.backoff.next());
    }
  }

  /** Connects to the master, and copies its log until the connection or `scope` ends. */
  private async replicate(scope: Scope): Promise<void> {
    const master = this.master as Master;
    const mayTakeFileSize = this.ports.mayTakeFileSize?.() === true;
    const info = await this.ports.fetchHaInfo(master.address).catch((error: unknown): undefined => {
      // A guess could leave this replica with files of the wrong size.
      if (mayTakeFileSize) throw error;
    });
    scope.throwIfEnded();
    const target = this.chooseHaAddress(master, info);
    if (mayTakeFileSize && this.ports.takeFileSize?.(info) === true) return;
    requireSameSettings(info, this.log.fileSize, this.options.sharedSettings);

    const security = await this.ports.securityFor(this.haAddress, master.address);
    scope.throwIfEnded();
    await this.truncateTail();
    scope.throwIfEnded();
    const connection = await connectToMaster(this.host.network, target, security);
    if (scope.hasEnded) return connection.destroy();

    const link = this.createLink(connection, master, info, scope);
    this.link = link;
    link.open();
    await this.untilClosed(link, scope);
  }

  /** Prefers the address that the master has reported to the one from a name server. @throws HaError HA_NO_ADDRESS */
  private chooseHaAddress(master: Master, info: HaInfo | undefined): { host: string; port: number } {
    const address = info?.haAddress ?? this.givenHaAddress ?? '';
    const target = parseAddress(address);
    if (target === undefined) {
      throw new HaError('HA_NO_ADDRESS', `broker ${master.id} at ${master.address} did not report its HA address`, {
        hint: 'it may not be master yet',
      });
    }
    this.haAddress = address;
    return target;
  }

  /** The callbacks are in the order in which the link calls them. */
  private createLink(connection: Connection, master: Master, info: HaInfo | undefined, scope: Scope): MasterLink {
    const matcher = this.createMatcher(master, info);
    const accepted = new AcceptedMaster(scope);
    this.accepted = accepted;

    const link: MasterLink = new MasterLink(this.host, connection, this.log, this.epochs, {
      handshake: {
        brokerId: this.ownId(),
        syncFromLastFile: this.maySkipOldFiles(info),
        asyncLearner: this.isLearner(),
      },
      heartbeatMs: this.options.haSendHeartbeatInterval,
      silenceMs: this.options.haHousekeepingInterval,
      masterStart: info?.logStart,
      align: (response) => matcher.align(response),
      verify: (point, response) => matcher.verify(point, response),
      onTruncated: (point, before) => matcher.onTruncated(point, before),
      beforeTransfer: ({ lastEpoch }) => {
        if (matcher.hasExpired(this.log.maxOffset())) return this.startOver(link, matcher, info);
        return accepted.accept((period) => this.ports.beforeTransfer(master.address, lastEpoch, period));
      },
      onTransfer: () => this.onTransfer(master),
      onPacket: (header) => this.onPacket(header, link, accepted),
      onCaughtUp: () => this.ports.onCaughtUp(),
      isLearner: () => this.isLearner(),
    });
    return link;
  }

  private createMatcher({ address, epoch }: Master, info: HaInfo | undefined): LogMatcher {
    const master = {
      address,
      epoch,
      info,
      assignedEpoch: () => this.master?.epoch ?? -1,
      followedMs: () => this.host.clock.monotonicMs() - this.followedSinceMs,
    };
    return new LogMatcher(this.options, this.log, this.epochs, master, this.ports);
  }

  private onPacket(
    { confirmOffset, offset, bodyBytes }: PacketHeader,
    link: MasterLink,
    accepted: AcceptedMaster,
  ): void {
    accepted.heard()?.catch((error: Error) => {
      if (!isScopeEnded(error)) link.close(error);
    });

    this.masterConfirm = confirmOffset;
    this.lostAtMs = undefined;
    const end = bodyBytes > 0 ? offset + bodyBytes : this.log.maxOffset();
    if (bodyBytes > 0) this.bodyAtMs = link.lastReadMs;
    if (end >= confirmOffset) this.caughtUpAtMs = link.lastReadMs;
    this.backoff.reset();
  }

  /** Called after the truncation, which has backed up whatever was never part of the master's log. */
  private async startOver(link: MasterLink, matcher: LogMatcher, master: HaInfo | undefined): Promise<void> {
    const end = this.log.maxOffset();
    matcher.requireDiscardable(end);
    const fields = { from: this.log.minOffset(), to: end, masterStart: master?.logStart };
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
    if (!scope.hasEnded) this.lostAtMs ??= this.silentSinceMs(link) ?? this.host.clock.monotonicMs();
    await link.whenIdle();
    if (this.link === link) this.link = undefined;
    if (!scope.hasEnded) this.ports.onLost();
    if (reason !== undefined) throw reason;
  }

  /** The time of the last packet, if even an idle master would have sent another. */
  private silentSinceMs({ lastReadMs }: MasterLink): number | undefined {
    return this.host.clock.monotonicMs() - lastReadMs > this.options.haSendHeartbeatInterval ? lastReadMs : undefined;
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
