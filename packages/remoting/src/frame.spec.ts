import { nodeChecksums } from '@batonmq/host/internals';
import * as fc from 'fast-check';
import { binaryHeader } from './binary-header';
import type { ExtFields, RemotingCommand } from './command';
import { FrameReader, MAX_FRAME_BYTES, decodeFrame, encodeFrame, type OutgoingFrame } from './frame';
import { isLargeIndex } from './long-keys';
import { relayedRequest } from './relay';
import { RequestSigner } from './signature';
import { jsonHeaderText } from './json-header';

const hex = (text: string): Buffer => Buffer.from(text.replace(/\s/g, ''), 'hex');

const encoded = (frame: OutgoingFrame): Buffer => {
  const parts: Buffer[] = [];
  encodeFrame(frame, (bytes) => parts.push(bytes));
  return Buffer.concat(parts);
};

const framed = (codec: number, header: Buffer | string, body: Buffer | string = ''): Buffer => {
  const start = Buffer.alloc(8);
  start.writeUInt32BE(4 + Buffer.byteLength(header) + Buffer.byteLength(body), 0);
  start.writeUInt32BE(Buffer.byteLength(header), 4);
  start.writeUInt8(codec, 4);
  return Buffer.concat([start, Buffer.from(header), Buffer.from(body)]);
};

const readAll = (chunks: readonly Buffer[], maxFrameBytes?: number): RemotingCommand[] => {
  const reader = new FrameReader(maxFrameBytes);
  const commands: RemotingCommand[] = [];
  for (const chunk of chunks) reader.push(chunk, (command) => commands.push(command));
  return commands;
};

const codeFrom = (work: () => unknown): string => {
  try {
    work();
    return 'ok';
  } catch (error) {
    return (error as { code: string }).code;
  }
};

/** The frames of section 18 of the protocol description, as Java wrote them. */
const workedFrames = {
  'A: 105 in JSON': {
    bytes: hex(`000000a7 000000a3
      7b22636f6465223a3130352c226578744669656c6473223a7b22746f706963223a22546f70696354657374222c22616363657074
      5374616e646172644a736f6e4f6e6c79223a2274727565227d2c22666c6167223a302c226c616e6775616765223a224a41564122
      2c226f7061717565223a372c2273657269616c697a655479706543757272656e74525043223a224a534f4e222c2276657273696f
      6e223a3437397d`),
    command: {
      code: 105,
      opaque: 7,
      flag: 0,
      remark: undefined,
      extFields: { topic: 'TopicTest', acceptStandardJsonOnly: 'true' },
      body: undefined,
      serializeType: 'JSON',
    },
  },
  'B: 105 in binary': {
    bytes: hex(`0000004d 01000049 0069 00 01df 00000007 00000000 00000000 00000034
      0005 746f706963 00000009 546f70696354657374
      0016 6163636570745374616e646172644a736f6e4f6e6c79 00000004 74727565`),
    command: {
      code: 105,
      opaque: 7,
      flag: 0,
      remark: undefined,
      extFields: { topic: 'TopicTest', acceptStandardJsonOnly: 'true' },
      body: undefined,
      serializeType: 'ROCKETMQ',
    },
  },
  'C: answer 17': {
    bytes: hex(`00000078 00000074
      7b22636f6465223a31372c22666c6167223a312c226c616e6775616765223a224a415641222c226f7061717565223a372c227265
      6d61726b223a224e6f20746f706963222c2273657269616c697a655479706543757272656e74525043223a224a534f4e222c2276
      657273696f6e223a3437397d`),
    command: {
      code: 17,
      opaque: 7,
      flag: 1,
      remark: 'No topic',
      extFields: {},
      body: undefined,
      serializeType: 'JSON',
    },
  },
  'D: one-way heartbeat': {
    bytes: hex(`00000066 00000060
      7b22636f6465223a33342c22666c6167223a322c226c616e6775616765223a224a415641222c226f7061717565223a382c227365
      7269616c697a655479706543757272656e74525043223a224a534f4e222c2276657273696f6e223a3437397d 0102`),
    command: {
      code: 34,
      opaque: 8,
      flag: 2,
      remark: undefined,
      extFields: {},
      body: Buffer.from([1, 2]),
      serializeType: 'JSON',
    },
  },
} as const;

