import { BatonError } from '@batonmq/host';
import { failureCode } from './failure-code';

const error = (code: string, cause?: unknown): Error => new BatonError(code, 'failed', { cause });

afterEach(() => jest.restoreAllMocks());

it.each([
  ['a bad value', error('CONFIG_BAD_VALUE'), 78],
  ['a store that may not be written', error('FILE_IO', { code: 'EACCES' }), 78],
  ["a child's configuration", error('CHILD_FAILED', error('BAD_CONFIG')), 78],
  ['a child without a reason', error('CHILD_FAILED'), 1],
  ['a port in use', error('ADDRESS_IN_USE'), 1],
  ['a full disk', error('DISK_FULL', { code: 'ENOSPC' }), 1],
  ['a lack of descriptors for the file', error('CONFIG_UNREADABLE', { code: 'EMFILE' }), 1],
])('tells systemd whether to retry after %s', (_what, failure, expected) => {
  jest.replaceProperty(process, 'env', { SYSTEMD_EXEC_PID: String(process.pid) });
  expect(failureCode(failure)).toBe(expected);
});

it('is 1 in a process that only descends from a service', () => {
  jest.replaceProperty(process, 'env', { SYSTEMD_EXEC_PID: String(process.pid + 1) });
  expect(failureCode(error('CONFIG_BAD_VALUE'))).toBe(1);
});
