import { MAX_KEY_LENGTH } from '@batonmq/remoting/internals';
import { BufferReader, Type } from 'protobufjs/light';

/** For all strings of a request together. Unlike message bodies, they are copied, validated and split. */
const MAX_CHARACTERS = 4 * 1024 * 1024;
/** Approximate memory of a field, with what handlers derive from it. */
const FIELD_BYTES = 256;
/** Maps are decoded to objects, and V8 allocates up to 1,024 elements for a key that is an array index. */
const INDEX_KEY_BYTES = 16 * 1024;
const MAP_KEY_TAG = 0x0a;
const LENGTH_DELIMITED = 2;
const MAX_INDEX_KEYS = 4096;
const MAX_VARINT_BYTES = 10;
/** In UTF-8, per UTF-16 code unit. */
const MAX_CHARACTER_BYTES = 3;

/**
 * Limits the fields and text per request. Two bytes can decode to an object, so a large request could exhaust the heap.
 * Its methods throw RangeError.
 */
export class CountingReader extends BufferReader {
  private fields = 0;
  private characters = 0;
  private indexKeys = 0;
  private isMapKey = false;
  /** The messages around the current position, innermost last. A map entry has no type. */
  private readonly enclosing: { readonly type: Type | undefined; readonly end: number }[];

  constructor(
    bytes: Buffer,
    private readonly maxFields: number,
    type: Type,
  ) {
    super(bytes);
    this.enclosing = [{ type, end: Infinity }];
  }

  /** Estimated memory of what has been read, without message bodies, which alias the input. */
  get decodedBytes(): number {
    return this.fields * FIELD_BYTES + 2 * this.characters + this.indexKeys * INDEX_KEY_BYTES;
  }

  override tag(): number {
    this.countFields(1);
    const { enclosing } = this;
    while (this.pos >= (enclosing.at(-1)?.end ?? Infinity)) enclosing.pop();
    const tag = super.tag();
    const type = enclosing.at(-1)?.type;
    // On the wire, a map key looks like any other first field, such as a message's tag. Only the schema tells them
    // apart.
    this.isMapKey = type === undefined && tag === MAP_KEY_TAG;
    const field = (tag & 7) === LENGTH_DELIMITED ? type?.fieldsById[tag >>> 3] : undefined;
    if (field?.map) enclosing.push({ type: undefined, end: this.nextEnd() });
    else if (field?.resolvedType instanceof Type) enclosing.push({ type: field.resolvedType, end: this.nextEnd() });
    return tag;
  }

  /** The elements of a packed list have no tags. */
  override int32s(array?: number[]): number[] {
    const least = Math.floor(this.nextLength() / MAX_VARINT_BYTES);
    this.countFields(least);
    const all = super.int32s(array);
    this.countFields(all.length - least);
    return all;
  }

  override stringVerify(): string {
    // Decoding the largest request as text takes seconds.
    this.checkText(this.nextLength() / MAX_CHARACTER_BYTES);
    const text = super.stringVerify();
    this.checkText(text.length);
    this.characters += text.length;
    if (this.isMapKey && text.length > MAX_KEY_LENGTH) {
      throw new RangeError(`it has a name of more than ${MAX_KEY_LENGTH} characters`);
    }
    if (this.isMapKey && /^\d{1,7}$/.test(text) && ++this.indexKeys > MAX_INDEX_KEYS) {
      throw new RangeError(`it has more than ${MAX_INDEX_KEYS} numeric property names`);
    }
    return text;
  }

  /** The library skips a varint of any length, but reads at most ten bytes. */
  override skip(length?: number): this {
    if (length === undefined) this.uint32();
    else super.skip(length);
    return this;
  }

  private nextEnd(): number {
    const { pos } = this;
    const end = this.uint32() + this.pos;
    this.pos = pos;
    return end;
  }

  private nextLength(): number {
    const { pos } = this;
    const length = this.uint32();
    this.pos = pos;
    return Math.min(length, this.len - pos);
  }

  private checkText(characters: number): void {
    if (this.characters + characters > MAX_CHARACTERS) {
      throw new RangeError(`it has more than ${MAX_CHARACTERS} characters of text`);
    }
  }

  private countFields(count: number): void {
    this.fields += count;
    if (this.fields > this.maxFields) throw new RangeError(`it has more than ${this.maxFields} fields`);
  }
}
