import { textOf, type Host } from '@batonmq/host';
import { SharedTask, parentDirectory, replaceFile } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, readJson, writeJson } from '@batonmq/remoting';
import * as v from 'valibot';
import { ClientError, responseCodeOf, succeeded } from '../errors';
import { REQUEST_TIMEOUT_MS, type Session } from '../session/session';
import { keyOf, type MessageQueue } from './message-queue';

/** Stores a group's consumer offsets. */
export interface OffsetStore {
  /** Called once, before the first `load`. @throws ClientError BAD_OPTION */
  open?(): void;
  /** @returns undefined if no offset has been committed */
  load(address: string, queue: MessageQueue): Promise<number | undefined>;
  save(queue: MessageQueue, offset: number): Promise<void>;
}

/** Stores offsets on the broker (clustering mode). */
export class BrokerOffsetStore implements OffsetStore {
  constructor(
    private readonly session: Session,
    private readonly consumerGroup: string,
  ) {}

  async load(address: string, { topic, queueId, brokerName: bname }: MessageQueue): Promise<number | undefined> {
    // By default brokers report offset 0 for a new group on a short queue, which would override `from`.
    const header = { consumerGroup: this.consumerGroup, topic, queueId, bname, setZeroIfNotFound: false };
    try {
      return (await this.session.call(address, Requests.QueryConsumerOffset, header, undefined, REQUEST_TIMEOUT_MS))
        .header.offset;
    } catch (error) {
      if (responseCodeOf(error) === ResponseCode.QUERY_NOT_FOUND) return undefined;
      throw error;
    }
  }

  async save(queue: MessageQueue, commitOffset: number): Promise<void> {
    const { consumerGroup } = this;
    const { topic, queueId, brokerName: bname } = queue;
    const request = Requests.UpdateConsumerOffset.request({ consumerGroup, topic, queueId, commitOffset, bname });
    succeeded(await this.session.invokeMaster(queue, request), `committing for ${consumerGroup}`);
  }
}

const savedOffsets = v.record(v.string(), v.pipe(v.number(), v.safeInteger(), v.minValue(0)));

/** Stores offsets in memory and optionally in a file (broadcast mode). */
export class LocalOffsetStore implements OffsetStore {
  private offsets = new Map<string, number>();
  private readonly writing = new SharedTask(() => this.write());

  constructor(
    private readonly files: Host['files'],
    private readonly file: string | undefined,
  ) {}

  open(): void {
    const { files, file } = this;
    if (file === undefined) return;
    try {
      files.makeDirs(parentDirectory(file));
      files.checkWritable?.(parentDirectory(file));
    } catch (cause) {
      throw new ClientError('BAD_OPTION', `cannot write the offsetFile ${file}: ${textOf(cause)}`, { cause });
    }
    try {
      const content = files.readAll(file);
      this.offsets = new Map(content === undefined ? [] : Object.entries(v.parse(savedOffsets, readJson(content))));
    } catch (cause) {
      throw new ClientError('BAD_OPTION', `cannot read the offsetFile ${file}: ${textOf(cause)}`, {
        cause,
        hint: 'restore it, or delete it to start at "from"',
      });
    }
  }

  load(_address: string, queue: MessageQueue): Promise<number | undefined> {
    return Promise.resolve(this.offsets.get(keyOf(queue)));
  }

  async save(queue: MessageQueue, offset: number): Promise<void> {
    this.offsets.set(keyOf(queue), offset);
    await this.writing.run();
  }

  private async write(): Promise<void> {
    if (this.file !== undefined) await replaceFile(this.files, this.file, writeJson(Object.fromEntries(this.offsets)));
  }
}
