import { deflateSync } from 'node:zlib';
import { nodeCompression, runToCompletion } from '@batonmq/host/internals';
import { MAX_SYNC_JSON_BYTES } from '@batonmq/remoting/internals';
import { readRegistrationBody, type BodyForm } from './registration-body';

const form = { compressed: false, version: 479, wallMs: 99 };
const read = (body: Buffer | string | undefined, how: Partial<BodyForm> = {}) =>
  runToCompletion(
    readRegistrationBody(typeof body === 'string' ? Buffer.from(body) : body, { ...form, ...how }, nodeCompression),
  );

const MAX_TOPICS = 200_000;
const MAX_MAPPINGS = 20_000;
const MAX_QUEUES = 65_536;
const MAX_MAPPED_QUEUES = 500_000;

/** An object with the keys 0 to `count - 1`. */
const numbered = (count: number, value: unknown): object => Object.assign({}, Array<unknown>(count).fill(value));

const T = { topic: 'T', readQueueNums: 4, writeQueueNums: 4, perm: 6, topicSysFlag: 0 };

describe('a plain registration body', () => {
  it.each([
    [
      'absent',
      undefined,
      { version: { counter: 0, stateVersion: 0, timestamp: 0 }, topics: [], filterServers: undefined },
    ],
    ['{}', '{}', { version: { counter: 0, stateVersion: 0, timestamp: 99 }, topics: [], filterServers: undefined }],
    ['filter servers that are not texts', '{"filterServerList":["f:1",{}]}', { filterServers: ['f:1'] }],
    [
      'null and empty numbers',
      '{"topicConfigTable":{"T":{"perm":null,"readQueueNums":""}}}',
      { topics: [{ perm: 6, readQueueNums: 16 }] },
    ],
    ['a null mapping', '{"topicConfigSerializeWrapper":{"topicQueueMappingInfoMap":{"T":null}}}', { mappings: [] }],
    ['filterServerList empty', '{"filterServerList":[]}', { filterServers: [] }],
    ['filterServerList with items', '{"filterServerList":["f:1","f:2"]}', { filterServers: ['f:1', 'f:2'] }],
    [
      'explicit nulls',
      '{"filterServerList":null,"topicConfigSerializeWrapper":{"dataVersion":null,"topicConfigTable":{"T":null},"topicQueueMappingInfoMap":null}}',
      { version: { counter: 0, stateVersion: 0, timestamp: 99 }, topics: [], mappings: [], filterServers: undefined },
    ],
    [
      'unknown members',
      '{"x":1,"topicConfigSerializeWrapper":{"y":[],"topicConfigTable":{"T":{"z":{},"perm":6,"readQueueNums":4,"topicName":"T","topicSysFlag":0,"writeQueueNums":4}}}}',
      { topics: [T] },
    ],
    [
      'members left out',
      '{"topicConfigSerializeWrapper":{"topicConfigTable":{"T":{}}}}',
      { topics: [{ ...T, readQueueNums: 16, writeQueueNums: 16 }] },
    ],
    [
      '4.9: no stateVersion',
      '{"topicConfigSerializeWrapper":{"dataVersion":{"counter":3,"timestamp":1700000000000}}}',
      { version: { counter: 3, stateVersion: 0, timestamp: 1700000000000 } },
    ],
    [
      'before 3.0.11: the bare table',
      '{"dataVersion":{"counter":1,"timestamp":2},"topicConfigTable":{"T":{"perm":6,"readQueueNums":4,"writeQueueNums":4}}}',
      { topics: [T] },
    ],
    [
      'bare integer keys in mappings',
      '{"topicConfigSerializeWrapper":{"topicQueueMappingInfoMap":{"T":{"bname":"b","currIdMap":{0:1}}}}}',
      { mappings: [{ topic: 'T', brokerName: 'b', info: { bname: 'b', currIdMap: { '0': 1 }, topic: 'T' } }] },
    ],
    [
      'a topic with the name of an object member',
      '{"topicConfigSerializeWrapper":{"topicConfigTable":{"__proto__":{}}}}',
      { topics: [expect.objectContaining({ topic: '__proto__' })] },
    ],
  ])('%s', (_name, body, expected) => {
    expect(read(body)).toMatchObject(expected);
  });

  it.each([
    ['topics', () => ({ topicConfigTable: numbered(MAX_TOPICS + 1, null) })],
    ['mappings', () => ({ topicQueueMappingInfoMap: numbered(MAX_MAPPINGS + 1, null) })],
    [
      'queues in a mapping',
      () => ({ topicQueueMappingInfoMap: { T: { bname: 'b', currIdMap: numbered(MAX_QUEUES + 1, 0) } } }),
    ],
  ])('is rejected with too many %s', (_what, wrapper) => {
    const body = JSON.stringify({ topicConfigSerializeWrapper: wrapper() });

    expect(() => read(body)).toThrow(expect.objectContaining({ code: 'REGISTRATION_MALFORMED' }));
  });

  it('leaves out the fields of a mapping that are null or have the wrong type', () => {
    const topicQueueMappingInfoMap = { T: { bname: 'b', epoch: null, dirty: {}, scope: [] } };

    const [kept] = read(JSON.stringify({ topicConfigSerializeWrapper: { topicQueueMappingInfoMap } })).mappings;

    expect(kept?.info).toEqual({ bname: 'b', topic: 'T', currIdMap: {} });
  });

  it('keeps only the known fields of a mapping', () => {
    const info = { bname: 'b', topic: 'T', currIdMap: { 0: 1 }, epoch: 5, dirty: false, scope: 's', totalQueues: 8 };
    const [kept] = read(
      JSON.stringify({
        topicConfigSerializeWrapper: { topicQueueMappingInfoMap: { T: { ...info, more: [{ $ref: '$' }] } } },
      }),
    ).mappings;
    expect(kept?.info).toEqual(info);
  });

  it.each([
    ['not JSON', 'nonsense', 'BODY_MALFORMED'],
    ['null', 'null', 'REGISTRATION_MALFORMED'],
    ['a number', '1', 'REGISTRATION_MALFORMED'],
    ['an array', '[]', 'REGISTRATION_MALFORMED'],
    ['a table that is a list', '{"topicConfigSerializeWrapper":{"topicConfigTable":[]}}', 'REGISTRATION_MALFORMED'],
    [
      'an invalid number',
      '{"topicConfigSerializeWrapper":{"topicConfigTable":{"T":{"perm":"rw"}}}}',
      'REGISTRATION_MALFORMED',
    ],
    [
      'a mapping without a broker name',
      '{"topicConfigSerializeWrapper":{"topicQueueMappingInfoMap":{"T":{}}}}',
      'REGISTRATION_MALFORMED',
    ],
  ])('is rejected: %s', (_name, body, code) => {
    expect(() => read(body)).toThrow(expect.objectContaining({ code }));
  });
});

