import type { Files } from '@batonmq/host';
import { RecordHeader, FOUND, type RecordCheck } from '@batonmq/message';
import type { SegmentReport, StoreProblem } from './report';

const WINDOW_BYTES = 16 << 20;
const TORN_TAIL = 'if this is a write torn by a crash, recovery truncates the log here and saves the rest in cut-tail/';
const CORRUPTION =
  'in controller mode the broker copies the record from another replica when a read or the scrubber reaches it; ' +
  'without an intact replica, restore a backup or run mqadmin giveUpDamage';

/** Scans and validates the records of one segment. Read-only. */
export class SegmentReader {
  readonly header = new RecordHeader();
  private readonly window = Buffer.allocUnsafeSlow(WINDOW_BYTES);

  constructor(
    private readonly files: Pick<Files, 'open'>,
    private readonly check: RecordCheck,
  ) {}

  /** @param isLast whether this is the newest segment, the only one that may end in zeros */
  read(directory: string, file: string, start: number, isLast: boolean): SegmentReport & { problem?: StoreProblem } {
    const open = this.files.open(`${directory}/${file}`, 'read');
    const bytes = open.bytes();
    let at = 0;
    let records = 0;
    let first = 0;
    let last = 0;
    let problem: StoreProblem | undefined;
    let windowAt = 0;
    let got = 0;
    const fill = (from: number): void => {
      windowAt = from;
      got = open.readSync(this.window, 0, WINDOW_BYTES, from);
    };
    try {
      fill(0);
      while (at < bytes) {
        let found = this.at(at - windowAt, got, start + at);
        if (found === FOUND.incomplete && at > windowAt) {
          fill(at);
          found = this.at(0, got, start + at);
        }
        if (found > 0) {
          if (records++ === 0) first = this.header.storeTimestamp;
          last = this.header.storeTimestamp;
          at += found;
          continue;
        }
        if (found === FOUND.blank) break;
        problem = this.diagnoseTail(`commitlog/${file}`, at, start, bytes, isLast, open.readSync.bind(open));
        break;
      }
    } finally {
      open.close();
    }
    return {
      file,
      start,
      bytes,
      records,
      endOffset: start + at,
      firstTimestamp: first,
      lastTimestamp: last,
      problem,
    };
  }

  private at(at: number, got: number, offset: number): number {
    return this.check.size(this.header, this.window, at, got - at, offset);
  }

  /** Classifies the bytes after the last valid record. */
  private diagnoseTail(
    file: string,
    at: number,
    start: number,
    bytes: number,
    isLast: boolean,
    read: (target: Buffer, targetStart: number, length: number, position: number) => number,
  ): StoreProblem | undefined {
    const { window } = this;
    for (let from = at; from < bytes; from += WINDOW_BYTES) {
      const count = read(window, 0, Math.min(WINDOW_BYTES, bytes - from), from);
      const other = window.subarray(0, count).findIndex((byte) => byte !== 0);
      if (other < 0) continue;
      const what = `invalid record at ${start + at}`;
      const advice = isLast ? `${TORN_TAIL}; otherwise ${CORRUPTION}` : CORRUPTION;
      return { file, offset: start + at, what, advice };
    }
    if (isLast) return undefined;
    return {
      file,
      offset: start + at,
      what: `zeros from ${start + at} on, and segments follow`,
      advice: 'the data here is lost on this disk: replicate the log from the master',
    };
  }
}
