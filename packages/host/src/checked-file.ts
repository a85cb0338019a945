import type { Host } from './host';
import { jsonSlices } from './json-slices';
import { parentDirectory } from './path';

/** A disk writes one sector entirely or not at all. */
const SECTOR_BYTES = 512;

/**
 * A small file in a format of our own, which holds one JSON value and shows whether it is damaged:
 *
 *     [<CRC-32 in decimal>,<value>]<optional spaces>\n
 *
 * The checksum covers `kind` and the value, so the intact content of a file of another kind counts as damage too.
 * The owner decides what a missing or damaged file means, and when a change must be durable. Methods throw HostError.
 */
export class CheckedFile<T extends object | number> {
  private kindCrc: number | undefined;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums'>,
    readonly path: string,
    private readonly kind: string,
  ) {}

  read(): T | 'missing' | 'damaged' {
    const bytes = this.host.files.readAll(this.path);
    if (bytes === undefined) return 'missing';
    const start = bytes.indexOf(',') + 1;
    const json = bytes.subarray(start, bytes.lastIndexOf(']'));
    if (start === 0 || bytes.toString('latin1', 0, start) !== this.prefixOf(json)) return 'damaged';
    return JSON.parse(json.toString()) as T;
  }

  /** The content for `value`, for an owner that writes the file itself, for example with `Files.replace`. */
  encode(value: T): Buffer {
    const json = Buffer.from(JSON.stringify(value));
    return Buffer.concat([Buffer.from(this.prefixOf(json)), json, Buffer.from(']\n')]);
  }

  /** Like `encode`, but padded to one sector, so that it covers every earlier content of up to that size. */
  encodeSector(value: T): Buffer {
    const content = this.encode(value);
    const sector = Buffer.alloc(Math.max(SECTOR_BYTES, content.length), ' ');
    content.copy(sector, 0, 0, content.length - 1);
    return sector.fill('\n', sector.length - 1);
  }

  /**
   * Writes one sector in place and syncs it, so that an update needs neither new space nor a sync of the directory.
   * The owner syncs the directory if the file is new. Calls must not overlap.
   */
  async overwrite(value: T): Promise<void> {
    const bytes = this.encodeSector(value);
    const file = this.host.files.open(this.path, 'create');
    try {
      file.writeSync(bytes, 0, bytes.length, 0);
      if (file.bytes() > bytes.length) file.truncateSync(bytes.length);
      await file.datasync();
    } finally {
      file.close();
    }
  }

  /**
   * Writes and syncs a new version beside the file, without replacing it yet. Calls must not overlap.
   * @param pause is awaited between the slices of a large value, which must not change meanwhile
   * @returns its size, and `commit`, which replaces the file at once and resolves when that is durable
   */
  async stage(
    value: T,
    pause?: () => Promise<void>,
  ): Promise<{ readonly bytes: number; readonly commit: () => Promise<void> }> {
    const { files } = this.host;
    const staged = `${this.path}.new`;
    const slices = pause === undefined ? [this.encode(value)] : await this.encodeInSlices(value, pause);
    const file = files.open(staged, 'create');
    let bytes = 0;
    try {
      file.truncateSync(0);
      for (const slice of slices) {
        if (bytes > 0) await pause?.();
        file.writeSync(slice, 0, slice.length, bytes);
        bytes += slice.length;
      }
      await file.datasync();
    } finally {
      file.close();
    }

    const commit = (): Promise<void> => {
      files.rename(staged, this.path);
      return files.syncDirs([parentDirectory(this.path)]);
    };
    return { bytes, commit };
  }

  private async encodeInSlices(value: T, pause: () => Promise<void>): Promise<Buffer[]> {
    const slices: Buffer[] = [];
    let crc = this.crcOfKind();
    for (const slice of jsonSlices(value)) {
      if (slices.length > 0) await pause();
      crc = this.host.checksums.crc32(slice, crc);
      slices.push(slice);
    }
    slices.unshift(Buffer.concat([Buffer.from(`[${crc},`), slices.shift() as Buffer]));
    slices.push(Buffer.concat([slices.pop() as Buffer, Buffer.from(']\n')]));
    return slices;
  }

  private prefixOf(json: Buffer): string {
    return `[${this.host.checksums.crc32(json, this.crcOfKind())},`;
  }

  private crcOfKind(): number {
    this.kindCrc ??= this.host.checksums.crc32(Buffer.from(this.kind));
    return this.kindCrc;
  }
}
