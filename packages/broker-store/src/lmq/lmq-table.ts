import {
  decodeHead,
  decodeUnit,
  encodeHead,
  encodeUnit,
  endingWith,
  FREE_RECORD_BYTES,
  type Head,
  HEAD_RECORD_BYTES,
  headEnd,
  idOf,
  NONE,
  RECORD,
  UNIT_RECORD_BYTES,
  writeRecordStart,
} from './journal-records';
import { LmqHeads } from './lmq-heads';
import { type JournalHost, LmqJournal } from './lmq-journal';
import { LmqMarker } from './lmq-marker';
import { UnitChains } from './unit-chains';

/** A snapshot starts when the journal has grown by this multiple of its size. That bounds the replay at startup. */
const SNAPSHOT_FACTOR = 3;
const MIN_SNAPSHOT_DISTANCE = 1 << 20;
/** About a millisecond of work. */
const HEADS_PER_STEP = 2000;

/** The message that a unit points to. */
export interface IndexedRecord {
  readonly physicalOffset: number;
  readonly size: number;
  readonly storeTimestamp: number;
}

/**
 * The heads of all LMQs in memory, with every change recorded in the journal.
 *
 * A snapshot is a pass that writes each head to the journal again, between the ordinary changes. Replay from the start
 * of a complete pass therefore finds every queue, and can ignore the changes that precede a queue's first head.
 */
export class LmqTable {
  readonly heads = new LmqHeads();
  readonly journal: LmqJournal;
  readonly chains: UnitChains;
  readonly marker: LmqMarker;
  private snapshot: { readonly start: number; nextId: number } | undefined;

  /** @param fileSize of the journal, in bytes */
  constructor(
    private readonly host: JournalHost,
    root: string,
    private readonly fileSize: number,
  ) {
    this.journal = new LmqJournal(host, `${root}/lmqindex`, fileSize);
    this.marker = new LmqMarker(host, root, this.journal.directory);
    this.chains = new UnitChains(this.journal, host.checksums);
  }

  /** See {@link LmqJournal.load}. */
  load(): ReturnType<LmqJournal['load']> {
    return this.journal.load((records, position) => {
      for (let at = 0; at < records.length;) at = this.replay(records, at, position + at);
    });
  }

  /** @returns the end of the record */
  private replay(records: Buffer, at: number, position: number): number {
    const { heads } = this;
    const id = idOf(records, at);
    const isKnown = heads.nameOf(id) !== undefined;
    if (records[at] === RECORD.unit) {
      if (isKnown) heads.set(id, endingWith(heads.get(id), decodeUnit(records, at, position)));
      return at + UNIT_RECORD_BYTES;
    }
    if (records[at] === RECORD.free) {
      heads.remove(id);
      return at + FREE_RECORD_BYTES;
    }
    const end = headEnd(records, at);
    if (!isKnown) heads.add(id, records.toString('utf8', at + HEAD_RECORD_BYTES, end));
    heads.set(id, decodeHead(records, at));
    return end;
  }

  /** Discards all queues and files. @throws HostError */
  reset(): void {
    this.heads.clear();
    this.chains.clear();
    this.journal.reset();
  }

  /** @returns the id of the new queue */
  create(name: string, head: Head): number {
    const id = this.heads.unusedId();
    this.heads.add(id, Buffer.from(name).toString());
    this.replace(id, head);
    return id;
  }

  replace(id: number, head: Head): void {
    const name = this.heads.nameOf(id) as string;
    const at = this.journal.reserve(HEAD_RECORD_BYTES + Buffer.byteLength(name));
    encodeHead(this.journal.buffer, at, id, name, head);
    this.heads.set(id, head);
  }

  /** @param restart drop the earlier units of the queue */
  append(id: number, offset: number, record: IndexedRecord, tagsCode: number, restart: boolean): void {
    const { journal, heads } = this;
    const { physicalOffset: phy, size, storeTimestamp } = record;
    const head = heads.get(id);
    const previous = restart ? NONE : head.last;
    const jump = previous === NONE ? NONE : this.chains.jumpFor(id, head, offset);
    const at = journal.reserve(UNIT_RECORD_BYTES);
    const unit = { position: journal.writtenEnd + at, id, offset, phy, storeTimestamp, previous, jump, size, tagsCode };
    encodeUnit(journal.buffer, at, unit, this.host.checksums);
    heads.set(id, endingWith(head, unit));
  }

  remove(id: number): void {
    const at = this.journal.reserve(FREE_RECORD_BYTES);
    writeRecordStart(this.journal.buffer, at, RECORD.free, id);
    this.heads.remove(id);
  }

  /** Writes the next part of a snapshot, if one is due. @returns whether it is incomplete. @throws HostError */
  snapshotSome(): boolean {
    const { journal, heads } = this;
    const distance = SNAPSHOT_FACTOR * heads.bytes + Math.min(MIN_SNAPSHOT_DISTANCE, this.fileSize);
    if (this.snapshot === undefined && journal.writtenEnd - journal.replayFrom < distance) return false;
    journal.flush();
    this.snapshot ??= { start: journal.writtenEnd, nextId: 0 };
    const snapshot = this.snapshot;
    const end = Math.min(heads.idLimit, snapshot.nextId + Math.min(HEADS_PER_STEP, this.fileSize / HEAD_RECORD_BYTES));
    for (; snapshot.nextId < end; snapshot.nextId++) {
      if (heads.nameOf(snapshot.nextId) !== undefined) this.replace(snapshot.nextId, heads.get(snapshot.nextId));
    }
    if (snapshot.nextId < heads.idLimit) return true;
    journal.flush(true);
    journal.replayFrom = snapshot.start;
    this.snapshot = undefined;
    return false;
  }
}
