/** The characters of a slice, roughly. Encoding, checksumming and writing it takes about a millisecond. */
const SLICE_LENGTH = 256 << 10;
const ELEMENTS_PER_PIECE = 256;
/** Large tables are near the top of a value. Anything deeper is encoded at once, which is much faster. */
const MAX_DEPTH = 3;

/**
 * Encodes plain data as JSON in UTF-8, a slice at a time, so that the caller can yield between the slices. The value
 * must not change meanwhile. Yields at least one slice, and only one for a small value.
 */
export function* jsonSlices(value: object | number): Generator<Buffer> {
  let slice = '';
  for (const piece of piecesOf(value, 0)) {
    if (slice.length >= SLICE_LENGTH) {
      yield Buffer.from(slice);
      slice = '';
    }
    slice += piece;
  }
  yield Buffer.from(slice);
}

function* piecesOf(value: unknown, depth: number): Generator<string> {
  if (typeof value === 'string' && value.length > SLICE_LENGTH) {
    yield* piecesOfString(value);
  } else if (typeof value !== 'object' || value === null || depth === MAX_DEPTH || 'toJSON' in value) {
    yield JSON.stringify(value) ?? 'null';
  } else if (Array.isArray(value)) {
    yield* piecesOfArray(value, depth);
  } else {
    yield* piecesOfObject(value, depth);
  }
}

/** A surrogate pair that is split becomes two escapes, which are decoded as that pair again. */
function* piecesOfString(text: string): Generator<string> {
  yield '"';
  for (let at = 0; at < text.length; at += SLICE_LENGTH) yield contentOf(text.slice(at, at + SLICE_LENGTH));
  yield '"';
}

function* piecesOfArray(elements: readonly unknown[], depth: number): Generator<string> {
  const isLong = elements.length > ELEMENTS_PER_PIECE;
  yield '[';
  for (let at = 0; at < elements.length; at += isLong ? ELEMENTS_PER_PIECE : 1) {
    if (at > 0) yield ',';
    if (isLong) yield contentOf(elements.slice(at, at + ELEMENTS_PER_PIECE));
    else yield* piecesOf(elements[at], depth + 1);
  }
  yield ']';
}

function* piecesOfObject(object: object, depth: number): Generator<string> {
  let separator = '';
  yield '{';
  for (const [key, member] of Object.entries(object)) {
    if (member === undefined) continue;
    yield `${separator}${JSON.stringify(key)}:`;
    yield* piecesOf(member, depth + 1);
    separator = ',';
  }
  yield '}';
}

/** The JSON between the quotes or brackets. */
const contentOf = (value: string | readonly unknown[]): string => JSON.stringify(value).slice(1, -1);
