/** A timer that is later than this shows that the process was paused; heartbeats may be unread. */
const PAUSE_MS = 200;
/** As long as a new leader waits for brokers. Each may have to reconnect, and its old connections are read first. */
const LONGEST_LISTENING_MS = 10_000;

/**
 * The time of a controller as an observer of brokers. Its own pauses do not count, because it hears nothing in them.
 * After a pause it **listens** for as long again before it judges. Pure: callers pass monotonic milliseconds.
 */
export class ObserverClock {
  private dueMs = Infinity;
  private pausedMs = 0;
  private lastTickMs = 0;
  /** The last period of listening, in this clock's time. Pauses that follow each other closely share one. */
  private listening = { fromMs: -Infinity, untilMs: -Infinity };

  /** Call when a timer is set. Only a late timer reveals a pause, so one must always be due soon. */
  expectTick(monotonicMs: number, delayMs: number): void {
    this.lastTickMs = this.now(monotonicMs);
    this.dueMs = monotonicMs + delayMs;
  }

  /** Call when that timer fires. @returns the length of the pause that has delayed it; 0 if there was none */
  tick(monotonicMs: number): number {
    const lateMs = monotonicMs - this.dueMs;
    if (lateMs <= PAUSE_MS) return 0;

    const nowMs = this.now(monotonicMs);
    const untilMs = Math.max(this.listening.untilMs, nowMs + Math.min(lateMs, LONGEST_LISTENING_MS));
    this.listening = { fromMs: this.listeningFromMs(), untilMs };
    this.pausedMs = monotonicMs - nowMs;
    this.expectTick(monotonicMs, 0);
    return lateMs;
  }

  /** The time at which an event is recorded. */
  now(monotonicMs: number): number {
    return Math.min(monotonicMs, this.dueMs + PAUSE_MS) - this.pausedMs;
  }

  /** Also true before the late timer has fired, because sockets may be read first. */
  isListening(monotonicMs: number): boolean {
    return monotonicMs - this.dueMs > PAUSE_MS || this.now(monotonicMs) < this.listening.untilMs;
  }

  /**
   * The time up to which silence and closed connections count. It stands still while the controller listens, but not
   * for ever: a process that is always late must still notice a dead broker.
   */
  judgedUntil(monotonicMs: number): number {
    const nowMs = this.now(monotonicMs);
    return this.isListening(monotonicMs) ? Math.max(this.listeningFromMs(), nowMs - LONGEST_LISTENING_MS) : nowMs;
  }

  /** The start of the period of listening that was running when the timer was set, or else of the pause since. */
  private listeningFromMs(): number {
    const { fromMs, untilMs } = this.listening;
    return this.lastTickMs < untilMs ? fromMs : this.lastTickMs;
  }
}
