import { Checkpoint } from '../src/checkpoint';
import { fileName } from '../src/format/file-name';
import { UNIT_BYTES } from '../src/format/queue-unit';
import { type AcceptedPut, type MessageInput, MessageStore, type StoreOptions } from '../src/index';
import { WrittenMark } from '../src/store/written-mark';
import { bodiesOf } from './check-store';
import { ObservedMachine } from './observed-machine';
import { accepted, message, testOptions } from './store-fixture';

export const ROOT = '/store';
export const LOG = `${ROOT}/commitlog`;
export const QUEUES = `${ROOT}/consumequeue`;
export const CHECKPOINT = `${ROOT}/checkpoint`;
export const MANIFEST = `${ROOT}/manifest.json`;
export const ABORT = `${ROOT}/abort`;
/** The size of each record that `letter` makes. */
export const RECORD = 300;
/** Three records and a blank fill a log file. */
export const FILE = 1024;
/** Every periodic task except retention and the thorough flushes runs in this time. */
export const PERIOD_MS = 1100;
/** Recovery trusts only what was stored this long before the checkpoint's times. */
export const TRUSTED_AFTER_MS = 4000;
export const SYNC_FLUSH = { flushDiskType: 'SYNC_FLUSH' } as const;
export const REPLICA = { enableControllerMode: true } as const;
export const ENDINGS = ['stop', 'kill', 'power loss'] as const;
export type Ending = (typeof ENDINGS)[number];

const QUEUE_FILE = 4 * UNIT_BYTES;
const FIXED_RECORD_BYTES = 91;

export const logFile = (index: number): string => `${LOG}/${fileName(index * FILE)}`;
export const queueFile = (index: number, topic = 'T'): string => `${QUEUES}/${topic}/0/${fileName(index * QUEUE_FILE)}`;
export const inLog = (path: string): boolean => path.startsWith(LOG);
export const inQueues = (path: string): boolean => path.startsWith(QUEUES);

/** A message of queue T-0 with a letter as its key, which its body repeats. */
export function letter(text: string, more: Partial<MessageInput> = {}): MessageInput {
  const { topic = 'T', properties = `KEYS\u0001${text}\u0002` } = more;
  const body = Buffer.alloc(RECORD - FIXED_RECORD_BYTES - topic.length - properties.length, text);
  return message(topic, 0, body, { properties, ...more });
}

/** A store with tiny files on an `ObservedMachine`. */
export class ObservedStore extends ObservedMachine {
  store!: MessageStore;

  private constructor(private readonly options: Partial<StoreOptions>) {
    super();
  }

  /** Starts a new store, and sends it the letters. */
  static async with(letters: string, options: Partial<StoreOptions> = {}): Promise<ObservedStore> {
    const node = new ObservedStore(options);
    await node.open();
    await node.send(letters);
    return node;
  }

  /** Begins to load the store in the current process. */
  load(deletions: [topic: string, logEnd: number][] = []): Promise<void> {
    const small = { mappedFileSizeCommitLog: FILE, mappedFileSizeConsumeQueue: QUEUE_FILE, scrubBytesPerSecond: 0 };
    this.store = new MessageStore(this.host, testOptions(ROOT, { ...small, ...this.options }));
    return this.store.load(deletions);
  }

  async open(): Promise<void> {
    await this.finish(this.load());
    await this.store.start();
  }

  async end(ending: Ending): Promise<void> {
    if (ending === 'stop') await this.finish(this.store.stop());
    if (ending === 'power loss') this.losePower();
    else this.kill();
  }

  async restart(ending: Ending): Promise<void> {
    await this.end(ending);
    await this.open();
  }

  put(text: string, more: Partial<MessageInput> = {}): AcceptedPut {
    return accepted(this.store.put(letter(text, more)));
  }

  /** Puts a message for each letter, and syncs the log. A replica does not confirm them. */
  async write(letters: string, more: Partial<MessageInput> = {}): Promise<void> {
    for (const text of letters) this.put(text, more);
    await this.finish(this.store.log.sync());
  }

  /** Like `write`, but also waits until the messages are visible. */
  async send(letters: string, more: Partial<MessageInput> = {}): Promise<void> {
    await this.write(letters, more);
    await this.confirm();
  }

  async confirm(offset = this.store.log.maxOffset()): Promise<void> {
    if (this.options.enableControllerMode) this.store.log.setConfirmOffset(offset);
    await this.finish(this.store.whenDispatched(offset));
  }

  /** Appends the master's log up to `end`. */
  copy(master: ObservedStore, end = master.store.log.maxOffset()): void {
    const { log } = this.store;
    for (let at = log.maxOffset(); at < end; at = log.maxOffset()) {
      log.append(at, master.store.log.read(at, end - at) as Buffer);
    }
  }

  /** Syncs the queues, and waits until the checkpoint and the written mark say so. */
  async checkpoint(): Promise<void> {
    await this.finish(this.store.syncQueues());
    await this.pass(PERIOD_MS);
  }

  /** The visible messages of a queue. */
  letters(topic = 'T', queueId = 0): string {
    const bodies = bodiesOf(this.store, topic, queueId);
    return bodies.map((body) => body[0]).join('');
  }

  countByKey(key: string): number {
    return this.store.queryByKey('T', key, Infinity, 0, Number.MAX_SAFE_INTEGER).records.length;
  }

  savedCheckpoint(): Checkpoint {
    const checkpoint = new Checkpoint(this.host, CHECKPOINT);
    checkpoint.load();
    return checkpoint;
  }

  /** The mark that the next process would find; -1 if there is none. */
  writtenMark(): number {
    const mark = new WrittenMark(this.host, ABORT);
    mark.take(this.files.readAll(ABORT)?.toString());
    return mark.offset;
  }

  /** The indexes of the log files that exist. */
  logFiles(): number[] {
    const names = this.files.list(LOG).filter((name) => /^\d+$/.test(name));
    return names.map((name) => Number(name) / FILE);
  }

  /** Damages the body or the magic number of the record at a log offset. */
  damage(offset: number, part: 'body' | 'header' = 'body'): void {
    const inRecord = part === 'body' ? RECORD / 2 : 4;
    this.overwrite(logFile(Math.floor(offset / FILE)), (offset % FILE) + inRecord, Buffer.from('?'));
  }
}
