import { BufferReader } from 'protobufjs/light';

/** For all strings of a request together. Unlike message bodies, they are copied, validated and split. */
const MAX_CHARACTERS = 4 * 1024 * 1024;

/**
 * Limits the fields and text per request. Two bytes can decode to an object, so a large request could exhaust the heap.
 * Its methods throw RangeError.
 */
export class CountingReader extends BufferReader {
  private fields = 0;
  private characters = 0;

  constructor(
    bytes: Buffer,
    private readonly maxFields: number,
  ) {
    super(bytes);
  }

  override tag(): number {
    this.countFields(1);
    return super.tag();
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
    return text;
  }

  private countFields(count: number): void {
    this.fields += count;
    if (this.fields > this.maxFields) throw new RangeError(`it has more than ${this.maxFields} fields`);
  }
}
