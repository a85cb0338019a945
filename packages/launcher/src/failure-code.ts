import { errorFields } from '@batonmq/host';
import { isJournal } from './log/journal';

/** EX_CONFIG of sysexits.h. The units list it in `RestartPreventExitStatus`. */
const EXIT_CONFIG = 78;

/** Errors that only an operator can correct. */
const PERMANENT_CODES = [
  'BAD_CONFIG',
  'BAD_OPTION',
  'CONFIG_BAD_VALUE',
  'CONFIG_INVALID',
  'CONFIG_NOT_FOUND',
  'CONFIG_UNREADABLE',
  // Node.js also reports a directory that it cannot create on a read-only file system as missing.
  'FILE_NOT_FOUND',
  'FORMAT_UNKNOWN',
  'PEERS_CHANGED',
  'STORE_UNSUPPORTED',
];
const PERMANENT_SYSTEM_CODES = ['EACCES', 'EROFS'];

/**
 * The exit code after a failed start: 78 for a systemd service whose start can never succeed as it is configured, and
 * otherwise 1. Any failure that is not known to be permanent, such as a port in use or a full disk, is worth a retry.
 */
export function failureCode(error: unknown): number {
  const isService = process.env['SYSTEMD_EXEC_PID'] === String(process.pid) || isJournal(2);
  return isService && isPermanent(error) ? EXIT_CONFIG : 1;
}

function isPermanent(error: unknown): boolean {
  const { code = '', systemCode } = errorFields(error);
  if (code === 'CHILD_FAILED') return isPermanent((error as Error).cause);
  return systemCode === undefined ? PERMANENT_CODES.includes(code) : PERMANENT_SYSTEM_CODES.includes(systemCode);
}
