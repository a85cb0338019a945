import { MAX_KEY_LENGTH } from '@batonmq/remoting/internals';
import { BufferReader } from 'protobufjs/light';

/** For all strings of a request together. Unlike message bodies, they are copied, validated and split. */
const MAX_CHARACTERS = 4 * 1024 * 1024;
/** Approximate memory of a field, with what handlers derive from it. */
const FIELD_BYTES = 256;
/** Maps are decoded to objects, and V8 allocates up to 1,024 elements for a key that is an array index. */
const INDEX_KEY_BYTES = 16 * 1024;
const MAP_KEY_TAG = 0x0a;
const MAX_INDEX_KEYS = 4096;

/**
 * Limits the fields and text per request. Two bytes can decode to an object, so a large request could exhaust the heap.
 * Its methods throw RangeError.
 */
export class CountingReader extends BufferReader {
  private fields = 0;
  private characters = 0;
  private indexKeys = 0;
  private lastTag = 0;

  constructor(
    bytes: Buffer,
    private readonly maxFields: number,
  ) {
    super(bytes);
  }

  /** Estimated memory of what has been read, without message bodies, which alias the input. */
  get decodedBytes(): number {
    return this.fields * FIELD_BYTES + 2 * this.characters + this.indexKeys * INDEX_KEY_BYTES;
  }

  override tag(): number {
    this.countFields(1);
    return (this.lastTag = super.tag());
  }

  /** The elements of a packed list have no tags. */
  override int32s(array?: number[]): number[] {
    const all = super.int32s(array);
    this.countFields(all.length);
    return all;
  }

  override stringVerify(): string {
    const text = super.stringVerify();
    this.characters += text.length;
    if (this.characters > MAX_CHARACTERS) throw new RangeError(`it has more than ${MAX_CHARACTERS} characters of text`);
    if (this.lastTag === MAP_KEY_TAG && text.length > MAX_KEY_LENGTH)
      throw new RangeError(`it has a name of more than ${MAX_KEY_LENGTH} characters`);
    if (this.lastTag === MAP_KEY_TAG && /^\d{1,7}$/.test(text) && ++this.indexKeys > MAX_INDEX_KEYS)
      throw new RangeError(`it has more than ${MAX_INDEX_KEYS} numeric property names`);
    return text;
  }

  private countFields(count: number): void {
    this.fields += count;
    if (this.fields > this.maxFields) throw new RangeError(`it has more than ${this.maxFields} fields`);
  }
}
