import type { MessageStore } from '@batonmq/broker-store';
import { textOf, type Host, type Lifecycle } from '@batonmq/host';
import { decodeMessage } from '@batonmq/message';
import type { Metadata } from './metadata';
import { METADATA_TOPIC, decodeRecord } from './metadata-record';

interface StoredRecord {
  readonly body: Buffer;
  readonly physicalOffset: number;
  readonly end: number;
}

/**
 * Applies metadata records when the store dispatches them. Dispatch follows the confirm offset in log order, so only
 * confirmed records are applied, each between the messages around it.
 */
export class MetadataApplier implements Lifecycle {
  private isRunning = false;
  private isPaused = false;
  /** The end of the last message read, valid or not. */
  private readUpTo = 0;
  private hasFailed = false;

  constructor(
    private readonly host: Pick<Host, 'cipher' | 'log'>,
    private readonly store: MessageStore,
    private readonly metadata: Metadata,
  ) {
    store.onArrival((topic) => {
      if (topic === METADATA_TOPIC) this.catchUp();
    });
    store.onTruncate((logEnd) => {
      this.readUpTo = 0;
      metadata.limitTo(logEnd);
    });
  }

  /** The lowest log offset that retention must keep. */
  get neededFrom(): number {
    const { key, position, replayFrom } = this.metadata;
    const mayLag = !this.isRunning || this.isPaused || this.hasFailed;
    return key !== undefined && mayLag ? Math.min(position, replayFrom) : replayFrom;
  }

  /** Replays the records after the snapshot. Call after all listeners have loaded their state. */
  async start(): Promise<void> {
    this.isRunning = true;
    this.catchUp();
  }

  async stop(): Promise<void> {
    this.isRunning = false;
  }

  /** Suspends applying while a snapshot is installed. */
  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.readUpTo = 0;
    this.catchUp();
  }

  /** Applies all dispatched records after the current position. @throws HostError if the log cannot be read */
  catchUp(): void {
    const { host, store, metadata } = this;
    const { key, position } = metadata;
    if (!this.isRunning || this.isPaused || key === undefined) return;
    this.hasFailed = true;
    const end = store.maxOffsetInQueue(METADATA_TOPIC, 0);
    for (let index = this.firstUnread(end); index < end; index += 1) {
      const message = this.read(index);
      if (message === undefined) continue;
      const record = decodeRecord(host, key, message, store.log.fileSize);
      if (record !== undefined) metadata.apply(record.changes, message.end, message.physicalOffset);
      else host.log.warn({ offset: message.physicalOffset }, 'ignoring a metadata record that fails authentication');
      this.readUpTo = message.end;
    }
    this.hasFailed = false;
    if (metadata.position === position) return;
    metadata.flush().catch((error: unknown) => {
      host.log.warn({ error: textOf(error) }, 'failed to save the metadata snapshot; the commit log has the change');
    });
  }

  private firstUnread(end: number): number {
    const from = Math.max(this.metadata.position, this.readUpTo);
    const min = Math.max(0, this.store.minOffsetInQueue(METADATA_TOPIC, 0));
    let index = end;
    while (index > min && this.store.logOffsetOf(METADATA_TOPIC, 0, index - 1) >= from) index -= 1;
    return index;
  }

  private read(index: number): StoredRecord | undefined {
    const bytes = this.store.recordAtTrustedOffset(this.store.logOffsetOf(METADATA_TOPIC, 0, index));
    if (bytes === undefined) return undefined;
    const { body, physicalOffset } = decodeMessage(bytes);
    return { body, physicalOffset, end: physicalOffset + bytes.length };
  }
}
