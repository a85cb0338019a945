import { BufferReader } from 'protobufjs/light';

/** A thousand messages with fifty properties each have fewer. */
const MAX_FIELDS = 200_000;

/** Reads a request of a bounded number of fields: two bytes make an object, so the largest request would make more than a heap takes. */
export class CountingReader extends BufferReader {
  private fields = 0;

  /** @throws RangeError */
  override tag(): number {
    if (++this.fields > MAX_FIELDS) throw new RangeError(`it has more than ${MAX_FIELDS} fields`);
    return super.tag();
  }
}
