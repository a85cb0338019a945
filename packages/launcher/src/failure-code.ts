import os from 'node:os';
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
  'CONFIG_UNREADABLE',
  'ENOTDIR',
  'FORMAT_UNKNOWN',
  'HA_IDENTITY_MISMATCH',
  'PEERS_CHANGED',
  'STORE_UNSUPPORTED',
];

/**
 * A wrong path, owner or file size causes these, but so does a file system that is not mounted yet. They are therefore
 * permanent only after the machine's boot, when no mount is expected any more.
 */
const INACCESSIBLE_CODES = ['CONFIG_NOT_FOUND', 'EACCES', 'EROFS', 'STORE_CORRUPT'];
const BOOT_SECONDS = 300;

/**
 * The exit code after a failed start: 78 for a systemd service whose start can never succeed as it is configured, and
 * otherwise 1. Any failure that is not known to be permanent, such as a port in use, a full disk or a certificate that
 * has not been issued yet, is worth a retry.
 */
export function failureCode(error: unknown): number {
  const isService = process.env['SYSTEMD_EXEC_PID'] === String(process.pid) || isJournal(2);
  return isService && isPermanent(error) ? EXIT_CONFIG : 1;
}

function isPermanent(error: unknown): boolean {
  const { code = '', systemCode } = errorFields(error);
  if (code === 'CHILD_FAILED') return isPermanent((error as Error).cause);
  const reason = systemCode ?? code;
  if (INACCESSIBLE_CODES.includes(reason)) return os.uptime() > BOOT_SECONDS;
  return PERMANENT_CODES.includes(reason);
}
