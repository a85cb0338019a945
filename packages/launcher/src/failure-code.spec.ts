import os from 'node:os';
import { BatonError } from '@batonmq/host';
import { failureCode } from './failure-code';

const error = (code: string, cause?: unknown): Error => new BatonError(code, 'failed', { cause });

afterEach(() => jest.restoreAllMocks());

it.each([
  ['a bad value', error('CONFIG_BAD_VALUE'), 78, 78],
  ['a store that may not be written', error('FILE_IO', { code: 'EACCES' }), 1, 78],
  ['a store on a read-only file system', error('FILE_IO', { code: 'EROFS' }), 1, 78],
  ['a missing configuration file', error('CONFIG_NOT_FOUND'), 1, 78],
  ['a store that lacks files, or has other sizes', error('STORE_CORRUPT'), 1, 78],
  ['the store of another replica group', error('HA_IDENTITY_MISMATCH'), 78, 78],
  ['a path that leads through a file', error('FILE_IO', { code: 'ENOTDIR' }), 78, 78],
  ['a missing certificate', error('FILE_NOT_FOUND'), 1, 1],
  ["a child's configuration", error('CHILD_FAILED', error('BAD_CONFIG')), 78, 78],
  ['a child without a reason', error('CHILD_FAILED'), 1, 1],
  ['a port in use', error('ADDRESS_IN_USE'), 1, 1],
  ['a full disk', error('DISK_FULL', { code: 'ENOSPC' }), 1, 1],
  ['a lack of descriptors for the file', error('CONFIG_UNREADABLE', { code: 'EMFILE' }), 1, 1],
])('tells systemd whether to retry after %s', (_what, failure, duringBoot, later) => {
  jest.replaceProperty(process, 'env', { SYSTEMD_EXEC_PID: String(process.pid) });
  const uptime = jest.spyOn(os, 'uptime').mockReturnValue(30);
  expect(failureCode(failure)).toBe(duringBoot);
  uptime.mockReturnValue(3600);
  expect(failureCode(failure)).toBe(later);
});

it('is 1 in a process that only descends from a service', () => {
  jest.replaceProperty(process, 'env', { SYSTEMD_EXEC_PID: String(process.pid + 1) });
  expect(failureCode(error('CONFIG_BAD_VALUE'))).toBe(1);
});
