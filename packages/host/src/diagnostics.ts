import type { Clock, Fields, FixedText, Logger } from './host';
import { loggedCode } from './logged-code';
import { Rejections, type RejectionSummary } from './rejections';

/** Per level, so that the warnings that clients can cause never displace an error. */
const MAX_LOG_ENTRIES = 32;
/** Per kind, so that the unused keys of a RocketMQ file never displace a misspelt one. */
const MAX_CONFIG_WARNINGS = 16;
/** Lines that are closer together than this belong to one occasion. */
const OCCASION_MS = 1000;
/** After a longer pause, the count of occasions restarts. */
const MAX_PAUSE_MS = 15 * 60_000;
const RECURRING_OCCASIONS = 3;
const SLACK_MS = 5000;

/** A setting that a server did not take as it was written. It contains nothing of the configuration's own text. */
export interface ConfigWarning {
  /**
   * - misspelt: an unknown key that resembles `key`.
   * - doubtful: valid, but probably not what was intended.
   * - unknown: any other unknown key.
   * - harmless: expected in a file from RocketMQ, such as a key without effect.
   */
  readonly kind: 'misspelt' | 'doubtful' | 'unknown' | 'harmless';
  /** A fixed text. */
  readonly text: string;
  /** Always a known key, because an unknown one may be a password. */
  readonly key?: string | undefined;
  /** From 1. Absent if the setting is not from a file, or involves several keys. */
  readonly line?: number | undefined;
}

/** All log lines with one level, message and error code. */
export interface LogSummary {
  readonly level: 'warn' | 'error';
  readonly text: string;
  readonly code?: string | undefined;
  readonly count: number;
  /** The time since the last line, which does not depend on the wall clock. */
  readonly agoMs: number;
  /** It was logged on at least three occasions, and the next one is not overdue. */
  readonly isRecurring: boolean;
}

/** What a server says about itself in its status response. */
export interface DiagnosticsReport {
  readonly config: readonly ConfigWarning[];
  readonly log: readonly LogSummary[];
  /** The requests of applications that it keeps rejecting. */
  readonly rejections: readonly RejectionSummary[];
}

interface Entry extends Pick<LogSummary, 'level' | 'text' | 'code'> {
  count: number;
  lastMs: number;
  occasions: number;
  /** When the last occasion began. */
  occasionMs: number;
  /** Between the last two occasions. */
  pauseMs: number;
}

/** Collects a process's configuration warnings, logged warnings and errors, and rejections, for `mqadmin doctor`. */
export class Diagnostics {
  /** How many lines have been logged, including those that the log's level or rate limit has dropped. @internal */
  readonly lineCounts = { warn: 0, error: 0 };
  /** @internal */
  readonly rejections: Rejections;
  /** The least recently logged first. */
  private readonly entries = { warn: new Map<string, Entry>(), error: new Map<string, Entry>() };
  private readonly config: ConfigWarning[] = [];

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {
    this.rejections = new Rejections(clock);
  }

  /** Returns a logger that writes to `log`, and whose warnings and errors are collected. */
  watch(log: Logger): Logger {
    const collecting =
      (level: LogSummary['level']) =>
      <Text extends string>(fields: Fields, text: FixedText<Text>): void => {
        this.collect(level, text, loggedCode(fields));
        log[level]<Text>(fields, text);
      };
    return {
      debug: (fields, text) => log.debug(fields, text),
      info: (fields, text) => log.info(fields, text),
      warn: collecting('warn'),
      error: collecting('error'),
      child: (bindings) => this.watch(log.child(bindings)),
    };
  }

  /** Counts an error that this process's supervisor logged `agoMs` earlier. Add the oldest first. @internal */
  addEarlierError<Text extends string>(text: FixedText<Text>, code: string, agoMs: number): void {
    this.collect('error', text, loggedCode({ code }), this.clock.monotonicMs() - agoMs);
  }

  /** Keeps the first 16 distinct warnings of each kind until the process ends. @internal */
  addConfigWarnings(warnings: readonly ConfigWarning[]): void {
    for (const { kind, text, key, line } of warnings) {
      const alike = this.config.filter((one) => one.kind === kind);
      const isKnown = alike.some((one) => one.text === text && one.key === key && one.line === line);
      if (!isKnown && alike.length < MAX_CONFIG_WARNINGS) this.config.push({ kind, text, key, line });
    }
  }

  /** The configuration warnings, the 32 most recent kinds of line of each level, and 32 recurring rejections. */
  report(): DiagnosticsReport {
    const nowMs = this.clock.monotonicMs();
    const entries = [...this.entries.error.values(), ...this.entries.warn.values()];
    const log = entries.map(({ level, text, code, count, lastMs, occasions, pauseMs }) => {
      const agoMs = Math.round(nowMs - lastMs);
      // A retry with exponential backoff may wait twice as long as the last time.
      const isRecurring = occasions >= RECURRING_OCCASIONS && agoMs <= 2 * pauseMs + SLACK_MS;
      return { level, text, code, count, agoMs, isRecurring };
    });
    return { config: [...this.config], log, rejections: this.rejections.recurring() };
  }

  private collect(
    level: LogSummary['level'],
    text: string,
    code: string | undefined,
    nowMs = this.clock.monotonicMs(),
  ): void {
    const entries = this.entries[level];
    const key = `${code} ${text}`;
    const entry = entries.get(key) ?? {
      level,
      text,
      code,
      count: 0,
      lastMs: nowMs,
      occasions: 1,
      occasionMs: nowMs,
      pauseMs: 0,
    };

    this.lineCounts[level] += 1;
    entry.count += 1;
    entry.lastMs = nowMs;
    if (nowMs - entry.occasionMs >= OCCASION_MS) {
      entry.pauseMs = nowMs - entry.occasionMs;
      entry.occasions = entry.pauseMs > MAX_PAUSE_MS ? 1 : entry.occasions + 1;
      entry.occasionMs = nowMs;
    }

    entries.delete(key);
    entries.set(key, entry);
    const [oldest = key] = entries.keys();
    if (entries.size > MAX_LOG_ENTRIES) entries.delete(oldest);
  }
}

/** Logs that the configuration is probably not what was intended, and reports that for as long as the process runs. */
export function warnOfSetting<Text extends string>(
  { log, diagnostics }: { readonly log: Logger; readonly diagnostics: Diagnostics },
  text: FixedText<Text>,
): void {
  log.warn<Text>({}, text);
  diagnostics.addConfigWarnings([{ kind: 'doubtful', text }]);
}
