import type { Cancel, Connection, Host } from '@batonmq/host';
import type { EpochFile } from '../epochs/epoch-file';
import { HaError } from '../errors';
import type { ReplicaLog } from '../replica-log';
import {
  encodeHandshake,
  encodeLinkProof,
  encodeReport,
  type Handshake,
  type HandshakeResponse,
  type PacketHeader,
} from '../wire/ha-codec';
import { MasterMessageReader } from '../wire/master-message-reader';
import { appendBacklog } from './append-backlog';
import { Rate } from './rate';

export interface MasterLinkOptions {
  readonly handshake: Handshake;
  readonly heartbeatMs: number;
  readonly silenceMs: number;
  /** Where the master's log begins. A Java master does not tell. */
  readonly masterStart?: number | undefined;
  /**
   * Returns the truncation point.
   * @throws HaError to reject this master
   */
  align(response: HandshakeResponse): { point: number; epoch: number };
  /**
   * Resolves to the truncation point that the controller and the records allow, at most `point`. Rejects with HaError
   * if there is none.
   */
  verify(point: number, response: HandshakeResponse): Promise<number>;
  /** Called when the transfer starts. */
  onTransfer(): void;
  /** Called once the log has reached the end that the master had at the handshake. */
  onCaughtUp(): void;
  /** Called once the log ends at the truncation point, which may have been its end already. */
  onTruncated(point: number, before: { epoch: number; end: number }): void;
  /** Called for each valid packet. A master that rejects the slave's offset sends none. */
  onPacket(header: PacketHeader): void;
  /** Called after truncation. The first report waits for the result. */
  beforeTransfer(response: HandshakeResponse): Promise<void> | undefined;
  /** Whether the slave must stay out of the SyncStateSet now. The link closes when this differs from its handshake. */
  isLearner(): boolean;
}

/**
 * Slave side of one HA connection: handshake, truncate, report, then append incoming data and report the written offset
 * once per tick, or with SYNC_FLUSH the synced one. Never reports beyond the log end.
 */
