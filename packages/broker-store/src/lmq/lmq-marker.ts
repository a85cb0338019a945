import type { Files } from '@batonmq/host';
import { SyncQueue, type SyncSteps } from '@batonmq/host/internals';

/**
 * `<root>/lmqstart`: a log offset that no LMQ record precedes. It is written before the first one is indexed, outside
 * the index directory. It tells a lost index, which is rebuilt from there, from a store that never had LMQs, whose log
 * need not be read. If the marker is lost instead, the index directory tells that, even before it has any content.
 */
export class LmqMarker {
  /** Infinity without the file. */
  offset = Infinity;
  private readonly path: string;
  private readonly syncs: SyncQueue;
  /** False at first, because the previous process may not have synced the file. */
  private isSynced = false;

  constructor(
    private readonly files: Files,
    private readonly root: string,
    private readonly indexDirectory: string,
  ) {
    this.path = `${root}/lmqstart`;
    this.syncs = new SyncQueue(files);
  }

  load(): void {
    const text = this.files.readAll(this.path)?.toString('latin1');
    // The offset is written twice, so that corruption cannot raise it.
    this.offset = Number(/^(\d+) \1\n$/.exec(text ?? '')?.[1] ?? Infinity);
    if (text !== undefined && this.offset === Infinity) this.lowerTo(0);
  }

  /**
   * `lowerTo` for a running store. The first marker is durable only after `sync`. Until then the checkpoint does not cover
   * the record, so recovery finds it again. An existing marker is too high only after a truncation.
   * @throws HostError
   */
  cover(offset: number): void {
    if (this.offset < Infinity) return this.lowerTo(offset);
    this.files.stage(this.path, `${offset} ${offset}\n`);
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
    this.files.replace(this.path, `${offset} ${offset}\n`);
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
