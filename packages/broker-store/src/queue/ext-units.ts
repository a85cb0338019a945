import type { Files } from '@batonmq/host';
import { extTagsCode, extUnitSize } from '../format/ext-unit';
import { fileName } from '../format/file-name';
import { unitExtPosition, unitTagsCode } from '../format/queue-unit';
import { OpenFiles } from '../open-files';
import type { Trash } from '../store/trash';
import type { ReadableQueue } from './readable-queue';

const MAX_OPEN_FILES = 16;
const WINDOW_BYTES = 16 << 10;
/** Maximum value of the i16 size field. */
const MAX_UNIT_BYTES = 0x7fff;
const NOTHING = Buffer.alloc(0);

/**
 * Reads the `consumequeue_ext` files in which RocketMQ has stored the tags codes of queue units. BatonMQ writes none:
 * their purpose is to hold filter bitmaps, which it does not use.
 * @source ConsumeQueueExt
 */
export class ExtUnits {
  private readonly open: OpenFiles;
  /** After a successful `find`, the unit starts at `window[at]`. */
  private at = 0;
  /** Read cache starting at `windowStart`. Units are immutable. */
  private window: Buffer = NOTHING;
  private windowTopic = '';
  private windowQueue = -1;
  private windowStart = 0;

  constructor(
    private readonly files: Files,
    private readonly trash: Trash,
    private readonly directory: string,
    private readonly fileSize: number,
  ) {
    this.open = new OpenFiles(files, MAX_OPEN_FILES);
  }

  /** The tags code of the queue's unit at `units[at]`; undefined if it refers to an ext unit that is missing. */
  tagsCodeOf({ topic, queueId }: ReadableQueue, units: Buffer, at: number): number | undefined {
    const position = unitExtPosition(units, at);
    if (position < 0) return unitTagsCode(units, at);
    return this.find(topic, queueId, position) ? extTagsCode(this.window, this.at) : undefined;
  }

  private find(topic: string, queueId: number, position: number): boolean {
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
    this.trash.discard(this.directory, topic);
  }

  close(): void {
    this.open.closeAll();
  }
}
