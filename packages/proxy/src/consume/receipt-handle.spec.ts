import type { RetryMark } from '@batonmq/protocol';
import { readHandle, storedTopic, writeHandle } from './receipt-handle';

const TEXT = '42 1767225600000 60000 3 0 broker-a 2 44 918273';

describe('receipt handles', () => {
  it('round-trip', () => {
    expect(readHandle(TEXT)).toMatchObject({
      startOffset: 42,
      brokerName: 'broker-a',
      queueId: 2,
      commitLogOffset: 918273,
    });
    expect(writeHandle(readHandle(TEXT))).toBe(TEXT);
  });

  it('of other clients have no commit log offset', () => {
    expect(readHandle(TEXT.slice(0, -7)).commitLogOffset).toBe(-1);
  });

  it('are rejected with padding, which their names would keep in memory', () => {
    expect(() => readHandle(`${TEXT} lite ${'x'.repeat(1024)}`)).toThrow('invalid receipt handle');
  });

  it.each([
    '',
    'x',
    TEXT.slice(0, 30),
    TEXT.replace('42', '-1'),
    TEXT.replace('42', '9'.repeat(20)),
    TEXT.replace(' 0 ', ' 7 '),
  ])('%j is rejected as non-retryable', (text) => {
    expect(() => readHandle(text)).toThrow(expect.objectContaining({ code: 'INVALID_RECEIPT_HANDLE' }));
  });

  it.each<[RetryMark, string]>([
    ['0', 'T'],
    ['1', '%RETRY%g_T'],
    ['2', '%RETRY%g+T'],
  ])('with mark %s lead to %s', (retry, expected) => {
    expect(storedTopic({ ...readHandle(TEXT), retry }, 'T', 'g')).toBe(expected);
  });
});