describe('a compressed registration body (18.7)', () => {
  const piece = (text: string): Buffer => Buffer.concat([int(Buffer.byteLength(text)), Buffer.from(text)]);
  const int = (value: number): Buffer => {
    const bytes = Buffer.alloc(4);
    bytes.writeInt32BE(value);
    return bytes;
  };
  const start = [
    piece('{"counter":7,"stateVersion":2,"timestamp":5}'),
    int(2),
    piece('T 4 8 6 SINGLE_TAG {}'),
    piece('U 1 1 4 SINGLE_TAG {"a":"b c"}'),
    piece('["f:1"]'),
  ];
  const mappings = [int(1), piece('{"bname":"b","topic":"T"}')];
  const zlib = (sections: Buffer[]): Buffer => deflateSync(Buffer.concat(sections));
  const expected = {
    version: { counter: 7, stateVersion: 2, timestamp: 5 },
    topics: [
      { topic: 'T', readQueueNums: 4, writeQueueNums: 8, perm: 6, topicSysFlag: undefined },
      { topic: 'U', readQueueNums: 1, writeQueueNums: 1, perm: 4, topicSysFlag: undefined },
    ],
    filterServers: ['f:1'],
  };

  it.each([
    ['4.9.7, no mappings', start, { compressed: true, version: 407 }, 0],
    ['4.9.7 ends before what looks like mappings', [...start, ...mappings], { compressed: true, version: 407 }, 0],
    ['5.x with mappings', [...start, ...mappings], { compressed: true, version: 479 }, 1],
    ['5.0.0, the first with mappings', [...start, ...mappings], { compressed: true, version: 413 }, 1],
    ['5.x with a count of zero mappings', [...start, int(0)], { compressed: true, version: 479 }, 0],
    [
      '5.x with a mapping that names no topic',
      [...start, int(1), piece('{"bname":"b"}')],
      { compressed: true, version: 479 },
      0,
    ],
    ['5.x without', start, { compressed: true, version: 479 }, 0],
    [
      '5.x says it is not compressed (split-registration)',
      [...start, ...mappings],
      { compressed: false, version: 479 },
      1,
    ],
  ])('%s', (_name, sections, how, count) => {
    const table = read(zlib(sections), how);
    expect(table).toMatchObject(expected);
    expect(table.mappings).toHaveLength(count);
  });

  it('is rejected if its mappings have too many queues in total', () => {
    const queuesEach = 5000;
    const count = MAX_MAPPED_QUEUES / queuesEach + 1;
    const mapping = piece(JSON.stringify({ bname: 'b', topic: 'T', currIdMap: numbered(queuesEach, 0) }));
    const body = zlib([...start, int(count), ...Array<Buffer>(count).fill(mapping)]);

    expect(() => read(body)).toThrow(`more than ${MAX_MAPPED_QUEUES} queues`);
  });

  it.each([
    [
      'a last section that is cut short',
      zlib([...start.slice(0, -1), int(3), Buffer.from('[]')]),
      'REGISTRATION_MALFORMED',
    ],
    [
      'too large a JSON section',
      zlib([piece('{}'.padEnd(MAX_SYNC_JSON_BYTES + 1)), ...start.slice(1)]),
      'REGISTRATION_MALFORMED',
    ],
    ['cut short', zlib(start.slice(0, 3)), 'REGISTRATION_MALFORMED'],
    [
      'fewer than five words',
      zlib([start[0] as Buffer, int(1), piece('T 4 8 6'), piece('[]')]),
      'REGISTRATION_MALFORMED',
    ],
    ['a negative length', zlib([int(-1)]), 'REGISTRATION_MALFORMED'],
    ['not zlib', Buffer.from('{}'), 'COMPRESSION'],
    [
      'more topics than a broker has',
      zlib([
        start[0] as Buffer,
        int(200_001),
        ...Array<Buffer>(200_001).fill(piece('T 1 1 6 SINGLE_TAG')),
        piece('[]'),
      ]),
      'REGISTRATION_MALFORMED',
    ],
    ['a bomb', deflateSync(Buffer.alloc(65 * 1024 * 1024)), 'COMPRESSION'],
  ])('is rejected: %s', (_name, body, code) => {
    expect(() => read(body, { compressed: true })).toThrow(expect.objectContaining({ code }));
  });
});