describe.each(Object.entries(workedFrames))('worked frame %s', (_name, { bytes, command }) => {
  it('is read', () => {
    expect(decodeFrame(bytes, 0, bytes.length)).toEqual({ ...command, version: 479, language: 'JAVA' });
  });

  it('is written with the same bytes', () => {
    const { code, opaque, flag, remark } = command;
    const fields: ExtFields | undefined = Object.keys(command.extFields).length === 0 ? undefined : command.extFields;
    const header =
      command.serializeType === 'JSON'
        ? jsonHeaderText(code, opaque, flag, 479, 'JAVA', remark, fields)
        : binaryHeader(code, opaque, flag, 479, 'JAVA', remark, fields);
    expect(framed(command.serializeType === 'JSON' ? 0 : 1, header, command.body).toString('hex')).toBe(
      bytes.toString('hex'),
    );
  });

  it('round-trips, except for the language', () => {
    const { extFields, body, ...rest } = command;
    const again = encoded({ ...rest, header: extFields, ...(body === undefined ? {} : { body }) });
    expect(decodeFrame(again, 0, again.length)).toEqual({ ...command, version: 479, language: 'OTHER' });
  });
});

describe('bad frames (21.2 to 21.4)', () => {
  const word = (...values: number[]): Buffer => {
    const bytes = Buffer.alloc(4 * values.length);
    values.forEach((value, index) => bytes.writeUInt32BE(value >>> 0, 4 * index));
    return bytes;
  };
  it.each([
    ['length 0', word(0), 'FRAME_MALFORMED'],
    ['length 3', word(3), 'FRAME_MALFORMED'],
    ['length 4: no header at all', word(4, 0), 'HEADER_MALFORMED'],
    ['length 5 with a header of 2', Buffer.concat([word(5, 2), Buffer.from('{')]), 'FRAME_MALFORMED'],
    ['the largest length waits for its bytes', word(16777212), 'ok'],
    ['one more is rejected before any byte of it', word(16777213), 'FRAME_TOO_LARGE'],
    ['length 0x80000000', word(0x80000000), 'FRAME_TOO_LARGE'],
    ['length 0xFFFFFFFF', word(0xffffffff), 'FRAME_TOO_LARGE'],
    ['header one longer than the frame', word(8, 5, 0), 'FRAME_MALFORMED'],
    ['no header, JSON', word(8, 0, 0), 'HEADER_MALFORMED'],
    ['no header, binary', word(8, 0x01000000, 0), 'HEADER_MALFORMED'],
    ['type 2', framed(2, '{}'), 'FRAME_MALFORMED'],
    ['type 255', framed(255, '{}'), 'FRAME_MALFORMED'],
    ['HTTP', Buffer.from('GET / HTTP/1.1\r\n\r\n'), 'FRAME_TOO_LARGE'],
    ['TLS', hex('16030100 c8010000 c40303'), 'FRAME_TOO_LARGE'],
  ])('%s', (_name, bytes, expected) => {
    expect(codeFrom(() => readAll([bytes]))).toBe(expected);
    expect(codeFrom(() => readAll([...bytes].map((byte) => Buffer.from([byte]))))).toBe(expected);
  });

  it('tells a gRPC client where to connect', () => {
    expect(() => readAll([Buffer.from('PRI * HTTP/2.0\r\n')])).toThrow(/gRPC client to the grpcServerPort of a proxy/);
  });

  it('a header that fills the frame leaves no body', () => {
    expect(readAll([framed(0, '{}')])[0]).toMatchObject({ code: 0, body: undefined });
  });

  it('does not send a frame that the other side would reject', () => {
    const body = Buffer.alloc(MAX_FRAME_BYTES);
    expect(codeFrom(() => encoded({ code: 1, opaque: 1, flag: 0, body }))).toBe('FRAME_TOO_LARGE');
    expect(codeFrom(() => encoded({ code: 1, opaque: 1, flag: 0, header: { x: 'y'.repeat(MAX_FRAME_BYTES) } }))).toBe(
      'FRAME_TOO_LARGE',
    );
  });
});

