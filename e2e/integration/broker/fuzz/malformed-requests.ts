import { decodeFrame, encodeFrame, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import { Prng } from '@batonmq/simulator';
import { Mutator } from '@batonmq/simulator/internals';

/** Edge-case values for header fields. */
const VALUES = [
  '',
  ' ',
  '0',
  '-1',
  '1.5',
  'true',
  'null',
  'NaN',
  '2147483647',
  '-9223372036854775808',
  '9007199254740993',
  '1e999',
  '__proto__',
  'constructor',
  '%RETRY%',
  '../../x',
  '{"a":1}',
  '[]',
  'a b,c;d:e@f',
  'x'.repeat(300),
  '\u0001\u0002',
];

/**
 * Mutates recorded requests. Half get missing, invalid or foreign header fields and a corrupt body; the other half get
 * random byte changes, after which few still decode.
 */
export class MalformedRequests {
  private readonly prng: Prng;
  private readonly bytes: Mutator;
  private readonly bodies: Mutator;
  private opaque = 1;

  constructor(
    seed: number,
    private readonly samples: readonly RemotingCommand[],
  ) {
    this.prng = new Prng(seed);
    this.bytes = new Mutator(
      seed,
      samples.map((one) => frameOf(one).subarray(4)),
    );
    const bodies = samples.flatMap(({ body }) => (body === undefined ? [] : [body]));
    this.bodies = new Mutator(seed, bodies.length === 0 ? [Buffer.from('{}')] : bodies);
  }

  /** A mutated frame and its request code; undefined if it does not decode as a request. */
  next(): { readonly frame: Buffer; readonly code: number } | undefined {
    if (this.prng.int(2) === 0) return readRequest(this.bytes.next());
    const sample = this.any(this.samples);
    const body = this.prng.int(3) === 0 ? this.bodies.next() : sample.body;
    const extFields = this.change(sample.extFields);
    return { frame: frameOf({ ...sample, extFields, body, opaque: this.opaque++ }), code: sample.code };
  }

  private change(fields: ExtFields): ExtFields {
    const changed: ExtFields = { ...fields };
    const names = Object.keys(changed);
    for (let left = this.prng.int(3); left > 0 && names.length > 0; left -= 1) {
      const name = this.any(names);
      const others = this.any(this.samples).extFields;
      if (this.prng.int(4) === 0) delete changed[name];
      else changed[name] = this.prng.int(3) === 0 ? (others[name] ?? this.any(names)) : this.any(VALUES);
    }
    return changed;
  }

  private any<T>(list: readonly T[]): T {
    return list[this.prng.int(list.length)] as T;
  }
}

/** Decodes a request from a frame without its length prefix. */
function readRequest(bytes: Buffer): { readonly frame: Buffer; readonly code: number } | undefined {
  const frame = Buffer.concat([Buffer.alloc(4), bytes]);
  frame.writeUInt32BE(bytes.length);
  try {
    const { code, flag } = decodeFrame(frame, 0, frame.length);
    return (flag & 1) === 0 ? { frame, code } : undefined;
  } catch {
    return undefined;
  }
}

export function frameOf({ code, opaque, flag, extFields: header, body }: RemotingCommand): Buffer {
  const pieces: Buffer[] = [];
  encodeFrame({ code, opaque, flag, header, ...(body === undefined ? {} : { body }) }, (piece) => pieces.push(piece));
  return Buffer.concat(pieces);
}