export class MasterLink {
  readonly done: Promise<Error | undefined>;
  lastReadMs: number;
  lastWriteMs: number;
  readonly rate: Rate;
  private state: 'handshake' | 'truncating' | 'transfer' | 'closed' = 'handshake';
  private truncation: Promise<void> = Promise.resolve();
  private written: number;
  private reported = -1;
  /** The master's log end at the handshake; Infinity once it has been reached. */
  private catchUpEnd = Infinity;
  private receivedEnd = -Infinity;
  private masterConfirm = -1;
  /**
   * Below this offset, the slave is catching up: the master had confirmed those bytes when the transfer began, or is
   * now a whole file further. Neither can happen to a member of the SyncStateSet, which every confirmation waits for.
   */
  private backlogEnd: number | undefined;
  private learnedEpoch = -1;
  private readonly reader: MasterMessageReader;
  private settle: (reason: Error | undefined) => void = () => {};
  private readonly cancels: Cancel[] = [];

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'network'>,
    private readonly connection: Connection,
    private readonly log: ReplicaLog,
    private readonly epochs: EpochFile,
    private readonly options: MasterLinkOptions,
  ) {
    this.rate = new Rate(host.clock);
    this.lastWriteMs = host.clock.monotonicMs();
    this.lastReadMs = this.lastWriteMs;
    this.written = log.maxOffset();
    this.done = new Promise((resolve) => {
      this.settle = resolve;
    });
    this.reader = new MasterMessageReader({
      response: (response) => this.onResponse(response),
      packet: (header) => this.onPacket(header),
      body: (offset, bytes, header) => this.onBody(offset, bytes, header),
    });
  }

  get transferring(): boolean {
    return this.state === 'transfer';
  }

  open(): void {
    this.connection.receive({
      data: (bytes) => {
        this.lastReadMs = this.host.clock.monotonicMs();
        // Node.js reads a limited amount per tick, so long ticks would slow down replication.
        this.host.network.timeShares?.requestTick();
        this.reader.push(bytes);
      },
      close: (reason) => this.close(reason),
    });
    this.cancels.push(
      this.log.onAppended((written) => this.onWritten(written)),
      this.log.onDurable?.(() => this.onWritten(this.written)) ?? (() => {}),
      this.host.timers.every(Math.max(10, Math.min(this.options.heartbeatMs, this.options.silenceMs) / 4), () =>
        this.tick(),
      ),
    );
    this.write(encodeHandshake(this.options.handshake));
  }

  /** Echoes the master's nonce to prove ownership of this connection. */
  prove(proof: number): boolean {
    if (this.state === 'closed') return false;
    this.write(encodeLinkProof(proof));
    return true;
  }

  /** From here on nothing is appended and nothing reported. */
  close(reason?: Error): void {
    if (this.state === 'closed') return;
    this.state = 'closed';
    this.reader.stop();
    for (const cancel of this.cancels) cancel();
    this.connection.destroy(reason);
    this.settle(reason);
  }

  /** Resolves when no truncation is in progress. */
  async whenIdle(): Promise<void> {
    await this.truncation;
  }

  private onResponse(response: HandshakeResponse): void {
    if (this.state !== 'handshake') throw new HaError('HA_PROTOCOL', 'a second handshake response');
    this.state = 'truncating';
    this.connection.pause();
    this.catchUpEnd = response.maxOffset;
    const { point, epoch } = this.options.align(response);
    const truncate = (commonEnd: number): void => {
      if (this.state !== 'truncating') return;
      this.truncation = this.truncateTo(commonEnd, epoch).then(
        () => this.prepareTransfer(response),
        (error: Error) => this.close(error),
      );
    };
    this.options.verify(point, response).then(truncate, (error: Error) => this.close(error));
  }

  /** The log must be durably truncated before its epochs are dropped and before any report. */
  private async truncateTo(point: number, epoch: number): Promise<void> {
    const before = { epoch: this.epochs.lastEpoch(), end: this.log.maxOffset() };
    if (point < before.end) {
      this.host.log.info({ from: before.end, to: point, confirm: this.log.confirmOffset() }, 'truncating the log');
      await this.log.truncate(point);
    }
    // The master sends from the first reported offset, so all of the log must be fit to be reported.
    if ((this.log.durableOffset?.() ?? Infinity) < this.log.maxOffset()) await this.log.sync();
    this.epochs.dropAbove(epoch);
    this.epochs.truncateSuffix(point);
    this.options.onTruncated(point, before);
  }

  private prepareTransfer(response: HandshakeResponse): void {
    if (this.state !== 'truncating') return;
    const prepared = this.options.beforeTransfer(response);
    if (prepared === undefined) return this.beginTransfer();
    prepared.then(() => this.beginTransfer()).catch((error: Error) => this.close(error));
  }

  private beginTransfer(): void {
    if (this.state !== 'truncating') return;
    this.state = 'transfer';
    this.written = this.log.maxOffset();
    this.options.onTransfer();
    this.report();
    this.connection.resume();
  }

  private onPacket(header: PacketHeader): void {
    if (this.state !== 'transfer') throw new HaError('HA_PROTOCOL', 'data received before the handshake completed');
    const empty = this.log.minOffset() < 0;
    const end = this.log.maxOffset();
    if (header.bodyBytes > 0 && !empty && header.offset !== end) {
      throw new HaError('HA_PROTOCOL', `the master sends from ${header.offset}, the local log ends at ${end}`);
    }
    if (header.epoch !== this.learnedEpoch) this.recordEpoch(header, empty ? Math.max(header.offset, 0) : end);
    this.options.onPacket(header);
    this.masterConfirm = header.confirmOffset;
    this.backlogEnd = Math.max(this.backlogEnd ?? header.confirmOffset, header.confirmOffset - this.log.fileSize);
    if (header.bodyBytes === 0) this.raiseConfirm();
  }

  /**
   * Records the packet's epoch before its bytes. A Java master labels the last packet of an epoch with the next one;
   * that is recorded when the log has reached it: the file never reaches beyond the log.
   */
  private recordEpoch(header: PacketHeader, end: number): void {
    const { epoch, epochStart } = header;
    if (epoch < 0 || epochStart > end) return;
    const known = this.epochs.entries.some((entry) => entry.epoch === epoch && entry.startOffset === epochStart);
    if (!known) this.epochs.append(epoch, epochStart);
    this.learnedEpoch = epoch;
  }

  private onBody(offset: number, bytes: Buffer, _header: PacketHeader): void {
    const { log, connection, backlogEnd = 0 } = this;
    if (offset < backlogEnd) appendBacklog(log, connection, offset, bytes, this.options.masterStart);
    else log.append(offset, bytes);
    this.receivedEnd = offset + bytes.length;
    this.rate.add(bytes.length);
  }

  private onWritten(written: number): void {
    this.written = written;
    if (this.state !== 'transfer') return;
    this.raiseConfirm();
    if (this.durableEnd() > this.reported) this.report();
  }

  /**
   * A SYNC_FLUSH replica does not report a power loss, so it must not acknowledge anything that one could take from it.
   */
  private durableEnd(): number {
    return Math.min(this.written, this.log.durableOffset?.() ?? Infinity);
  }

  /** Follows the master's confirm offset, capped at the local log end. Only truncation lowers it. */
  private raiseConfirm(): void {
    const confirm = Math.min(this.masterConfirm, this.written);
    if (confirm > this.log.confirmOffset()) this.log.setConfirmOffset(confirm);
  }

  /** The protocol carries the learner flag only in the handshake, so changing it takes a new connection. */
  closeIfLearnerChanged(): void {
    if (this.options.isLearner() !== this.options.handshake.asyncLearner) this.close();
  }

  private report(): void {
    this.closeIfLearnerChanged();
    if (this.state === 'closed') return;
    this.reported = this.durableEnd();
    this.write(encodeReport(this.reported));
    if (this.reported < this.catchUpEnd) return;
    this.catchUpEnd = Infinity;
    this.options.onCaughtUp();
  }

  private write(bytes: Buffer): void {
    this.connection.write(bytes);
    this.lastWriteMs = this.host.clock.monotonicMs();
  }

  private tick(): void {
    const now = this.host.clock.monotonicMs();
    if (this.state !== 'truncating' && now - this.lastReadMs > this.options.silenceMs) {
      this.close(
        new HaError('HA_PROTOCOL', `no data received from the master for ${Math.round(now - this.lastReadMs)} ms`),
      );
    } else if (this.log.maxOffset() < this.receivedEnd) {
      // The master sends those bytes again only on a new connection.
      this.close(new HaError('HA_PROTOCOL', `a failed write has discarded the log after ${this.log.maxOffset()}`));
    } else if (this.state === 'transfer' && now - this.lastWriteMs > this.options.heartbeatMs / 2) {
      this.report();
    }
  }
}
