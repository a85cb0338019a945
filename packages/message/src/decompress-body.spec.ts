import { gzipSync } from 'node:zlib';
import { nodeCompression } from '@batonmq/host/internals';
import { decompressBody } from './decompress-body';

const TEXT = 'hello hello hello hello hello hello';
/** Generated with each format's own tools. */
const LZ4 = Buffer.from('BCJNGGRApxAAAABvaGVsbG8gBgAFUGhlbGxvAAAAAL2c1nQ=', 'base64');
const LZ4_WITH_SIZE = Buffer.from('BCJNGGxAIwAAAAAAAABhEAAAAG9oZWxsbyAGAAVQaGVsbG8AAAAAvZzWdA==', 'base64');
const ZSTD = Buffer.from('KLUv/SQjZQAAMGhlbGxvIAEAuUsRK+Fo5w==', 'base64');

it.each<[string, number, Buffer]>([
  ['nothing', 0, Buffer.from(TEXT)],
  ['zlib, as by clients older than 5.0', 0x1, nodeCompression.deflate(Buffer.from(TEXT))],
  ['zlib', 0x301, nodeCompression.deflate(Buffer.from(TEXT))],
  ['gzip, as by clients that speak gRPC', 0x1, gzipSync(TEXT)],
  ['LZ4', 0x101, LZ4],
  ['LZ4 with its size', 0x101, LZ4_WITH_SIZE],
  ['ZSTD', 0x201, ZSTD],
])('decompresses a body compressed with %s', (_name, sysFlag, body) => {
  expect(decompressBody({ sysFlag, body }, nodeCompression)?.toString()).toBe(TEXT);
});

it.each<[string, number, Buffer]>([
  ['zlib', 0x301, nodeCompression.deflate(Buffer.from(TEXT))],
  ['LZ4', 0x101, LZ4],
  ['ZSTD', 0x201, ZSTD],
])('returns undefined for a corrupt or oversized %s body', (_name, sysFlag, body) => {
  expect(decompressBody({ sysFlag, body }, nodeCompression, TEXT.length - 1)).toBeUndefined();
  expect(decompressBody({ sysFlag, body: Buffer.from('nonsense') }, nodeCompression)).toBeUndefined();
});
