import type { Fields } from './host';

const CODE = /^([A-Z][A-Z0-9_]{1,39}|\d{1,5})$/;
/** Only this much of an exception's text is searched. */
const MAX_SEARCHED = 1000;

/** Failures of the machine. Wrapping errors keep them only as text, and LevelDB reports only their descriptions. */
const SYSTEM_ERRORS = Object.entries({
  ENOSPC: /\bENOSPC\b|no space left/i,
  EDQUOT: /\bEDQUOT\b|disk quota exceeded/i,
  EMFILE: /\bEMFILE\b|too many open files/i,
  EROFS: /\bEROFS\b|read-only file system/i,
  EIO: /\bEIO\b|input\/output error/i,
  EACCES: /\bEACCES\b/,
  ENOTFOUND: /\bENOTFOUND\b/,
});

/** The code of a log line: the system error that its field `error` names, or else its field `code`. */
export function loggedCode({ code, error }: Fields): string | undefined {
  const text = typeof error === 'string' ? error.slice(0, MAX_SEARCHED) : '';
  const [systemCode] = SYSTEM_ERRORS.find(([, pattern]) => pattern.test(text)) ?? [];
  if (systemCode !== undefined) return systemCode;
  const own = typeof code === 'string' || typeof code === 'number' ? String(code) : '';
  return CODE.test(own) ? own : undefined;
}
