import type { ExtFields, SerializeType } from './command';
import { decodeFrame, encodeFrame } from './frame';
import { flag, header, int32, int64, optional, orElse, text, timeBound, type HeaderOf } from './header';

const All = header('All', {
  name: text(),
  count: int32(),
  offset: int64(),
  isOn: flag(false),
  wasOn: flag(true),
  note: optional(text()),
  limit: optional(int32()),
  isThere: optional(flag(false)),
  tries: orElse(int32(), 16),
});

const required = { name: 'n', count: '1', offset: '2' };

describe('a declared header', () => {
  it('has a type, a reader and a writer', () => {
    const value: HeaderOf<typeof All> = { name: 'n', count: 1, offset: 2 ** 52, isOn: true, wasOn: false, tries: 3 };
    const fields = All.encode(value);
    expect(fields).toEqual(value);
    expect(All.decode(fields)).toEqual(value);
  });

  it('has defaults for what may be absent', () => {
    expect(All.decode(required)).toEqual({ name: 'n', count: 1, offset: 2, isOn: false, wasOn: true, tries: 16 });
  });

  it.each<[string, Record<string, string>, Partial<HeaderOf<typeof All>>]>([
    ['signs', { count: '+5', offset: '-9007199254740991' }, { count: 5, offset: -9007199254740991 }],
    ['limits of int32', { count: '-2147483648' }, { count: -2147483648 }],
    ['true in any case', { isOn: 'TRUE', wasOn: 'True' }, { isOn: true, wasOn: true }],
    ['everything else is false', { isOn: '0', wasOn: 'yes' }, { isOn: false, wasOn: false }],
    ["the C++ client's 1", { isOn: '1' }, { isOn: true }],
    ['empty text is text', { name: '', note: '' }, { name: '', note: '' }],
    ['optional numbers that do not parse are absent', { limit: '1.0' }, { limit: undefined }],
    ['numbers that do not parse have their default', { tries: 'many' }, { tries: 16 }],
    ['an optional flag that is there', { isThere: 'no' }, { isThere: false }],
    ['unknown names', { unknown: 'x' }, {}],
  ])('reads %s', (_name, fields, expected) => {
    expect(All.decode({ ...required, ...fields })).toMatchObject(expected);
  });

  it.each([
    ['name', {}, 'All: field name is missing'],
    ['count', { count: ' 1' }, 'All: field count cannot be " 1"'],
    ['count', { count: '2147483648' }, 'All: field count cannot be "2147483648"'],
    ['count', { count: '0x10' }, 'All: field count cannot be "0x10"'],
    ['count', { count: '' }, 'All: field count cannot be ""'],
    ['offset', { offset: '9007199254740993' }, 'All: field offset cannot be "9007199254740993"'],
  ])('names the field that is wrong: %s %j', (missing, fields, message) => {
    const given = Object.keys(fields).length === 0 ? { ...required, [missing]: undefined } : { ...required, ...fields };
    expect(() => All.decode(given)).toThrow(expect.objectContaining({ code: 'FIELD_MISSING', message }));
  });
});

describe.each<SerializeType>(['JSON', 'ROCKETMQ'])('typed values and their text in a %s frame', (serializeType) => {
  function onTheWire(header: ExtFields): ExtFields {
    let fields: ExtFields = {};
    encodeFrame({ code: 1, opaque: 1, flag: 0, header, serializeType }, (bytes) => {
      fields = decodeFrame(bytes, 0, bytes.length).extFields;
    });
    return fields;
  }

  it('cannot inject fields, whatever a JavaScript caller passes', () => {
    const text = '0","topic":"other';
    expect(onTheWire({ queueId: [text] as never })).toEqual({ queueId: text });
  });

  it.each([0, -1, 2 ** 31 - 1, 2 ** 31, -(2 ** 31) - 1, 2 ** 53, 2 ** 64, 1e21, 0.5, NaN, Infinity, true, false])(
    'are accepted and rejected alike: %s',
    (value) => {
      const written = onTheWire({ value })['value'];
      expect(written).toBe(String(value));
      for (const { read } of [text(), int32(), int64(), timeBound(), flag(true)]) {
        expect(read(value)).toBe(read(written));
      }
    },
  );
});

it.each([
  ['9223372036854775807', Number.MAX_SAFE_INTEGER],
  ['-9223372036854775808', Number.MIN_SAFE_INTEGER],
  ['1700000000000', 1_700_000_000_000],
  ['99999999999999999999', undefined],
  ['soon', undefined],
])('a time as a bound: %s', (text, value) => {
  expect(timeBound().read(text)).toBe(value);
});

it.each<[string, number | undefined]>([
  ['007', 7],
  ['+7', 7],
  ['-7', -7],
  ['999999999999999', 999_999_999_999_999],
  ['9007199254740991', Number.MAX_SAFE_INTEGER],
  ['9007199254740992', undefined],
  ['', undefined],
  ['7 ', undefined],
  ['1e3', undefined],
  ['1:', undefined],
])('reads the integer %j as %s', (digits, expected) => expect(int64().read(digits)).toBe(expected));
