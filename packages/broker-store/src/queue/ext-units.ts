import type { Files, Logger } from '@batonmq/host';
import { extUnitSize } from '../format/ext-unit';
import { fileName } from '../format/file-name';
import { OpenFiles } from '../open-files';
import { ExtQueue } from './ext-queue';
import type { Trash } from '../store/trash';

const MAX_OPEN_FILES = 16;
const WINDOW_BYTES = 16 << 10;
/** Maximum value of the i16 size field. */
const MAX_UNIT_BYTES = 0x7fff;
const NOTHING = Buffer.alloc(0);

/**
 * The `consumequeue_ext` files of all queues, which store the tags codes referenced by queue units.
 * Always readable; written only if `writes` (`enableConsumeQueueExt`) is set.
 * @source ConsumeQueueExt
 */
export class ExtUnits {
  private readonly open: OpenFiles;
  /** After a successful `find`, the unit starts at `bytes[at]`. */
  bytes: Buffer = NOTHING;
  at = 0;
  /** Read cache starting at `windowStart`. Written units are immutable. */
  private window: Buffer = NOTHING;
  private windowTopic = '';
  private windowQueue = -1;
  private windowStart = 0;
  private readonly topics = new Map<string, Map<number, ExtQueue>>();

  constructor(
    private readonly files: Files,
    private readonly log: Logger,
    private readonly trash: Trash,
    private readonly directory: string,
    private readonly fileSize: number,
    private readonly writes: boolean,
  ) {
    this.open = new OpenFiles(files, MAX_OPEN_FILES);
  }

  /** The writer for a queue; undefined if writing is disabled. */
  queue(topic: string, queueId: number): ExtQueue | undefined {
    if (!this.writes) return undefined;
    let queues = this.topics.get(topic);
    if (queues === undefined) this.topics.set(topic, (queues = new Map()));
    let queue = queues.get(queueId);
    if (queue === undefined) {
      const { files, open, log, directory, fileSize } = this;
      queue = new ExtQueue(files, open, log, `${directory}/${topic}/${queueId}`, fileSize);
      queues.set(queueId, queue);
    }
    return queue;
  }

  /** Looks up the unit at `position`. @returns false if it is missing, so the message cannot be filtered */
  find(topic: string, queueId: number, position: number): boolean {
    const queue = this.topics.get(topic)?.get(queueId);
    this.at = queue?.pendingAt(position) ?? -1;
    if (queue !== undefined && this.at >= 0) {
      this.bytes = queue.unwritten;
      return true;
    }
    // Avoid building the path: this runs for every filtered message.
    if (this.windowQueue === queueId && this.windowTopic === topic && this.isInWindow(position)) return true;
    const at = position % this.fileSize;
    const path = `${this.directory}/${topic}/${queueId}/${fileName(position - at)}`;
    if (this.files.stat(path) === undefined) return false;
    this.windowQueue = -1;
    for (const length of [WINDOW_BYTES, MAX_UNIT_BYTES]) {
      this.read(path, position, at, length);
      this.windowTopic = topic;
      this.windowQueue = queueId;
      if (this.isInWindow(position)) return true;
    }
    return false;
  }

  private isInWindow(position: number): boolean {
    this.bytes = this.window;
    this.at = position - this.windowStart;
    const size = this.at < 0 ? 0 : extUnitSize(this.window, this.at);
    return size > 0 && this.at + size <= this.window.length;
  }

  private read(path: string, position: number, at: number, length: number): void {
    const bytes = Buffer.allocUnsafeSlow(Math.min(length, this.fileSize - at));
    this.window = bytes.subarray(0, this.open.get(path).readSync(bytes, 0, bytes.length, at));
    this.windowStart = position;
  }

  deleteTopic(topic: string): void {
    this.open.closeAll();
    this.windowQueue = -1;
    this.topics.delete(topic);
    this.trash.discard(this.directory, topic);
  }

  close(): void {
    this.open.closeAll();
  }
}
