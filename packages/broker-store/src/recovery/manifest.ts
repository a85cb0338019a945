import type { Host } from '@batonmq/host';
import { CheckedFile } from '@batonmq/host/internals';
import type { IndexRow } from '../index-file/index-service';

const MANIFEST = 'manifest.json';

export type QueueRow = readonly [topic: string, queueId: number, minOffset: number, maxOffset: number];

/** What the queues and the key index contained when the commit log offsets `[logStart, position)` were dispatched. */
export interface Contents {
  readonly logStart: number;
  readonly position: number;
  readonly queues: readonly QueueRow[];
  readonly index: readonly IndexRow[];
}

/**
 * `<root>/manifest.json`: the `Contents` at the last sync of the queues, and their CRC-32. Methods throw HostError.
 *
 * The queue files alone cannot show that one of them is lost or cut short: the result looks like a deleted topic or an
 * idle queue. A start therefore compares the queues with the manifest. If there is no manifest, the files are trusted.
 */
export class Manifest {
  /** Whether the file is missing, or no longer says where the queues begin. */
  isDue = true;
  private readonly file: CheckedFile<Contents>;
  private savedPosition = -1;
  /** Changes with each `discard`, which abandons a save in progress. */
  private generation = 0;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums' | 'log'>,
    private readonly root: string,
    private readonly contents: () => Contents,
    private readonly name = MANIFEST,
  ) {
    this.file = fileIn(host, root, name);
  }

  read(): Contents | undefined {
    return readManifest(this.host, this.root, this.name);
  }

  /**
   * Calls must not overlap. The rename is synced, because recovery relies on a recent version if log files are missing.
   */
  async save(): Promise<void> {
    const { generation } = this;
    const contents = this.contents();
    if (!this.isDue && contents.position === this.savedPosition) return;
    this.isDue = false;
    const staged = await this.file.stage(contents);
    if (generation !== this.generation) return;
    const committed = staged.commit();
    this.savedPosition = contents.position;
    await committed;
  }

  /**
   * Call before queues shrink on purpose, or the next start would take the change for damage. The removal is not
   * synced: if a power loss brings the manifest back, the queues are only rebuilt unnecessarily.
   */
  discard(): void {
    this.generation++;
    this.isDue = true;
    this.host.files.remove(this.file.path);
  }

  /**
   * Call before a part of the log that the manifest describes is replaced. If a power loss brought the manifest back,
   * the next start would expect queue offsets that the new records do not have.
   */
  async discardDurably(): Promise<void> {
    this.discard();
    await this.host.files.syncDirs([this.root]);
  }
}

/** @returns undefined if it is missing or damaged @throws HostError */
export function readManifest(
  host: Pick<Host, 'files' | 'checksums' | 'log'>,
  root: string,
  name = MANIFEST,
): Contents | undefined {
  const file = fileIn(host, root, name);
  const contents = file.read();
  if (contents === 'damaged') host.log.warn({ path: file.path }, 'ignoring a damaged manifest');
  return typeof contents === 'string' ? undefined : contents;
}

function fileIn(host: Pick<Host, 'files' | 'checksums'>, root: string, name: string): CheckedFile<Contents> {
  return new CheckedFile(host, `${root}/${name}`, 'manifest');
}
