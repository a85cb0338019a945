/**
 * Base class of all BatonMQ errors. Branch on `code`, which is stable: the message may change, and `instanceof` fails
 * if a package is installed twice.
 */
export class BatonError<Code extends string = string> extends Error {
  readonly code: Code;
  /** A suggested remedy, also appended to the message. */
  readonly hint: string | undefined;

  constructor(code: Code, message: string, options: { hint?: string; cause?: unknown } = {}) {
    super(options.hint === undefined ? message : `${message} (${options.hint})`, { cause: options.cause });
    this.name = new.target.name;
    this.code = code;
    this.hint = options.hint;
  }
}

/** The codes of {@link HostError}. Each Host method documents the ones it throws. */
export type HostErrorCode =
  | 'FILE_NOT_FOUND'
  | 'FILE_LOCKED'
  | 'FILE_IO'
  | 'FILE_UNREADABLE'
  | 'DISK_FULL'
  | 'ADDRESS_IN_USE'
  | 'CHILD_FAILED'
  | 'CHILD_KILLED'
  | 'NETWORK'
  | 'CONNECT_FAILED'
  | 'CONNECT_TIMEOUT'
  | 'CONNECTION_CLOSED'
  | 'COMPRESSION'
  | 'OLD_NODE';

/** A file, network, child process or compression failure. The underlying error, if any, is in `cause`. */
export class HostError extends BatonError<HostErrorCode> {}

/** The code of any error, or undefined. Works across installed copies of a package and for system errors. */
export function codeOf(error: unknown): string | undefined {
  const code = (error as { code?: unknown } | undefined)?.code;
  return typeof code === 'string' ? code : undefined;
}

/** The message of an Error, or any other thrown value as a string. */
export function textOf(error: unknown): string {
  // Inside Jest, Node.js's errors are of another realm. Some libraries' errors only inherit from Error.prototype.
  const isError = error instanceof Error || Error.isError(error);
  if (!isError) return String(error);
  // Node.js reports a failed connection to a name with several addresses as an AggregateError without a message.
  const { message, errors } = error as AggregateError;
  return message === '' && Array.isArray(errors) ? errors.map(textOf).join('; ') : message;
}

/** Failures of the machine, and their descriptions, which are all that LevelDB reports. */
const SYSTEM_ERRORS = Object.entries({
  ENOSPC: 'No space left',
  EDQUOT: 'quota exceeded',
  EMFILE: 'Too many open files',
  EROFS: 'Read-only file system',
  EIO: 'Input/output error',
  EACCES: 'Permission denied',
  ENOTDIR: 'Not a directory',
  ENOTFOUND: 'ENOTFOUND',
});
const MAX_CAUSES = 8;

function systemCodeOf(error: unknown, causesLeft = MAX_CAUSES): string | undefined {
  if (typeof error !== 'object' || error === null || causesLeft === 0) return undefined;
  const code = codeOf(error);
  const levelText = code?.startsWith('LEVEL_') ? textOf(error) : '';
  const [found] = SYSTEM_ERRORS.find(([name, description]) => name === code || levelText.includes(description)) ?? [];
  return found ?? systemCodeOf((error as Error).cause, causesLeft - 1);
}

/**
 * The fields of a log line about an exception.
 * @returns its text as `error`, its `code` if it has one, and as `systemCode` a failure of the machine among its
 * causes, such as ENOSPC
 */
export function errorFields(error: unknown): { error: string; code?: string; systemCode?: string } {
  const code = codeOf(error);
  const systemCode = systemCodeOf(error);
  return { error: textOf(error), ...(code && { code }), ...(systemCode && { systemCode }) };
}
