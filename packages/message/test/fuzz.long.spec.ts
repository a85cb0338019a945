import { gzipSync } from 'node:zlib';
import { nodeChecksums, nodeCompression, runToCompletion } from '@batonmq/host/internals';
import { fuzz, fuzzEffort } from '@batonmq/simulator/internals';
import {
  SYS_FLAG,
  decodeMessage,
  decodeProperties,
  encodeBatch,
  pair,
  parseOffsetMessageId,
  propertyOf,
  withProperty,
  withoutProperty,
} from '../src';
import { splitRecord } from '../src/record/split-record';
import { decompressLz4 } from '../src/codecs/lz4';
import { decompressZstd } from '../src/codecs/zstd';
import { oneRecord } from './one-record';
import { ORDERS, ZSTD_ORDERS } from './orders';

const effort = fuzzEffort(process, 1000);
const enough = effort.inputs / 2000;
const MAX_BYTES = 64 * 1024;
const PROPERTIES = pair('TAGS', 'paid') + pair('KEYS', 'a b') + pair('UNIQ_KEY', 'AC110002');
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');

jest.setTimeout(24 * 3600_000);

it.each<[string, (bytes: Buffer) => Buffer, Buffer[]]>([
  [
    'LZ4',
    (bytes) => runToCompletion(decompressLz4(bytes, MAX_BYTES)),
    [
      hex('04224d18 604000 06000000 2f 6162 0200 29 02000080 6162 03000000 00 0200 00000000'),
      hex(`04224d18 604000 05010000 1f 61 0100 ${'ff'.repeat(0x100)} 00 00000000`),
      Buffer.from('BCJNGGxAIwAAAAAAAABhEAAAAG9oZWxsbyAGAAVQaGVsbG8AAAAAvZzWdA==', 'base64'),
    ],
  ],
  [
    'ZSTD',
    (bytes) => runToCompletion(decompressZstd(bytes, MAX_BYTES)),
    [ZSTD_ORDERS, hex('28b52ffd 00 00 090000 61 28b52ffd 00 00 420000 61 4d0000 00 ff0000 54 000034 01')],
  ],
  [
    'zlib and gzip',
    (bytes) => nodeCompression.inflate(bytes, MAX_BYTES),
    [nodeCompression.deflate(Buffer.from(ORDERS)), gzipSync(ORDERS), gzipSync(Buffer.alloc(MAX_BYTES + 1))],
  ],
])('malformed %s bodies are rejected or stay within the limit', (_name, decompress, samples) => {
  const accepted = fuzz(
    { ...effort, samples, expectedErrorCodes: ['CORRUPT', 'TOO_LARGE', 'COMPRESSION'] },
    (bytes) => {
      if (decompress(bytes).length > MAX_BYTES) throw new Error('the limit was exceeded');
    },
  );
  expect(accepted).toBeGreaterThan(enough);
});

it('malformed records and inner batches are rejected or split into valid records', () => {
  const message = { body: Buffer.from('hello'), properties: PROPERTIES };
  const batch = oneRecord({ body: encodeBatch([message, message]) });
  batch.writeInt32BE(SYS_FLAG.innerBatch, 36);
  const samples = [batch, oneRecord({ bornIp: '::1', topic: 't'.repeat(200), properties: PROPERTIES })];
  const accepted = fuzz({ ...effort, samples, expectedErrorCodes: ['NOT_A_RECORD'] }, (bytes) => {
    for (const single of splitRecord(bytes, nodeChecksums)) decodeMessage(single);
  });
  expect(accepted).toBeGreaterThan(enough);
});

it('a property can be read, replaced and removed in any text', () => {
  fuzz({ ...effort, samples: [Buffer.from(PROPERTIES)], expectedErrorCodes: [] }, (bytes) => {
    const text = String(bytes);
    const replaced = withProperty(text, 'KEYS', 'new');
    const removed = withoutProperty(text, 'KEYS');
    const found = [replaced, removed].flatMap((one) => [propertyOf(one, 'KEYS'), decodeProperties(one).get('KEYS')]);
    if (found.join() !== 'new,new,,') throw new Error(`found ${found.join()}`);
  });
});

it('malformed message ids are decoded or rejected', () => {
  const samples = [16, 28].map((bytes) => Buffer.from('7F'.repeat(bytes)));
  fuzz(
    { ...effort, samples, expectedErrorCodes: ['BAD_MESSAGE_ID'] },
    (bytes) => void parseOffsetMessageId(String(bytes)),
  );
});
