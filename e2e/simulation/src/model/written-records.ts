import type { Broker } from '@batonmq/broker';
import { decodeMessages, type ReceivedMessage } from '@batonmq/message';
import type { SimulatedNode } from '@batonmq/testing';

/** When a replica had written a record to its files, and when it was first seen to have synced it. */
interface Copy {
  readonly writtenMs: number;
  syncedMs: number;
}

/** A record as its master wrote it, at virtual time `atMs`. */
export interface WrittenRecord {
  readonly group: string;
  readonly broker: string;
  /** The epoch of its master, or an earlier one if that was just taking over. */
  readonly epoch: number;
  readonly atMs: number;
  /** The first copy on each replica, by name. */
  readonly copies: Map<string, Copy>;
  readonly message: ReceivedMessage;
  readonly endOffset: number;
  /** The fixed part of the record, up to its store host. */
  readonly header: Buffer;
}

type Log = Broker['store']['log'];

const HEADER_BYTES = 72;
const MAGIC_BLANK = -875286124;

/**
 * Every record that a master of one replica group has written, which replicas copied it, and whether a later master
 * lacked it.
 */
export class WrittenRecords {
  readonly all: WrittenRecord[] = [];
  private kept: WrittenRecord[] = [];
  private master: { readonly service?: Broker; readonly epoch: number } = { epoch: 0 };
  /** This many of `kept` were found in the log of `master`. */
  private compared = 0;
  /** By replica: the records that it has not copied, and those that it has not synced. */
  private readonly uncopied = new Map<string, Set<WrittenRecord>>();
  private readonly unsynced = new Map<string, Set<WrittenRecord>>();

  /** @param inspect runs reads of the replicas' logs, without charging them to the replicas */
  constructor(
    private readonly group: string,
    private readonly replicas: readonly SimulatedNode<Broker>[],
    private readonly now: () => number,
    private readonly inspect: <T>(read: () => T) => T,
  ) {
    for (const node of replicas) {
      for (const records of [this.uncopied, this.unsynced]) records.set(node.name, new Set());
      node.onCreated((broker) => this.observe(node.name, broker));
    }
  }

  /** Brings `syncedMs` of all copies up to date. */
  pollSyncs(): void {
    for (const { name, service } of this.replicas) {
      const unsynced = this.unsynced.get(name) as Set<WrittenRecord>;
      if (unsynced.size === 0 || service === undefined || service.role.current === 'none') continue;
      const { flushedOffset } = service.store.status();
      for (const record of unsynced) {
        if (record.endOffset > flushedOffset) continue;
        unsynced.delete(record);
        if (this.has(service.store.log, record)) (record.copies.get(name) as Copy).syncedMs = this.now();
      }
    }
  }

  /** The records that the newest master lacks, and that no earlier call has returned. */
  takeDiscarded(): WrittenRecord[] {
    for (const { service } of this.replicas) {
      if (!service?.role.isMaster || service.role.epoch < this.master.epoch) continue;
      if (service !== this.master.service || service.role.epoch > this.master.epoch) this.compared = 0;
      this.master = { service, epoch: service.role.epoch };
    }
    const { service, epoch } = this.master;
    const isServing = this.replicas.some((node) => node.service === service) && service?.role.isMaster === true;
    if (!isServing || service.role.epoch !== epoch) return [];
    const { log } = service.store;
    const discarded: WrittenRecord[] = [];
    for (const record of this.kept.splice(this.compared)) {
      const isKept = record.message.physicalOffset < log.minOffset() || this.has(log, record);
      (isKept ? this.kept : discarded).push(record);
    }
    for (const record of discarded) for (const uncopied of this.uncopied.values()) uncopied.delete(record);
    this.compared = this.kept.length;
    return discarded;
  }

  private observe(broker: string, { store: { log }, role }: Broker): void {
    // The log grows by the broker's own records from the time it prepares its queues until it copies from a master.
    let next: number | undefined;
    let epoch = 0;
    const append = log.append.bind(log);
    const rebuild = log.rebuildQueueOffsets.bind(log);
    log.append = (offset, bytes) => {
      next = undefined;
      append(offset, bytes);
    };
    log.rebuildQueueOffsets = () => {
      rebuild();
      next = log.maxOffset();
    };
    log.onAppended((end) => {
      if (role.isMaster) ({ epoch } = role);
      while (next !== undefined && next < end) {
        const start = this.read(log, next, 8);
        if (start.readInt32BE(4) === MAGIC_BLANK) {
          next += log.fileSize - (next % log.fileSize);
          continue;
        }
        const bytes = this.read(log, next, start.readInt32BE(0));
        next += bytes.length;
        const header = bytes.subarray(0, HEADER_BYTES);
        const { group } = this;
        const record = {
          group,
          broker,
          epoch,
          atMs: this.now(),
          copies: new Map<string, Copy>(),
          message: decodeMessages(bytes)[0] as ReceivedMessage,
          endOffset: next,
          header,
        };
        this.all.push(record);
        this.kept.push(record);
        for (const uncopied of this.uncopied.values()) uncopied.add(record);
      }
      this.noteCopies(broker, log, end);
    });
  }

  private noteCopies(broker: string, log: Log, end: number): void {
    const uncopied = this.uncopied.get(broker) as Set<WrittenRecord>;
    for (const record of uncopied) {
      if (record.endOffset > end || !this.has(log, record)) continue;
      uncopied.delete(record);
      this.unsynced.get(broker)?.add(record);
      record.copies.set(broker, { writtenMs: this.now(), syncedMs: Infinity });
    }
  }

  private has(log: Log, { message, header }: WrittenRecord): boolean {
    return this.inspect(() => log.read(message.physicalOffset, HEADER_BYTES))?.equals(header) === true;
  }

  private read(log: Log, offset: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    this.inspect(() => {
      for (let at = 0; at < length;) at += (log.read(offset + at, length - at) as Buffer).copy(bytes, at);
    });
    return bytes;
  }
}
