import pino, { type DestinationStream, type Logger as Pino } from 'pino';
import type { Fields, Logger } from '@batonmq/host';
import { DescriptorWriter } from './descriptor-writer';
import { isJournal, markedAs, withPriority } from './journal';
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

/** One per descriptor, so that lines keep their order and an exit is delayed only once. */
const writers = new Map<number, DescriptorWriter>();

function writerOf(dest: number): DescriptorWriter {
  const writer = writers.get(dest) ?? new DescriptorWriter(dest);
  if (!writers.has(dest)) process.once('exit', () => writer.finish());
  writers.set(dest, writer);
  return writer;
}

/**
 * Writes why the process is about to exit to stderr, after the log lines that are waiting. Like an audit record, it is
 * dropped last. `process.stderr` would lose the text if its pipe is full at that moment.
 */
export const printFatal = (text: string): void => writerOf(2).write(`${markedAs('error', text)}\n`, true);

/** The number of log lines that this process has lost. */
export const droppedLogLines = (): number => [...writers.values()].reduce((sum, one) => sum + one.droppedCount, 0);

/**
 * Creates a rate-limited logger that never waits for its reader. BATONMQ_LOG_LEVEL (debug, info, warn, error, silent)
 * sets the level; the default is info.
 * @param isTerminal true for human-readable lines, false for JSON lines
 * @param dest the file descriptor; stderr by default
 */
export function pinoLog(program: string, isTerminal = process.stderr.isTTY === true, dest = 2): Logger {
  return logTo(program, descriptorOutput(isTerminal, dest));
}

export function descriptorOutput(isTerminal = process.stderr.isTTY === true, dest = 2): DestinationStream {
  const writer = writerOf(dest);
  const formatJson = isJournal(dest) ? withPriority : (json: string): string => json;
  const format = isTerminal ? prettyPrint : formatJson;
  // Quotes within a value are escaped, so only a field can match.
  const write = (json: string): void => writer.write(format(json), json.includes(',"audit":'));
  const own = pino({ timestamp: pino.stdTimeFunctions.isoTime }, { write });
  writer.onDropped = (count) => own.warn({ count }, 'dropped log lines that could not be written');
  return { write };
}

export function logTo(program: string, destination: DestinationStream): Logger {
  const level = process.env['BATONMQ_LOG_LEVEL'] ?? 'info';
  const log = wrap(pino({ name: program, level, timestamp: pino.stdTimeFunctions.isoTime }, destination));
  return new LogRateLimiter((delayMs, task) => void setTimeout(task, delayMs).unref()).wrap(log);
}
