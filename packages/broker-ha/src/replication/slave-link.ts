import type { Connection, Host } from '@batonmq/host';
import { epochIndexAt, type EpochEntry } from '../epochs/epoch-entry';
import { advertisedEpochs } from '../epochs/advertised-epochs';
import { HaError, SET_STORE_ASIDE } from '../errors';
import type { ReplicaLog } from '../replica-log';
import {
  encodeHandshakeResponse,
  encodePacketHeader,
  MAX_BODY_BYTES,
  MAX_EPOCHS_SENT,
  type Handshake,
} from '../wire/ha-codec';
import { SlaveMessageReader } from '../wire/slave-message-reader';
import type { FlowControlOptions } from './catch-up-limit';
import { LogPump } from './log-pump';
import { Rate } from './rate';

/** What a link needs from the mastership it serves. */
export interface LinkContext {
  readonly host: Pick<Host, 'network' | 'clock' | 'timers'>;
  readonly log: ReplicaLog;
  readonly batchBytes: number;
  readonly flowControl: FlowControlOptions;
  /** Whether sends depend on this slave. */
  isNeeded(link: SlaveLink): boolean;
  epochs(): readonly EpochEntry[];
  /** End of the written log; nothing beyond it is sent. */
  written(): number;
  confirmOffset(): number;
  /** The log end to advertise in this slave's handshake. */
  advertisedMaxOffset(slaveId: number): number;
  /** Called before input of a link that is not admitted is decoded. @throws HaError if it has sent too much */
  unverifiedInput(link: SlaveLink, bytes: number): void;
  /** The slave has claimed an id. Its reports are deferred until it is admitted. */
  handshakeReceived(link: SlaveLink): void;
  proof(link: SlaveLink, proof: number): void;
  sent(link: SlaveLink, sent: number): void;
  /** @returns false if the offset is invalid */
  reported(link: SlaveLink, offset: number): boolean;
  closed(link: SlaveLink, reason: Error | undefined): void;
}

/** Master side of one slave connection. A packet never spans two epochs or two files. */
export class SlaveLink {
  slaveId = -1;
  learner = false;
  advertised = -1;
  /** Whether the claimed id has been verified. */
  admitted = false;
  /**
   * Whether the slave distinguishes epochs with the same start offset. A Java slave keeps the first, mislabels the next
   * epoch's data and discards it on reconnect, so it is sent an epoch only with that epoch's first byte.
   */
  keepsEmptyEpochs = true;
  /** Last report; -1: none yet, nothing is sent before. */
  ack = -1;
  /** Next offset to send; -1: not known yet (the log is empty and the slave too). */
  next = -1;
  lastReadMs: number;
  lastWriteMs: number;
  readonly rate: Rate;
  private readonly logPump: LogPump;
  private handshake: Handshake | undefined;
  /** Last report before it was admitted. */
  private early = -1;
  /** The log is loading what it needs to tell where an empty slave starts. */
  private isChoosingStart = false;
  private sentConfirm = -1;
  private sentEpoch = -1;
  private readonly reader = new SlaveMessageReader({
    handshake: (handshake) => this.onHandshake(handshake),
    report: (offset) => this.onReport(offset),
    proof: (proof) => this.context.proof(this, proof),
  });

  constructor(
    /** Unique within this process. */
    readonly id: number,
    private readonly connection: Connection,
    private readonly context: LinkContext,
  ) {
    this.rate = new Rate(context.host.clock);
    this.logPump = new LogPump(context, connection, {
      next: () => this.next,
      isNeeded: () => context.isNeeded(this),
      sendChunk: (end) => this.sendChunk(end),
    });
    this.lastWriteMs = context.host.clock.monotonicMs();
    this.lastReadMs = this.lastWriteMs;
  }

  open(): void {
    this.connection.receive({
      data: (bytes) => {
        this.lastReadMs = this.context.host.clock.monotonicMs();
        if (!this.admitted) this.context.unverifiedInput(this, bytes.length);
        this.reader.push(bytes);
      },
      drain: () => this.pump(),
      close: (reason) => {
        this.logPump.stop();
        this.context.closed(this, reason);
      },
    });
  }

  get remote(): string {
    return this.connection.remote;
  }
  get transferring(): boolean {
    return this.ack >= 0;
  }

  get closed(): boolean {
    return this.connection.closed;
  }

  close(reason?: Error): void {
    this.connection.destroy(reason);
  }

  /** Marks the id as verified and processes the deferred report. */
  admit(): void {
    this.admitted = true;
    if (this.early >= 0) this.onReport(this.early);
  }

  /** Sends pending log data, subject to backpressure and flow control. */
  pump(): void {
    if (!this.transferring || this.isChoosingStart || this.connection.closed) return;
    if (this.next < 0 && !this.chooseStart()) return;
    this.logPump.run();
  }

  /** Sends an empty packet with the epoch and confirm offset. */
  heartbeat(): void {
    if (!this.transferring || this.isChoosingStart || this.connection.closed) return;
    this.writeHeader(this.next, 0, this.epochOf(this.next));
  }

