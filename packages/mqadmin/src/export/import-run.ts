import { ClientError, responseCodeOf } from '@batonmq/admin';
import {
  ResponseCode,
  isSystemTopic,
  parseMessageLine,
  type ImportedMessage,
  type TopicImporter,
} from '@batonmq/admin/internals';
import { codeOf } from '@batonmq/host';
import { shellWord } from '@batonmq/host/internals';
import { withAdvice } from '../cli/with-advice';
import { counted } from '../output/counted';
import type { ReadLine } from './read-lines';

/** So much waits while as much is being sent. */
const WINDOW_BYTES = 4 << 20;
/** The objects of a waiting message. */
const OVERHEAD_BYTES = 256;

export interface ImportOptions {
  /** The number of lines at the start that are not imported. */
  readonly skip: number;
  /** Only the lines of this topic, or `*` for all. Default: all, which must be of one topic. */
  readonly source: string | undefined;
  readonly signal: AbortSignal;
  onProgress(imported: number): void;
}

/** Reads lines while the previous ones are sent, and knows up to which line all are acknowledged. */
export class ImportRun {
  imported = 0;
  /** The lines of other topics than the source, and the broker's own records. */
  leftOut = 0;
  private lastLine = 0;
  private firstTopic: string | undefined;
  private waiting: ImportedMessage[] = [];
  private waitingBytes = 0;
  /** Resolves when the current window has been sent. Never rejects. */
  private sending: Promise<void> | undefined;
  private sendFailure: Error | undefined;

  constructor(
    private readonly importer: Pick<TopicImporter, 'prepare' | 'send'>,
    private readonly options: ImportOptions,
  ) {}

  /** @throws an error that names the line and says how to continue. All earlier lines are imported then */
  async run(input: AsyncIterable<Iterable<ReadLine>>): Promise<void> {
    const { signal, skip } = this.options;
    let readFailure: { readonly error: unknown } | undefined;
    try {
      await this.read(input);
    } catch (error) {
      readFailure = { error };
    }
    while (this.sending !== undefined) await this.sending;
    if (this.sendFailure !== undefined) throw this.sendFailure;

    const done = Math.max(this.lastLine, skip);
    const imported = `${counted(this.imported, 'message')} imported`;
    if (signal.aborted) {
      throw withAdvice(new ClientError('ABORTED', 'interrupted'), `${imported}; continue with --skip ${done}`);
    }
    if (readFailure !== undefined) {
      const advice = `${imported}; correct that and continue with --skip ${done}, or leave the line out with --skip ${done + 1}`;
      throw withAdvice(readFailure.error, advice, `line ${this.lastLine + 1}: `);
    }
    if (this.lastLine < skip) {
      throw new ClientError(
        'BAD_OPTION',
        `--skip ${skip} is beyond the end: the input has ${counted(this.lastLine, 'line')}`,
      );
    }
  }

  private async read(input: AsyncIterable<Iterable<ReadLine>>): Promise<void> {
    for await (const lines of input) {
      try {
        for (const line of lines) {
          if (this.lastLine < this.options.skip) this.passOver(line);
          else this.take(line(), this.lastLine + 1);
          this.lastLine++;
        }
      } finally {
        this.sendWaiting();
      }
      if (this.waitingBytes >= WINDOW_BYTES) await this.sending;
      if (this.sendFailure !== undefined || this.options.signal.aborted) return;
    }
  }

  /** An import that continues must not take another topic for the file's first. */
  private passOver(line: ReadLine): void {
    if (this.options.source !== undefined || this.firstTopic !== undefined) return;
    try {
      this.isWanted(parseMessageLine(line().trim()).topic);
    } catch {
      // The user may have skipped this line because it is invalid.
    }
  }

  private take(text: string, lineNumber: number): void {
    // This also removes the byte order mark of a file that was appended to another.
    const trimmed = text.trim();
    if (trimmed === '') return;
    const line = parseMessageLine(trimmed);
    if (!this.isWanted(line.topic)) {
      this.leftOut++;
      return;
    }
    const message = this.importer.prepare(line, lineNumber);
    this.waiting.push(message);
    this.waitingBytes += OVERHEAD_BYTES + message.body.length + message.properties.length;
  }

  /** The export of a truncated log has every topic, and transactions that were never committed. */
  private isWanted(topic: string | undefined): boolean {
    const { source } = this.options;
    if (source !== undefined && source !== '*') return topic === source;
    if (topic === undefined) return true;
    if (isSystemTopic(topic)) return false;
    this.firstTopic ??= topic;
    if (source === '*' || topic === this.firstTopic) return true;
    throw new ClientError('INVALID_PAYLOAD', `expected a message of ${this.firstTopic}, found one of ${topic}`, {
      hint: `select one topic with --from ${shellWord(this.firstTopic)}, or all with --from '*'`,
    });
  }

  private sendWaiting(): void {
    if (this.sending !== undefined || this.sendFailure !== undefined || this.waiting.length === 0) return;
    const window = this.waiting;
    this.waiting = [];
    this.waitingBytes = 0;
    this.sending = this.send(window);
  }

  private async send(window: readonly ImportedMessage[]): Promise<void> {
    const failure = await this.importer.send(window);
    this.sending = undefined;
    if (failure !== undefined) {
      const { lineNumber, error } = failure;
      const isRefused = responseCodeOf(error) === ResponseCode.MESSAGE_ILLEGAL || codeOf(error) === 'FRAME_TOO_LARGE';
      const next = isRefused
        ? `correct it or the broker's limit and continue with --skip ${lineNumber - 1}, or leave it out with --skip ${lineNumber}`
        : `continue with --skip ${lineNumber - 1}`;
      const advice = `the lines before it are imported; ${next}, which may repeat some messages`;
      this.sendFailure = withAdvice(error, advice, `line ${lineNumber}: `);
      return;
    }
    this.imported += window.length;
    this.options.onProgress(this.imported);
    this.sendWaiting();
  }
}
