import type { Fields, FixedText, Logger } from '../host';

/** A logger that discards everything. */
export const silentLog: Logger = {
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
  child: () => silentLog,
};

/** A minimal logger for scripts and tests. Writes one line to standard error per event at or above `level`. */
export function consoleLog(level: 'debug' | 'info' | 'warn' | 'error' = 'info', bindings: Fields = {}): Logger {
  const order = ['debug', 'info', 'warn', 'error'] as const;
  const at =
    (own: (typeof order)[number]) =>
    (fields: Fields, message: string): void => {
      if (order.indexOf(own) < order.indexOf(level)) return;
      const all = Object.entries({ ...bindings, ...fields }).map(([key, value]) => ` ${key}=${String(value)}`);
      process.stderr.write(`${new Date().toISOString()} ${own} ${message}${all.join('')}\n`);
    };
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (more) => consoleLog(level, { ...bindings, ...more }),
  };
}

/** Adapts a logger that has no `child` method, such as `console`. */
export function withChildLoggers(log: Omit<Logger, 'child'>, bindings: Fields = {}): Logger {
  const at =
    (level: keyof typeof log) =>
    <Text extends string>(fields: Fields, message: FixedText<Text>) =>
      log[level]<Text>({ ...bindings, ...fields }, message);
  const child = (more: Fields): Logger => withChildLoggers(log, { ...bindings, ...more });
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
}
