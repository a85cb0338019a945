import { readInt32, readInt64 } from './int64';
import { formatIp } from './ip';
import { RecordHeader, storeTimestampPosition } from './layout';

/** A text that is usually the same in consecutive records, and so is decoded only when its bytes change. */
class RepeatedText {
  private text = '';
  private start = 0;
  private length = -1;

  constructor(
    private readonly bytes: Buffer,
    private readonly decode: (bytes: Buffer, start: number, end: number) => string,
  ) {}

  at(start: number, end: number): string {
    if (this.isRepeated(start, end)) return this.text;
    this.start = start;
    this.length = end - start;
    this.text = this.decode(this.bytes, start, end);
    return this.text;
  }

  /** For so few bytes, a loop is faster than a call of `Buffer.compare`. */
  private isRepeated(start: number, end: number): boolean {
    const { bytes, length } = this;
    if (end - start !== length) return false;
    for (let index = 0; index < length; index++) {
      if (bytes[start + index] !== bytes[this.start + index]) return false;
    }
    return true;
  }
}

const topicAt = (bytes: Buffer, start: number, end: number): string => bytes.toString('utf8', start, end);
const hostAt = (bytes: Buffer, start: number, end: number): string =>
  `${formatIp(bytes, start, end - start - 4)}:${readInt32(bytes, end - 4)}`;

/**
 * Iterates over the records of a response, without an object for each. The getters describe the current record, as the
 * fields of `ReceivedMessage` do; `RecordHeader` has the layout. Does not verify CRCs.
 * @example
 * for (const reader = new RecordReader(response.body); reader.next(); ) console.log(reader.topic);
 */
export class RecordReader {
  readonly header = new RecordHeader();
  private start = 0;
  private end = 0;
  private readonly topics: RepeatedText;
  private readonly bornHosts: RepeatedText;
  private readonly storeHosts: RepeatedText;

  constructor(private readonly bytes: Buffer) {
    this.topics = new RepeatedText(bytes, topicAt);
    this.bornHosts = new RepeatedText(bytes, hostAt);
    this.storeHosts = new RepeatedText(bytes, hostAt);
  }

  /** @returns false at the end and, like the Java client, at the first incomplete or malformed record */
  next(): boolean {
    const size = this.header.read(this.bytes, this.end, this.bytes.length - this.end);
    if (size <= 0) return false;
    this.start = this.end;
    this.end += size;
    return true;
  }

  get topic(): string {
    return this.topics.at(this.header.topicStart, this.header.topicEnd);
  }

  get flag(): number {
    return readInt32(this.bytes, this.start + 16);
  }

  get bornTimestamp(): number {
    return readInt64(this.bytes, this.start + 40);
  }

  get bornHost(): string {
    return this.bornHosts.at(this.start + 48, this.bornHostEnd);
  }

  get storeHost(): string {
    return this.storeHosts.at(this.bornHostEnd + 8, this.header.bodyStart - 16);
  }

  get reconsumeTimes(): number {
    return readInt32(this.bytes, this.header.bodyStart - 16);
  }

  get preparedTransactionOffset(): number {
    return readInt64(this.bytes, this.header.bodyStart - 12);
  }

  get body(): Buffer {
    return this.bytes.subarray(this.header.bodyStart, this.header.bodyEnd);
  }

  /** As they are stored; see `decodeProperties`. */
  get properties(): string {
    return this.bytes.toString('utf8', this.header.propertiesStart, this.header.propertiesEnd);
  }

  private get bornHostEnd(): number {
    return this.start + storeTimestampPosition(this.header.sysFlag);
  }
}
