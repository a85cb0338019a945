import { errorFields, type Checksums, type Files, type Logger } from '@batonmq/host';
import { parentDirectory } from '@batonmq/host/internals';
import { HaError } from '../errors';
import type { EpochEntry } from './epoch-entry';
import { decodeEpochs, encodeEpochs } from './epoch-file-format';

/**
 * Stores the start offset of each master epoch in RocketMQ's file format. Every change is atomic and synced on return
 * (RocketMQ writes in place, unsynced), and `.bak` is a second copy. RocketMQ keeps the previous content there, which
 * would hide the last epoch after damage. Entries ascend in epoch and offset.
 *
 * @source EpochFileCache, CheckpointFile
 */
export class EpochFile {
  private list: readonly EpochEntry[] = [];

  constructor(
    private readonly host: { readonly files: Files; readonly checksums: Checksums; readonly log?: Logger },
    private readonly path: string,
  ) {}

  /**
   * Reads the file, or else `.bak`, and restores the other copy. If both are missing or damaged, the list is empty.
   * @param isCopyOurs no Java broker wrote `.bak`, so it has a later epoch only if the file is an older version
   * @throws HostError if a new epoch could not be written, without which a replica can take no role
   */
  load(isCopyOurs = false): void {
    const directory = parentDirectory(this.path);
    this.host.files.makeDirs(directory);
    this.host.files.checkWritable?.(directory);
    this.host.files.checkWritable?.(`${this.path}.bak`);
    const copies = [this.readFrom(this.path), this.readFrom(`${this.path}.bak`)];
    const [inFile = -1, inCopy = -1] = copies.map((list) => list?.at(-1)?.epoch);
    this.list = (isCopyOurs && inCopy > inFile ? copies[1] : copies[0]) ?? copies[1] ?? [];
    if (JSON.stringify(copies[0]) === JSON.stringify(copies[1])) return;
    try {
      this.write(this.list);
    } catch (error) {
      this.host.log?.warn({ path: this.path, ...errorFields(error) }, 'failed to restore a copy of the epoch file');
    }
  }

  /** The entries, oldest epoch first. Empty before `load`. */
  get entries(): readonly EpochEntry[] {
    return this.list;
  }

  /** -1 for an empty history. */
  lastEpoch(): number {
    return this.list.at(-1)?.epoch ?? -1;
  }

  /**
   * Starts a new epoch. Entries at or after `startOffset` have no data and are replaced, so data is always labeled with
   * its own epoch (`empty-epochs`). Repeating the last entry does nothing.
   * @throws HaError HA_EPOCH_ORDER when a remaining entry has the same or a higher epoch
   */
  append(epoch: number, startOffset: number): void {
    const last = this.list.at(-1);
    if (last !== undefined && last.epoch === epoch && last.startOffset === startOffset) return;
    const kept = this.list.filter((entry) => entry.startOffset < startOffset);
    const highest = Math.max(kept.at(-1)?.epoch ?? -1, last?.epoch ?? -1);
    if (epoch <= highest) {
      throw new HaError('HA_EPOCH_ORDER', `epoch ${epoch} from ${startOffset} cannot follow epoch ${highest}`);
    }
    this.write([...kept, { epoch, startOffset }]);
  }

  /** Drops entries that start above `offset`. One that starts there stays: it has no data yet, but it was seen. */
  truncateSuffix(offset: number): void {
    this.replace(this.list.filter((entry) => entry.startOffset <= offset));
  }

  /** Drops entries above `epoch`: what follows the newest epoch shared with a master. */
  dropAbove(epoch: number): void {
    this.replace(this.list.filter((entry) => entry.epoch <= epoch));
  }

  /** Drops entries that end at or below `offset`, after old files of the log were deleted. The last `kept` stay. */
  truncatePrefix(offset: number, kept = 1): void {
    const { list } = this;
    // The broker is serving, and old entries do no harm, so the file keeps them until the next epoch is written.
    this.list = list.filter((_, i) => i >= list.length - kept || (list[i + 1]?.startOffset ?? Infinity) > offset);
  }

  private replace(list: readonly EpochEntry[]): void {
    if (list.length !== this.list.length) this.write(list);
  }

  private write(list: readonly EpochEntry[]): void {
    const { files, checksums } = this.host;
    const text = Buffer.from(encodeEpochs(list, checksums));
    const dropsEpoch = (list.at(-1)?.epoch ?? -1) < this.lastEpoch();
    files.replace(this.path, text);
    this.list = list;
    // A new epoch is not synced here, because that would delay a failover. After a power loss, `load` restores it.
    const copy = files.open(`${this.path}.bak`, 'create');
    try {
      copy.writeSync(text, 0, text.length, 0);
      copy.truncateSync(text.length);
      if (dropsEpoch) copy.datasyncSync();
    } finally {
      copy.close();
    }
  }

  private readFrom(path: string): readonly EpochEntry[] | undefined {
    try {
      const content = this.host.files.readAll(path);
      if (content === undefined) return undefined;
      const list = decodeEpochs(content.toString('utf8'), this.host.checksums);
      if (list === undefined) this.host.log?.warn({ path, bytes: content.length }, 'damaged epoch file is not used');
      return list;
    } catch (error) {
      this.host.log?.warn({ path, ...errorFields(error) }, 'epoch file cannot be read');
      return undefined;
    }
  }
}