describe('properties', () => {
  const name = fc
    .string({ unit: 'grapheme', minLength: 1, maxLength: 20 })
    .filter((text) => text !== '__proto__' && !isLargeIndex(text));
  /** The binary header has a 16-bit code, so these values decode as pop request codes. */
  const isShortForPop = (code: number): boolean => (code >= 3442 && code <= 3448) || code === 3543;
  const outgoing = fc.record({
    code: fc.integer({ min: -0x8000, max: 0x7fff }).filter((code) => !isShortForPop(code)),
    opaque: fc.integer(),
    flag: fc.integer(),
    remark: fc.option(fc.string({ unit: 'grapheme', minLength: 1 }), { nil: undefined }),
    header: fc.dictionary(name, fc.string({ unit: 'grapheme', minLength: 1 })),
    body: fc.oneof(
      fc.uint8Array({ minLength: 1, maxLength: 6000 }).map((bytes) => Buffer.from(bytes)),
      fc.array(
        fc.uint8Array({ minLength: 1, maxLength: 3000 }).map((bytes) => Buffer.from(bytes)),
        { minLength: 1, maxLength: 3 },
      ),
      fc.constant(undefined),
    ),
    serializeType: fc.constantFrom('JSON' as const, 'ROCKETMQ' as const),
  });
  const expected = ({ header, body, ...rest }: OutgoingFrame) => ({
    ...rest,
    extFields: header,
    body: Array.isArray(body) ? Buffer.concat(body) : body,
    version: 479,
    language: 'OTHER',
  });

  it('a frame round-trips in both serialize types', async () => {
    await fc.assert(
      fc.property(outgoing, (frame) => {
        expect(readAll([encoded(frame)])).toEqual([expected(frame)]);
      }),
    );
  });

  it('many frames in one read, or split anywhere (21.1)', async () => {
    await fc.assert(
      fc.property(
        fc.array(outgoing, { minLength: 1, maxLength: 4 }),
        fc.iterator(fc.nat(3000), { minLength: Infinity }),
        (frames, cuts) => {
          const bytes = Buffer.concat(frames.map(encoded));
          const chunks: Buffer[] = [];
          for (let at = 0; at < bytes.length;) {
            const next = at + 1 + (cuts.next().value as number);
            chunks.push(bytes.subarray(at, next));
            at = next;
          }
          expect(readAll([bytes])).toEqual(frames.map(expected));
          expect(readAll(chunks)).toEqual(frames.map(expected));
        },
      ),
      { numRuns: 50 },
    );
  });

  it.each(Object.entries(workedFrames))('%s, split at every position, and byte by byte', (_name, { bytes }) => {
    const whole = readAll([bytes]);
    for (let at = 1; at < bytes.length; at += 1) {
      expect(readAll([bytes.subarray(0, at), bytes.subarray(at)])).toEqual(whole);
    }
    expect(readAll([...bytes].map((byte) => Buffer.from([byte])))).toEqual(whole);
  });

  it('frames assembled from several reads do not alias them', () => {
    const bytes = Buffer.from(workedFrames['D: one-way heartbeat'].bytes);
    const chunks = [Buffer.from(bytes.subarray(0, 50)), Buffer.from(bytes.subarray(50))];
    const [command] = readAll(chunks);
    for (const chunk of chunks) chunk.fill(0xdb);
    expect(command?.body).toEqual(Buffer.from([1, 2]));
  });

  it('random bytes cause only typed errors', async () => {
    const typed = ['ok', 'FRAME_TOO_LARGE', 'FRAME_MALFORMED', 'HEADER_MALFORMED'];
    const anything = fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes));
    await fc.assert(fc.property(anything, (bytes) => typed.includes(codeFrom(() => readAll([bytes])))));
    await fc.assert(
      fc.property(anything, fc.constantFrom(0, 1), (header, codec) =>
        typed.includes(codeFrom(() => readAll([framed(codec, header)]))),
      ),
    );
    const damaged = fc.tuple(outgoing, fc.nat(), fc.nat(255));
    await fc.assert(
      fc.property(damaged, ([frame, where, value]) => {
        const bytes = encoded(frame);
        bytes[where % bytes.length] = value;
        return typed.includes(codeFrom(() => readAll([bytes])));
      }),
    );
  });
});