  /** Sends a heartbeat if the slave is caught up but has an outdated epoch or confirm offset. */
  heartbeatIfChanged(): void {
    if (!this.transferring || this.next < this.context.written()) return;
    const changed =
      this.sentConfirm !== this.context.confirmOffset() || this.sentEpoch !== this.epochOf(this.next).epoch;
    if (changed) this.heartbeat();
  }

  private onHandshake(handshake: Handshake): void {
    if (this.transferring) throw new HaError('HA_PROTOCOL', 'a slave sent a handshake during transfer');
    // A Java slave repeats its handshake after a timeout, but disconnects on a second response.
    if (this.handshake !== undefined) return;
    if (handshake.brokerId < 1) throw new HaError('HA_PROTOCOL', `a slave with broker id ${handshake.brokerId}`);
    this.handshake = handshake;
    this.slaveId = handshake.brokerId;
    this.learner = handshake.asyncLearner;
    this.advertised = this.context.advertisedMaxOffset(this.slaveId);
    const epochs = this.context.epochs();
    const lastEpoch = epochs.at(-1)?.epoch ?? -1;
    const advertised = advertisedEpochs(epochs, this.context.log.minOffset(), MAX_EPOCHS_SENT);
    this.write(encodeHandshakeResponse({ maxOffset: this.advertised, lastEpoch, epochs: advertised }));
    this.context.handshakeReceived(this);
  }

  private onReport(offset: number): void {
    if (this.handshake === undefined) throw new HaError('HA_PROTOCOL', 'a slave reported before its handshake');
    if (!this.admitted) {
      this.early = offset;
      return;
    }
    const first = !this.transferring;
    if (!this.context.reported(this, offset)) {
      throw new HaError('HA_PROTOCOL', `slave ${this.slaveId} reported ${offset}, above what it was sent`, {
        hint: 'its epoch file may reach beyond its log',
      });
    }
    this.ack = offset;
    if (!first) return;
    if (offset > 0) this.startAt(offset);
    this.pump();
    this.heartbeatIfChanged();
    if (this.sentEpoch < 0) this.heartbeat();
  }

  /** A slave without a log gets ours from the first byte, or from the last file if it asked for that. */
  private chooseStart(): boolean {
    const { log } = this.context;
    const min = log.minOffset();
    if (min < 0 || this.context.written() === 0) return false;
    if (!this.handshake?.syncFromLastFile) {
      this.next = min;
      return true;
    }
    const loading = log.loadHeldOffset?.();
    if (loading !== undefined) {
      this.isChoosingStart = true;
      void loading.then(() => {
        this.isChoosingStart = false;
        this.pump();
      });
      return false;
    }
    // Even with syncFromLastFile the slave needs the records that it would have to deliver as master.
    const needed = Math.min(this.context.written() - 1, log.heldOffset?.() ?? Infinity);
    this.next = Math.max(min, needed - (needed % log.fileSize));
    return true;
  }

  private startAt(offset: number): void {
    const min = this.context.log.minOffset();
    if (offset < min) {
      const text = `slave ${this.slaveId} needs the log from ${offset}, it begins at ${min}`;
      throw new HaError('HA_LOG_EXPIRED', text, { hint: SET_STORE_ASIDE });
    }
    this.next = offset;
  }

  private sendChunk(end: number): number {
    const { log, batchBytes } = this.context;
    const epochs = this.context.epochs();
    const index = epochIndexAt(epochs, this.next);
    const epochEnd = epochs[index + 1]?.startOffset ?? end;
    const limit = Math.min(end, epochEnd) - this.next;
    const { bytes: body, release } = log.borrow(this.next, Math.min(limit, batchBytes, MAX_BODY_BYTES)) ?? {};
    if (body === undefined || body.length === 0) {
      this.close(new HaError('HA_PROTOCOL', `slave ${this.slaveId}: the log cannot be read at ${this.next}`));
      return 0;
    }
    this.writeHeader(this.next, body.length, epochs[Math.max(index, 0)] ?? NO_EPOCH);
    this.connection.write(body, release);
    this.next += body.length;
    this.rate.add(body.length);
    this.context.sent(this, this.next);
    return body.length;
  }

  /** The epoch to send in a heartbeat at `offset`. */
  private epochOf(offset: number): EpochEntry {
    const epochs = this.context.epochs();
    const at = Math.max(offset, 0);
    const index = Math.max(epochIndexAt(epochs, at), 0);
    const isEmpty = epochs[index]?.startOffset === at && at >= this.context.written();
    return epochs[isEmpty && !this.keepsEmptyEpochs ? index - 1 : index] ?? NO_EPOCH;
  }

  private writeHeader(offset: number, bodyBytes: number, entry: EpochEntry): void {
    const confirmOffset = this.context.confirmOffset();
    this.sentConfirm = confirmOffset;
    this.sentEpoch = entry.epoch;
    const { epoch, startOffset: epochStart } = entry;
    this.write(encodePacketHeader({ bodyBytes, offset, epoch, epochStart, confirmOffset }));
  }

  private write(bytes: Buffer): void {
    this.connection.write(bytes);
    this.lastWriteMs = this.context.host.clock.monotonicMs();
  }
}

const NO_EPOCH: EpochEntry = { epoch: -1, startOffset: 0 };
