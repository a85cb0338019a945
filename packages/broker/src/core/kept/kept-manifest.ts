import { errorFields, type Host } from '@batonmq/host';
import { CheckedFile, yieldToEventLoop } from '@batonmq/host/internals';
import type { Cuts } from './kept-catalog';
import { isFileName, readKeptFile, type KeptFile } from './kept-file';

const FILES_AT_ONCE = 16;

/** The commit log offsets from `from` up to, but not including, `to`. */
export interface LogRange {
  readonly from: number;
  readonly to: number;
}

interface Entry extends LogRange {
  readonly name: string;
  readonly cuts: Cuts;
}

/** A range whose kept records this replica lacks. It is unknown which queues have messages there. */
export interface Gap extends LogRange {
  /** The file that has them, but cannot be read. It stays listed, because the next start may be able to. */
  readonly unreadable?: Entry | undefined;
}

export interface Inventory {
  readonly files: readonly { readonly file: KeptFile; readonly cuts: Cuts }[];
  /** Undefined without an intact manifest: anything may then be missing. */
  readonly gaps: readonly Gap[] | undefined;
}

interface Content {
  readonly files: readonly Entry[];
  readonly gaps: readonly LogRange[];
}

/**
 * `kept.json` in the store's root. A kept file counts from the moment that it is listed there, so a power loss leaves
 * either the old files or the new ones, and a missing file is noticed.
 */
export class KeptManifest {
  private readonly file: CheckedFile<Content>;

  constructor(
    private readonly host: Host,
    root: string,
    private readonly directory: string,
  ) {
    this.file = new CheckedFile(host, `${root}/kept.json`, 'kept files');
  }

  /** @throws HostError */
  get listsFiles(): boolean {
    const content = this.file.read();
    return typeof content !== 'string' && content.files.length > 0;
  }

  /** @param logStart where the commit log begins @throws HostError */
  async load(logStart: number): Promise<Inventory> {
    const content = this.file.read();
    const isIntact = typeof content !== 'string';
    const listed = isIntact ? content.files : [];
    const gaps: Gap[] = isIntact ? [...content.gaps] : [];
    const files: Inventory['files'][number][] = [];
    for (const [entry, file] of await this.readAll(listed)) {
      // A file that could not be read at an earlier start may have been replaced in part.
      const isUsable = file !== undefined && file.start >= (files.at(-1)?.file.end ?? 0);
      if (isUsable) files.push({ file, cuts: entry.cuts });
      else gaps.push({ from: entry.from, to: entry.to, unreadable: entry });
    }

    // Others are left by a crash, unless the manifest is lost or outdated. Then nothing else has their records.
    const names = new Set(this.host.files.list(this.directory).filter(isFileName));
    const unlisted = [...names.difference(new Set(listed.map(({ name }) => name)))].map((name) => ({ name }));
    for (const [, file] of await this.readAll(unlisted, 'info')) {
      if (file === undefined || file.end > logStart) continue;
      const isCovered = files.some((other) => other.file.start < file.end && other.file.end > file.start);
      if (!isCovered) files.push({ file, cuts: {} });
    }
    return { files, gaps: isIntact ? gaps.sort((a, b) => a.from - b.from) : undefined };
  }

  /** Calls must not overlap. @throws HostError */
  async save(files: Inventory['files'], gaps: readonly Gap[]): Promise<void> {
    const entries = files.map(({ file: { name, start, end }, cuts }) => ({ name, from: start, to: end, cuts }));
    const content = {
      files: [...entries, ...gaps.flatMap(({ unreadable }) => unreadable ?? [])].sort((a, b) => a.from - b.from),
      gaps: gaps.filter(({ unreadable }) => unreadable === undefined),
    };
    const { commit } = await this.file.stage(content, () => yieldToEventLoop(this.host.timers));
    await commit();
  }

  private async readAll<T extends { readonly name: string }>(
    entries: readonly T[],
    level: 'error' | 'info' = 'error',
  ): Promise<[T, KeptFile | undefined][]> {
    const { host, directory } = this;
    const read = async (entry: T): Promise<[T, KeptFile | undefined]> => {
      try {
        return [entry, await readKeptFile(host, directory, entry.name)];
      } catch (error) {
        host.log[level]({ file: entry.name, ...errorFields(error) }, 'cannot read a kept file');
        return [entry, undefined];
      }
    };
    const found: [T, KeptFile | undefined][] = [];
    while (found.length < entries.length) {
      found.push(...(await Promise.all(entries.slice(found.length, found.length + FILES_AT_ONCE).map(read))));
    }
    return found;
  }
}