describe('untrusted length fields', () => {
  it('a partial frame allocates for received bytes, not for its declared length', () => {
    const rooms: number[] = [];
    const reader = new FrameReader(undefined, (bytes) => void rooms.push(bytes));
    const length = MAX_FRAME_BYTES - 4;
    const start = Buffer.alloc(12);
    start.writeUInt32BE(length);
    reader.push(start, () => {});
    expect(Math.max(...rooms)).toBeLessThanOrEqual(16 * 1024);
    for (let sent = 12; sent < 1_000_000; sent += 60_000) reader.push(Buffer.alloc(60_000), () => {});
    expect(Math.max(...rooms)).toBeLessThanOrEqual(1_100_000);
  });

  it('a relay passes on the reads of a large body, and joins them only for a reader of the body', () => {
    const body = Buffer.from(Array.from({ length: 50_000 }, (_, at) => at % 251));
    const signer = new RequestSigner(nodeChecksums);
    const request = signer.sign(
      { accessKey: 'a user with a rather long name', secretKey: 'secret' },
      { code: 1, body },
    );
    const bytes = encoded({ ...request, opaque: 1, flag: 0 });
    const receive = (step: number): RemotingCommand => {
      const reader = new FrameReader(undefined, undefined, true);
      const commands: RemotingCommand[] = [];
      for (let at = 0; at < bytes.length; at += step) {
        reader.push(bytes.subarray(at, at + step), (command) => void commands.push(command));
      }
      return commands[0] as RemotingCommand;
    };
    const verify = (command: RemotingCommand) => signer.verify(Buffer.from('secret'), command, () => true);
    const chunksOf = (command: RemotingCommand) => [relayedRequest(command).body ?? []].flat();

    const command = receive(20_000);
    expect(verify(command)).toBe('valid');
    expect(chunksOf(command).map(({ buffer }) => buffer === bytes.buffer)).toEqual([true, true, true]);
    expect(encoded({ ...relayedRequest(command), opaque: 1, flag: 0 }).equals(bytes)).toBe(true);
    expect({ ...command }.body?.equals(body)).toBe(true);
    expect(chunksOf({ ...command, body: undefined })).toEqual([]);

    const trickled = chunksOf(receive(3));
    expect([trickled.length < 100, Buffer.concat(trickled).equals(body)]).toEqual([true, true]);
    bytes.fill(255, bytes.length - 1);
    expect(verify(receive(20_000))).toBe('wrong');
  });

  it('any frame is reassembled from any split, and its memory is released', () => {
    const body = Buffer.from(Array.from({ length: 300_000 }, (_, at) => at % 251));
    const bytes = Buffer.concat([
      encoded({ code: 1, opaque: 1, flag: 0, body }),
      encoded({ code: 2, opaque: 2, flag: 0 }),
    ]);
    for (const step of [1021, 16_384, 65_536, 299_999]) {
      let room = 0;
      const reader = new FrameReader(undefined, (now) => {
        room = now;
      });
      const bodies: (Buffer | undefined)[] = [];
      for (let at = 0; at < bytes.length; at += step) {
        reader.push(bytes.subarray(at, at + step), (command) => void bodies.push(command.body));
      }
      expect([room, bodies.length, bodies[0]?.equals(body)]).toEqual([0, 2, true]);
    }
  });

  it('a header of more than 256 KiB is neither read nor sent', () => {
    const fields = Object.fromEntries(Array.from({ length: 30_000 }, (_, at) => [`k${at}`, 'v']));
    const header = JSON.stringify({ code: 1, extFields: fields });
    expect(codeFrom(() => readAll([framed(0, header)]))).toBe('HEADER_TOO_LARGE');
    expect(codeFrom(() => encoded({ code: 1, opaque: 1, flag: 0, header: fields }))).toBe('HEADER_TOO_LARGE');
    const properties = '\u0001'.repeat(32_767);
    expect(readAll([encoded({ code: 1, opaque: 1, flag: 0, header: { i: properties } })])[0]?.extFields['i']).toBe(
      properties,
    );
  });
});

it.each([
  [1, false],
  [5000, false],
  [200_000, true],
])('slices of %i B keep a buffer of 1 MiB until they are sent: %s', (bytes, isKept) => {
  const backing = Buffer.alloc(1 << 20, 'abc');
  const body = [backing.subarray(0, bytes), backing.subarray(-bytes)];
  const parts: Buffer[] = [];
  const onFlushed = jest.fn();
  encodeFrame({ code: 0, opaque: 1, flag: 1, body }, (part) => parts.push(part), onFlushed);
  expect(parts.some(({ buffer }) => buffer === backing.buffer)).toBe(isKept);
  expect(onFlushed).toHaveBeenCalledTimes(isKept ? 0 : 1);
  expect(
    Buffer.concat(parts)
      .subarray(-2 * bytes)
      .equals(Buffer.concat(body)),
  ).toBe(true);
});
