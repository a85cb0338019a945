import type { MessageStore } from '@batonmq/broker-store';
import { errorFields, type Host, type Lifecycle } from '@batonmq/host';
import type { StoredMessage } from '@batonmq/message';
import { endOf } from '../../state/log-reader';
import type { InputReader } from '../../state/long-lived-state';
import type { StateRuntime } from '../../state/state-runtime';
import type { Metadata } from './metadata';
import type { MetadataKey } from './metadata-key';
import { METADATA_TOPIC, decodeRecord } from './metadata-record';

interface MetadataApplierDeps {
  readonly host: Pick<Host, 'cipher' | 'log' | 'timers'>;
  readonly store: Pick<MessageStore, 'log'>;
  readonly metadata: Metadata;
  readonly state: Pick<StateRuntime, 'addLongLived'>;
}

/** Further saves of one event-loop tick are combined: each can write all offsets of a group. */
const SAVES_PER_TICK = 4;

/** Applies confirmed metadata records, each between the messages around it. */
export class MetadataApplier implements Lifecycle {
  private isRunning = false;
  private isPaused = false;
  private savesThisTick = 0;
  private readonly reader: InputReader;

  constructor(private readonly deps: MetadataApplierDeps) {
    const { metadata } = deps;
    this.reader = deps.state.addLongLived({
      name: 'metadata',
      input: {
        topic: METADATA_TOPIC,
        isEncrypted: true,
        from: () => (this.isApplying ? metadata.position : undefined),
        apply: (record) => this.apply(record),
        applied: () => this.saveSoon(),
      },
      rewind: (logEnd) => {
        this.saveRest();
        metadata.limitTo(logEnd);
      },
      neededFrom: () =>
        Math.min(metadata.replayFrom, metadata.followsLog && !this.isApplying ? metadata.position : Infinity),
      digest: () => (this.isApplying ? parseInt(metadata.digest, 16) : undefined),
    });
  }

  /** Replays the records after the snapshot. Call after all listeners have loaded their state. */
  async start(): Promise<void> {
    this.isRunning = true;
    this.catchUp();
  }

  async stop(): Promise<void> {
    this.saveRest();
    this.isRunning = false;
  }

  /** Suspends applying while a snapshot is installed. */
  pauseApplying(): void {
    this.saveRest();
    this.isPaused = true;
  }

  resumeApplying(): void {
    this.isPaused = false;
    this.reader.restart();
    this.catchUp();
  }

  /** Applies all dispatched records after the current position. @throws HostError if the log cannot be read */
  catchUp(): void {
    this.reader.catchUp();
  }

  private get isApplying(): boolean {
    return this.isRunning && !this.isPaused && this.deps.metadata.followsLog;
  }

  private apply(message: StoredMessage): void {
    const { host, store, metadata } = this.deps;
    const record = decodeRecord(host, metadata.key as MetadataKey, message, store.log.fileSize);
    if (record !== undefined) metadata.apply(record.changes, endOf(message), message.physicalOffset);
    else host.log.warn({ offset: message.physicalOffset }, 'ignoring a metadata record that fails authentication');
  }

  private saveSoon(): void {
    if (++this.savesThisTick <= SAVES_PER_TICK) this.save();
    if (this.savesThisTick === 1) this.deps.host.timers.endOfTick(() => this.saveRest());
  }

  private saveRest(): void {
    if (this.savesThisTick > SAVES_PER_TICK) this.save();
    this.savesThisTick = 0;
  }

  private save(): void {
    const { host, metadata } = this.deps;
    metadata.flush().catch((error: unknown) => {
      host.log.warn({ ...errorFields(error) }, 'failed to save the metadata snapshot; the commit log has the change');
    });
  }
}
