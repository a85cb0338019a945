import type { PollExtensions } from '../controller/controller-session';
import type { Truncation } from '../controller/truncation-report';
import type { EpochFile } from '../epochs/epoch-file';
import { HaError } from '../errors';
import type { HaOptions } from '../options';
import type { ReplicaLog } from '../replica-log';
import type { HandshakeResponse } from '../wire/ha-codec';
import { alignWith } from './alignment';
import { requireDiscardable } from './expired-log';
import type { HaInfo } from './master-queries';

/** What a slave must know to decide how much of its log it may give up. */
export interface LogMatcherPorts {
  /** The end of the confirmed log, which every later master has if the ack rule guarantees that. */
  guaranteedEnd(): number;
  /** What the controller has said about the group's elections. */
  extensions(): PollExtensions;
  /** Asks the controller again. @throws HaError HA_CONTROLLER */
  refreshExtensions(): Promise<void>;
  /** Asks the master for `ReplicaLog.checksumBefore`. */
  fetchChecksum(address: string, offset: number): Promise<number | undefined>;
  /** See `RoleListener.historyId`. */
  historyId(): string | undefined;
  /** False only if a controller has said that this replica is outside the SyncStateSet. */
  mayBeMember(): boolean;
  /** The log has been aligned with a master of a later epoch. */
  recordTruncation(truncation: Truncation): void;
}

export type LogMatcherOptions = Pick<HaOptions, 'allAckInSyncStateSet' | 'inSyncReplicas' | 'haTruncateBelowConfirm'>;

/** The master at the other end of one connection. */
export interface MatchedMaster {
  /** `ip:port` of the broker, not of its HA port. */
  readonly address: string;
  /** Its epoch when the connection was opened. */
  readonly epoch: number;
  /** Undefined if the master has not responded to the query. */
  readonly info: HaInfo | undefined;
  /** The epoch of the latest assignment, which can grow while the connection stays. */
  assignedEpoch(): number;
  /** How long this replica has followed that master. */
  followedMs(): number;
}

/** After this long, a master that lacks the assigned epoch is assumed not to record empty epochs. */
const UNRECORDED_EPOCH_MS = 1000;

/**
 * Finds the offset up to which a slave's log equals its master's, during the handshake of one HA connection.
 * `MasterLink` calls `align` and `verify`, truncates the log at that offset, and then calls `onTruncated`.
 */
export class LogMatcher {
  /** Up to this offset, a truncation would remove messages that were promised to survive. */
  private readonly promisedEnd: number;

  constructor(
    private readonly options: LogMatcherOptions,
    private readonly log: ReplicaLog,
    private readonly epochs: EpochFile,
    private readonly master: MatchedMaster,
    private readonly ports: LogMatcherPorts,
  ) {
    this.promisedEnd = this.isConfirmGuaranteed() ? ports.guaranteedEnd() : 0;
  }

  /**
   * Returns the end of the common log, according to the epochs of both replicas.
   * @throws HaError if this replica must not follow the master
   */
  align(response: HandshakeResponse): { point: number; epoch: number } {
    const common = this.alignEpochs(response);
    // Rejects a store that must be kept before anything is truncated.
    if (this.hasExpired(common.point)) this.requireDiscardable(common.point);
    return common;
  }

  /**
   * Checks the result of `align` with the controller and with the master's records.
   * @returns the truncation point, which is at most `point`
   * @throws HaError if this replica must not follow the master
   */
  async verify(point: number, response: HandshakeResponse): Promise<number> {
    if (point < this.ports.guaranteedEnd() && this.options.haTruncateBelowConfirm !== true) {
      // The last poll may be older than the election that decides whether confirmed records may be given up.
      await this.ports.refreshExtensions();
      this.alignEpochs(response);
    }

    const hasChecksums = this.master.info?.commitLogFileSize !== undefined;
    const own = hasChecksums ? this.log.checksumBefore(point) : undefined;
    return own === undefined ? point : this.compareRecords(point, own);
  }

  /** @param before the last epoch and the end of the log before it was truncated at `point` */
  onTruncated(point: number, before: { epoch: number; end: number }): void {
    const { epoch, end } = before;
    if (epoch <= 0 || epoch >= this.master.epoch) return;
    const bytes = Math.max(0, end - point);
    const confirmedBytes = Math.max(0, Math.min(end, this.promisedEnd) - point);
    this.ports.recordTruncation({ epoch, bytes, confirmedBytes });
  }

  /** Whether the master has deleted what follows `end` in this log. An empty log can begin anywhere. */
  hasExpired(end: number): boolean {
    return this.log.minOffset() >= 0 && end < (this.master.info?.logStart ?? 0);
  }

  /** @throws HaError unless this replica may discard its whole log and copy the master's */
  requireDiscardable(commonEnd: number): void {
    const { logStart: masterStart = 0, historyId: masterHistory } = this.master.info ?? {};
    const ownHistory = this.ports.historyId();
    const mayBeMember = this.ports.mayBeMember();
    requireDiscardable({ commonEnd, masterStart, ownHistory, masterHistory, mayBeMember });
  }

  /**
   * An election by heartbeats, as with a Java broker or controller, keeps what all members have, but not what only k
   * have.
   */
  private isConfirmGuaranteed(): boolean {
    const { allAckInSyncStateSet, inSyncReplicas } = this.options;
    return allAckInSyncStateSet || (inSyncReplicas > 1 && this.ports.extensions().comparesLogs === true);
  }

  private alignEpochs(response: HandshakeResponse): { point: number; epoch: number } {
    const { log, master, ports } = this;
    const ownHistory = ports.historyId();
    const masterHistory = master.info?.historyId;
    const hasWaitedForEpoch = master.followedMs() > UNRECORDED_EPOCH_MS;

    return alignWith(response, {
      epochs: this.epochs.entries,
      minOffset: log.minOffset(),
      maxOffset: log.maxOffset(),
      confirmOffset: ports.guaranteedEnd(),
      assignedEpoch: master.assignedEpoch(),
      acceptUnrecorded: master.info !== undefined && hasWaitedForEpoch,
      confirmIsGuaranteed: this.isConfirmGuaranteed(),
      lossyEpoch: ports.extensions().lossyEpoch,
      unprovenEpoch: ports.extensions().unprovenEpoch,
      hasOtherHistory: ownHistory !== undefined && masterHistory !== undefined && ownHistory !== masterHistory,
      mayTruncateConfirmed: this.options.haTruncateBelowConfirm === true,
    });
  }

  /**
   * Equal epochs prove nothing between installations: every log begins with epoch 1 at offset 0. A difference above the
   * confirmed end is only a tail that this replica once truncated, and that a disk has brought back.
   * @param own the checksum of this log before `point`
   */
  private async compareRecords(point: number, own: number): Promise<number> {
    const { address } = this.master;
    const confirmed = this.log.confirmedEnd();
    const ownConfirmed = confirmed < point ? this.log.checksumBefore(confirmed) : undefined;

    const theirs = await this.ports.fetchChecksum(address, point);
    if (theirs === undefined || theirs === own) return point;

    if (ownConfirmed !== undefined) {
      const theirsConfirmed = await this.ports.fetchChecksum(address, confirmed);
      if (theirsConfirmed === ownConfirmed) return confirmed;
    }
    throw new HaError('HA_FOREIGN_HISTORY', `the epochs are equal up to ${point}, but the records there differ`, {
      hint: 'one of the two stores is damaged or from another installation; if the master is right, move this one away',
    });
  }
}
