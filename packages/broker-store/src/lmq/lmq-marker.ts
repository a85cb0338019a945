import type { Files, Host } from '@batonmq/host';
import { CheckedFile, SyncQueue, type SyncSteps } from '@batonmq/host/internals';

/**
 * `<root>/lmqstart`: a log offset that no LMQ record precedes. It is written before the first one is indexed, outside
 * the index directory. It tells a lost index, which is rebuilt from there, from a store that never had LMQs, whose log
 * need not be read. If the marker is lost instead, the index directory tells that, even before it has any content.
 */
export class LmqMarker {
  /** Infinity without the file. */
  offset = Infinity;
  private readonly files: Files;
  private readonly path: string;
  private readonly file: CheckedFile<number>;
  private readonly syncs: SyncQueue;
  /** False at first, because the previous process may not have synced the file. */
  private isSynced = false;

  constructor(
    host: Pick<Host, 'files' | 'checksums'>,
    private readonly root: string,
    private readonly indexDirectory: string,
  ) {
    this.files = host.files;
    this.path = `${root}/lmqstart`;
    this.file = new CheckedFile(host, this.path, 'LMQ start');
    this.syncs = new SyncQueue(host.files);
  }

  load(): void {
    const saved = this.file.read();
    this.offset = typeof saved === 'number' ? saved : Infinity;
    if (saved === 'damaged') this.lowerTo(0);
  }

  /**
   * `lowerTo` for a running store. The first marker is durable only after `sync`. Until then the checkpoint does not
   * cover the record, so recovery finds it again. An existing marker is too high only after a truncation.
   * @throws HostError
   */
  cover(offset: number): void {
    if (this.offset < Infinity) return this.lowerTo(offset);
    this.files.stage(this.path, this.file.encode(offset));
    this.files.rename(`${this.path}.new`, this.path);
    this.files.makeDirs(this.indexDirectory);
    this.offset = offset;
    this.isSynced = false;
    // A torn marker makes the next start read the whole log. The next sync of the index reports a lasting failure.
    this.sync().catch(() => {});
  }

  /** @throws HostError */
  sync(): Promise<void> {
    return this.syncs.run(this.syncing());
  }

  private *syncing(): SyncSteps {
    if (this.isSynced || this.files.stat(this.path) === undefined) return;
    yield { file: this.path };
    yield { directory: this.root };
    this.isSynced = true;
  }

  /** Durable on return. @throws HostError */
  lowerTo(offset: number): void {
    if (offset >= this.offset) return;
    this.files.replace(this.path, this.file.encode(offset));
    this.files.makeDirs(this.indexDirectory);
    this.offset = offset;
  }

  /** Durable on return. @throws HostError */
  remove(): void {
    this.files.remove(this.path);
    this.files.syncDir(this.root);
    this.offset = Infinity;
  }
}
