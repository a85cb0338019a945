import pino, { type DestinationStream, type Logger as Pino } from 'pino';
import type { Fields, Logger } from '@batonmq/host';
import { prettyPrint } from './pretty-print';
import { LogRateLimiter } from './log-rate-limiter';

/** @param audit writes the lines that have the field `audit`, whatever the level of `own` */
const wrap = (own: Pino, audit = own.child({}, { level: 'info' })): Logger => ({
  debug: (fields: Fields, message: string) => own.debug(fields, message),
  info: (fields: Fields, message: string) => (fields['audit'] === undefined ? own : audit).info(fields, message),
  warn: (fields: Fields, message: string) => (fields['audit'] === undefined ? own : audit).warn(fields, message),
  error: (fields: Fields, message: string) => own.error(fields, message),
  child: (bindings: Fields) => wrap(own.child(bindings)),
});

/** Drops a line that cannot be written (closed terminal, full disk) instead of throwing at the code that logged it. */
function droppingOnError(dest: number): DestinationStream {
  const open = (): DestinationStream => pino.destination({ dest, sync: true });
  let stream = open();
  return {
    write: (line) => {
      try {
        stream.write(line);
      } catch {
        stream = open(); // a failed stream would buffer unwritten lines without bound
      }
    },
  };
}

/**
 * Creates a synchronous, rate-limited logger. BATONMQ_LOG_LEVEL (debug, info, warn, error, silent) sets the level; the
 * default is info.
 * @param isTerminal true for human-readable lines, false for JSON lines
 * @param dest the file descriptor; stderr by default
 */
export function pinoLog(program: string, isTerminal = process.stderr.isTTY === true, dest = 2): Logger {
  return logTo(program, descriptorOutput(isTerminal, dest));
}

export function descriptorOutput(isTerminal = process.stderr.isTTY === true, dest = 2): DestinationStream {
  const lines = droppingOnError(dest);
  return isTerminal ? { write: (json) => lines.write(prettyPrint(json)) } : lines;
}

export function logTo(program: string, destination: DestinationStream): Logger {
  const level = process.env['BATONMQ_LOG_LEVEL'] ?? 'info';
  const log = wrap(pino({ name: program, level, timestamp: pino.stdTimeFunctions.isoTime }, destination));
  return new LogRateLimiter((delayMs, task) => void setTimeout(task, delayMs).unref()).wrap(log);
}
