import type { Files } from '@batonmq/host';

/**
 * `<root>/lmqstart`: a log offset that no LMQ record precedes. It is written before the first one is indexed, outside
 * the index directory. It tells a lost index, which is rebuilt from there, from a store that never had LMQs, whose log
 * need not be read. If the marker is lost instead, the index directory tells that, even before it has any content.
 */
export class LmqMarker {
  /** Infinity without the file. */
  offset = Infinity;
  private readonly path: string;

  constructor(
    private readonly files: Files,
    private readonly root: string,
    private readonly indexDirectory: string,
  ) {
    this.path = `${root}/lmqstart`;
  }

  load(): void {
    const text = this.files.readAll(this.path)?.toString('latin1');
    // The offset is written twice, so that corruption cannot raise it.
    this.offset = Number(/^(\d+) \1\n$/.exec(text ?? '')?.[1] ?? Infinity);
    if (text !== undefined && this.offset === Infinity) this.lowerTo(0);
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
