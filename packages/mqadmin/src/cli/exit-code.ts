import { codeOf } from '@batonmq/host';

/** Stable exit codes for scripts. */
export const ExitCode = {
  /** The requested state holds. An empty list is an answer, and so is the deletion of something absent. */
  DONE: 0,
  /** A server rejected the request, or the command found a problem. */
  FAILED: 1,
  /** Invalid command line. */
  USAGE: 2,
  /** There is no such topic, group, broker or message. */
  NOT_FOUND: 3,
  /** A required server did not respond. */
  UNREACHABLE: 4,
  /** The user declined the confirmation prompt. */
  CANCELLED: 5,
} as const;

/** Response codes for a missing topic, message, group, consumer, user or policy. */
const MISSING = new Set([17, 22, 26, 206, 3001, 3002]);
const UNREACHABLE_CODES = new Set([
  'NO_NAME_SERVER',
  'NO_LEADER',
  'CONNECT_FAILED',
  'CONNECT_TIMEOUT',
  'CONNECTION_CLOSED',
  'REQUEST_TIMEOUT',
]);

export function exitCodeOf(error: unknown): number {
  const code = codeOf(error);
  if (code === 'PARTLY_DONE') {
    return exitCodeOf((error as Error).cause) === ExitCode.UNREACHABLE ? ExitCode.UNREACHABLE : ExitCode.FAILED;
  }
  if (code === 'BAD_OPTION' || code === 'BAD_ADDRESS') return ExitCode.USAGE;
  if (code === 'CANCELLED') return ExitCode.CANCELLED;
  if (code !== undefined && UNREACHABLE_CODES.has(code)) return ExitCode.UNREACHABLE;
  const { responseCode } = (error ?? {}) as { responseCode?: number };
  if (code === 'NOT_FOUND' || code === 'NO_ROUTE' || MISSING.has(responseCode ?? 0)) return ExitCode.NOT_FOUND;
  return ExitCode.FAILED;
}
