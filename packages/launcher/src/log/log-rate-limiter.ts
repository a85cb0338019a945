import type { Cancel, Fields, FixedText, Logger } from '@batonmq/host';

/** Lines logged per message and period. The rest are counted and summarized at the end of the period. */
const BURST = 5;
const PERIOD_MS = 10_000;
/** Maximum number of distinct messages tracked. Further messages are not limited. */
const MAX_TEXTS = 1000;

type Level = 'debug' | 'info' | 'warn' | 'error';

/** Rate-limits repeated log messages, so that they cannot fill the disk. */
export class LogRateLimiter {
  private readonly lines = new Map<string, number>();

  /** @param after a real timer, because the logger is created before the host */
  constructor(private readonly after: (delayMs: number, task: () => void) => Cancel | void) {}

  wrap(log: Logger): Logger {
    const write =
      (level: Level) =>
      <Text extends string>(fields: Fields, text: FixedText<Text>): void => {
        // Each audit record describes a different event, so a count cannot replace it. The writer of a record that an
        // unauthorized client can cause must limit the rate itself.
        if (fields['audit'] !== undefined || this.isWritten(log, level, text)) log[level]<Text>(fields, text);
      };
    return {
      debug: write('debug'),
      info: write('info'),
      warn: write('warn'),
      error: write('error'),
      child: (bindings) => this.wrap(log.child(bindings)),
    };
  }

  private isWritten<Text extends string>(log: Logger, level: Level, text: FixedText<Text>): boolean {
    const key = `${level} ${text}`;
    const count = this.lines.get(key);
    if (count !== undefined) {
      this.lines.set(key, count + 1);
      return count < BURST;
    }
    if (this.lines.size >= MAX_TEXTS) return true;
    this.lines.set(key, 1);
    this.after(PERIOD_MS, () => {
      const more = (this.lines.get(key) ?? 0) - BURST;
      this.lines.delete(key);
      if (more > 0) log[level]<Text>({ more, seconds: PERIOD_MS / 1000 }, text);
    });
    return true;
  }
}
