import { join } from 'node:path';
import { multistream } from 'pino';
import { choice, readValue } from '@batonmq/config';
import { silentLog, type Logger } from '@batonmq/host';
import { LogFile } from './log-file';
import { descriptorOutput, logTo, pinoLog } from './pino-log';

export interface ProgramLog {
  readonly log: Logger;
  /** Writes only to the log file, if any. For lines that are also printed on the console. */
  readonly fileLog: Logger;
  close(): Promise<void>;
}

interface LogLocation {
  readonly homeDir: string;
  readonly subdirectory: string;
  readonly isSupervisor: boolean;
  /** Distinguishes processes of the same program, which cannot share a rotating file. */
  readonly instance?: string | undefined;
}

const OUTPUT = choice(['stderr', 'file'], 'stderr', { doc: 'log destination' });

/**
 * Logs to stderr or, with BATONMQ_LOG_OUTPUT=file, to RocketMQ's location, such as `~/logs/rocketmqlogs/broker.log`.
 * @throws ConfigError CONFIG_BAD_VALUE
 */
export function openLog(program: string, { homeDir, subdirectory, isSupervisor, instance }: LogLocation): ProgramLog {
  const named = (log: Logger): Logger => (instance === undefined ? log : log.child({ instance }));
  const { value } = readValue(
    'BATONMQ_LOG_OUTPUT',
    OUTPUT,
    process.env['BATONMQ_LOG_OUTPUT'] || 'stderr',
    'the environment',
  );
  if (value === 'stderr') return { log: named(pinoLog(program)), fileLog: silentLog, close: async () => {} };
  const suffix = isSupervisor ? 'supervisor' : instance?.replace(/[^\w.-]/g, '_');
  const name = program.replace(/^mq/, '') + (suffix === undefined ? '' : `_${suffix}`);
  const stderr = descriptorOutput();
  const file = new LogFile(join(homeDir, 'logs', 'rocketmqlogs', subdirectory), name, stderr);
  // Errors also go to stderr, synchronously, because a crash loses the lines buffered for the file.
  const both = multistream([
    { level: 'debug', stream: file },
    { level: 'error', stream: stderr },
  ]);
  return { log: named(logTo(program, both)), fileLog: named(logTo(program, file)), close: () => file.close() };
}
