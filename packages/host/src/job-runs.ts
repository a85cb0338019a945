import { Recurrence } from './recurrence';

/** A job that runs this rarely is still noticed, at its third run. */
const MAX_SILENCE_MS = 16 * 60_000;
/** Fewer events, such as a stray bad message or one slow send, are not a run of a job. */
const MIN_RUN_EVENTS = 3;

/**
 * Follows a symptom that comes in runs with long pauses between them, as the symptoms of a periodic job do. The caller
 * decides which pause separates two runs. Times are monotonic ms.
 */
export class JobRuns {
  /** Has one event for each run that was long enough. */
  private readonly runs = new Recurrence(MAX_SILENCE_MS);
  private eventsInRun = 0;

  /** The events that follow belong to a new run. */
  beginRun(): void {
    this.eventsInRun = 0;
  }

  /** Counts events of the present run. */
  add(nowMs: number, count = 1): void {
    const wasLongEnough = this.eventsInRun >= MIN_RUN_EVENTS;
    this.eventsInRun += count;
    if (!wasLongEnough && this.eventsInRun >= MIN_RUN_EVENTS) this.runs.add(nowMs);
  }

  /** Whether the runs have shown their rhythm, and still keep it. The symptom then lasts through the pauses. */
  isRegular(nowMs: number): boolean {
    return this.runs.isRegular(nowMs);
  }

  /** Whether no further run is expected. */
  hasEnded(nowMs: number): boolean {
    return this.runs.hasEnded(nowMs);
  }
}
