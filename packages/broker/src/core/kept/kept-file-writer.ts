import {
  ChunkBuilder,
  Fullness,
  IndexBuilder,
  chunkName,
  encodeFrame,
  fullnessOf,
} from '@batonmq/broker-store/internals';
import { HostError, type OpenFile } from '@batonmq/host';
import { parentDirectory, runInTicks } from '@batonmq/host/internals';
import { RecordHeader } from '@batonmq/message';
import type { WithClients } from '../steps/clients';
import type { QueueStart } from './floors';
import { INDEX, SUMMARY, TRAILER_BYTES, keptFileOf, newFileName, type KeptFile, type StoredPart } from './kept-file';
import type { RecordFilter } from './record-filter';
import type { RecordPage } from './record-pages';

/** Encoding one takes about a millisecond, and a read by message id loads one. */
const CHUNK_BYTES = 1 << 20;
/** A large sync would delay the log's own. */
const SYNC_BYTES = 16 << 20;

export type WriterDeps = Pick<WithClients, 'host' | 'store' | 'topics'>;

/** Writes the wanted records of consecutive pages to one new kept file. It creates the file for the first of them. */
export class KeptFileWriter {
  private readonly name: string;
  private readonly header = new RecordHeader();
  private readonly index: IndexBuilder;
  private readonly deletions: ReadonlyMap<string, number>;
  private readonly chunkStarts: number[] = [];
  private readonly positions = [0];
  private readonly totals = new Map<QueueStart, { bytes: number; lastMs: number }>();
  private chunk: ChunkBuilder;
  private chunkStart: number;
  private file: OpenFile | undefined;
  private bytes = 0;
  private syncedBytes = 0;
  private firstMs = Number.MAX_SAFE_INTEGER;
  private lastMs = 0;

  constructor(
    private readonly deps: WriterDeps,
    private readonly directory: string,
    private readonly start: number,
    private readonly filter: RecordFilter,
  ) {
    this.name = newFileName(deps.host, start);
    this.index = new IndexBuilder(deps.topics, { queue: () => undefined });
    this.deletions = deps.topics.deletionsAfter(start);
    this.chunk = this.newChunk();
    this.chunkStart = start;
  }

  /** The cleaning of a log file then needs no more free space than it makes. */
  get isFull(): boolean {
    return this.index.isFull || this.bytes >= this.deps.store.log.fileSize;
  }

  /** @returns whether the page had a wanted record @throws HostError */
  async add({ records, next }: RecordPage): Promise<boolean> {
    const { header } = this;
    const wanted = this.select(records);
    for (let at = 0; at < wanted.length; at += header.size) {
      header.read(wanted, at, wanted.length - at);
      this.chunk.add(wanted, at, header);
      this.firstMs = Math.min(this.firstMs, header.storeTimestamp);
      this.lastMs = Math.max(this.lastMs, header.storeTimestamp);
    }
    if (this.chunk.bytes >= CHUNK_BYTES || this.chunk.isFull) await this.writeChunk(next);
    return wanted.length > 0;
  }

  /** Makes the file durable. @returns undefined if no record was wanted @throws HostError */
  async finish(end: number): Promise<KeptFile | undefined> {
    const { host } = this.deps;
    await this.writeChunk(end);
    if (this.file === undefined) return undefined;

    const { name, start, firstMs, lastMs, chunkStarts, positions } = this;
    const { object, header } = await runInTicks(host.timers, this.index.encode(host.checksums, `${name}/${INDEX}`));
    positions.push(await this.append(object));
    const facts = { start, end, header, firstMs, lastMs, writtenMs: Math.floor(host.clock.wallMs()) };
    const summary = { ...facts, load: this.index.load, chunkStarts, positions, parts: this.parts() };
    const frame = encodeFrame(host.checksums, `${name}/${SUMMARY}`, 0, Buffer.from(JSON.stringify(summary)));
    const trailer = Buffer.alloc(TRAILER_BYTES);
    trailer.writeUInt32BE(frame.length);
    await this.append(Buffer.concat([frame, trailer]));

    await this.file.datasync();
    this.file.close();
    await host.files.syncDirs([this.directory, parentDirectory(this.directory)]);
    return keptFileOf(name, this.bytes, summary);
  }

  /** Call if `add` or `finish` has failed. */
  discard(): void {
    this.file?.close();
    this.deps.host.files.remove(`${this.directory}/${this.name}`);
  }

  /** @returns a copy, so that a chunk does not retain the pages that it has one record of */
  private select(records: Buffer): Buffer {
    const { header } = this;
    const wanted: Buffer[] = [];
    for (let at = 0; at < records.length; at += header.size) {
      header.read(records, at, records.length - at);
      const start = this.filter.wantedBy(records, header);
      if (start === undefined) continue;
      this.totalsOf(start).bytes += header.size;
      wanted.push(records.subarray(at, at + header.size));
    }
    return Buffer.concat(wanted);
  }

  private newChunk(): ChunkBuilder {
    return new ChunkBuilder(this.deletions, () => true);
  }

  private async writeChunk(next: number): Promise<void> {
    if (this.chunk.bytes === 0) return;
    const encoded = this.chunk.finish(this.deps.host.checksums, `${this.name}/${chunkName(this.index.chunks)}`);
    // A record is also in queues that do not want it, and their other messages are not here.
    const runs = encoded.runs.filter(({ topic, queueId, run }) => {
      const start = this.filter.startOf(topic, queueId);
      if (start === undefined || run.queueOffset + run.count <= start.offset) return false;
      this.totalsOf(start).lastMs = run.lastMs;
      return true;
    });
    this.index.addChunk(this.chunkStart, { ...encoded, runs });
    this.chunkStarts.push(this.chunkStart);
    this.chunk = this.newChunk();
    this.chunkStart = next;
    this.positions.push(await this.append(encoded.bytes));
  }

  /** @returns the new size of the file */
  private async append(bytes: Buffer): Promise<number> {
    const { host, store } = this.deps;
    if (this.file === undefined) host.files.makeDirs(this.directory);
    const { usedBytes, availableBytes } = host.files.diskUsage(this.directory);
    const after = { usedBytes: usedBytes + bytes.length, availableBytes: availableBytes - bytes.length };
    // The log needs the last space for the records that free more, so a file may take only half of that.
    if (fullnessOf(after, store.options) >= Fullness.EXHAUSTED && this.bytes + bytes.length > after.availableBytes) {
      throw new HostError('DISK_FULL', `${this.directory} has no room for a copy of the needed messages`);
    }

    this.file ??= host.files.open(`${this.directory}/${this.name}`, 'create');
    this.file.writeSync(bytes, 0, bytes.length, this.bytes);
    this.bytes += bytes.length;
    if (this.bytes - this.syncedBytes >= SYNC_BYTES) {
      this.syncedBytes = this.bytes;
      await this.file.datasync();
    }
    return this.bytes;
  }

  private totalsOf(start: QueueStart): { bytes: number; lastMs: number } {
    return this.totals.getOrInsertComputed(start, () => ({ bytes: 0, lastMs: 0 }));
  }

  private parts(): StoredPart[] {
    return [...this.index.queues()].flatMap(([topic, queues]) =>
      queues.map(([queueId, queue]) => {
        return { topic, queueId, ...queue, ...this.totalsOf(this.filter.startOf(topic, queueId) as QueueStart) };
      }),
    );
  }
}
