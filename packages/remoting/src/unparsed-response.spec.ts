import * as fc from 'fast-check';
import type { RemotingCommand, SerializeType } from './command';
import { decodeFrame, encodeFrame, type OutgoingFrame } from './frame';
import { jsonHeaderText, readJsonHeader } from './json-header';
import { relayedRequest, relayedResponse } from './relay';
import { UnparsedResponse } from './unparsed-response';

/** Pieces that change how a header is read, if they are misplaced or not escaped. */
const PIECES = [
  '"',
  '\\',
  ',',
  ':',
  '{',
  '}',
  ' ',
  '\n',
  '\u0001',
  '0',
  '-',
  '1e3',
  '☃',
  '\ud800',
  'null',
  '\\u0061',
  '\\"',
  'a',
  '__proto__',
  'toJSON',
  '"a":"other",',
  '"a":1,',
  '"opaque":7,',
  '"flag":0,',
  '},"extFields":{',
  '","',
];
const piece = fc.constantFrom(...PIECES);
const plain = fc.stringMatching(/^[a-z0-9 {}:,]{0,6}$/);
const text = fc.oneof({ arbitrary: plain, weight: 8 }, { arbitrary: piece, weight: 1 });
const number = fc.oneof({ arbitrary: fc.nat(999), weight: 5 }, { arbitrary: fc.integer(), weight: 1 });
const fields = fc.array(fc.tuple(text, text), { maxLength: 4 }).map((entries) => Object.fromEntries(entries));
const written = fc
  .tuple(number, number, fc.constantFrom(1, 1, 1, 0, 3), fc.option(text, { nil: undefined }), fields)
  .map(([code, opaque, flag, remark, header]) => jsonHeaderText(code, opaque, flag, 479, 'JAVA', remark, header));
const damaged = fc.tuple(written, fc.nat(), fc.nat(2), piece).map(([header, position, removed, inserted]) => {
  const at = position % (header.length + 1);
  return header.slice(0, at) + inserted + header.slice(at + removed);
});
const headers = fc.oneof(written, damaged).map((header) => Buffer.from(header));

function contentOf({ code, opaque, flag, version, language, remark, extFields }: RemotingCommand): unknown {
  return { code, opaque, flag, version, language, remark, fields: Object.entries(extFields) };
}

function frameOf(frame: OutgoingFrame): Buffer {
  const parts: Buffer[] = [];
  encodeFrame(frame, (part) => parts.push(part));
  return Buffer.concat(parts);
}

function relayed(response: RemotingCommand, serializeType: SerializeType): unknown {
  const bytes = frameOf({ ...relayedResponse(response), opaque: 5, flag: 1, serializeType });
  return contentOf(decodeFrame(bytes, 0, bytes.length));
}

it('an unparsed response reads and relays like a parsed one', async () => {
  let unparsedCount = 0;
  const property = fc.property(headers, (header) => {
    const unparsed = UnparsedResponse.read(header, undefined);
    if (unparsed === undefined) return;
    unparsedCount += 1;
    const parsed = readJsonHeader(header, undefined);
    for (const type of ['JSON', 'ROCKETMQ'] as const) expect(relayed(unparsed, type)).toEqual(relayed(parsed, type));
    expect(contentOf(unparsed)).toEqual(contentOf(parsed));
  });
  await fc.assert(property, { numRuns: 1500 });
  expect(unparsedCount).toBeGreaterThan(100);
});

it('agrees with the parser for each piece at each position of a header', () => {
  const usual = jsonHeaderText(0, 12, 1, 479, 'OTHER', 'FOUND', { a: '1', b: '' });
  const variants = PIECES.flatMap((one) => [...`${usual} `].map((_, at) => usual.slice(0, at) + one + usual.slice(at)));
  const accepted = [usual, ...variants].flatMap((variant) => {
    const header = Buffer.from(variant);
    const unparsed = UnparsedResponse.read(header, undefined);
    return unparsed === undefined ? [] : [[contentOf(unparsed), contentOf(readJsonHeader(header, undefined))]];
  });
  expect(accepted.length).toBeGreaterThan(100);
  expect(accepted.map(([unparsed]) => unparsed)).toEqual(accepted.map(([, parsed]) => parsed));
});

it('a relayed request has each field once, with the value that the relay read', () => {
  const ambiguous = '{"extFields":{"b":"first"},"extFields":{"b":"denied","\\u0062":"allowed","e":0,"n":null}}';
  const request = readJsonHeader(Buffer.from(ambiguous), undefined);
  expect(request.extFields).toEqual({ b: 'allowed', e: '0' });
  expect(String(frameOf({ ...relayedRequest(request), opaque: 5, flag: 0 }).subarray(8))).toMatch(
    /^\{"code":0,"extFields":\{"b":"allowed","e":"0"\},"flag":0,"language":"OTHER","opaque":5,[^{]*$/,
  );
});
