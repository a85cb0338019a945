import type { Broker } from '@batonmq/broker';
import { decodeMessages, type ReceivedMessage } from '@batonmq/message';
import type { SimulatedNode } from '@batonmq/testing';

/** A record as its master wrote it, at virtual time `atMs`. */
export interface WrittenRecord {
  readonly group: string;
  readonly broker: string;
  readonly atMs: number;
  readonly message: ReceivedMessage;
  readonly endOffset: number;
  /** The fixed part of the record, up to its store host. */
  readonly header: Buffer;
}

const HEADER_BYTES = 72;
const MAGIC_BLANK = -875286124;

/** Every record that a master of one replica group has written, and which of them a later master lacked. */
export class WrittenRecords {
  readonly all: WrittenRecord[] = [];
  private kept: WrittenRecord[] = [];
  private master: { readonly service?: Broker; readonly epoch: number } = { epoch: 0 };
  /** This many of `kept` were found in the log of `master`. */
  private compared = 0;

  constructor(
    private readonly group: string,
    private readonly replicas: readonly SimulatedNode<Broker>[],
    private readonly now: () => number,
  ) {
    for (const node of replicas) node.onCreated((broker) => this.observe(node.name, broker));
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
      const { physicalOffset } = record.message;
      const isKept = physicalOffset < log.minOffset() || log.read(physicalOffset, HEADER_BYTES)?.equals(record.header);
      (isKept ? this.kept : discarded).push(record);
    }
    this.compared = this.kept.length;
    return discarded;
  }

  private observe(broker: string, { store: { log } }: Broker): void {
    // The log grows by the broker's own records from the time it prepares its queues until it copies from a master.
    let next: number | undefined;
    const [append, rebuild] = [log.append.bind(log), log.rebuildQueueOffsets.bind(log)];
    log.append = (offset, bytes) => {
      next = undefined;
      append(offset, bytes);
    };
    log.rebuildQueueOffsets = () => {
      rebuild();
      next = log.maxOffset();
    };
    log.onAppended((end) => {
      while (next !== undefined && next < end) {
        const start = read(log, next, 8);
        if (start.readInt32BE(4) === MAGIC_BLANK) {
          next += log.fileSize - (next % log.fileSize);
          continue;
        }
        const bytes = read(log, next, start.readInt32BE(0));
        next += bytes.length;
        const header = bytes.subarray(0, HEADER_BYTES);
        const { group } = this;
        const record = {
          group,
          broker,
          atMs: this.now(),
          message: decodeMessages(bytes)[0] as ReceivedMessage,
          endOffset: next,
          header,
        };
        this.all.push(record);
        this.kept.push(record);
      }
    });
  }
}

function read(log: Broker['store']['log'], offset: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  for (let at = 0; at < length;) at += (log.read(offset + at, length - at) as Buffer).copy(bytes, at);
  return bytes;
}
