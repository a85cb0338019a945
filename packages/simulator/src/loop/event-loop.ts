import type { Scheduler } from '@batonmq/host/internals';
import type { SimProcess } from '../process';
import { EventQueue, type SimEvent } from './event-queue';

// Cached because a global lookup costs about a microsecond inside the Jest sandbox.
const { floor, imul, max } = Math;

/** Virtual duration of a tick: the delay of an `endOfTick` task scheduled from another one. */
const TICK_MS = 0.01;

/** Events between yields to the real event loop, which let the test runner's timeout fire. */
const EVENTS_PER_YIELD = 8192;

/**
 * Computation takes no virtual time, so a loop that polls with a delay of 0 keeps every later event from running,
 * including the one that it waits for. This many events at one instant are taken for such a loop.
 */
const MAX_EVENTS_PER_INSTANT = 1_000_000;

interface TickTask {
  readonly owner: SimProcess | undefined;
  readonly task: () => void;
}

/**
 * An event loop in virtual time. For each event it runs the task, its microtasks, the end-of-tick tasks, and their
 * microtasks. `afterMicrotasks` drains promise chains of any length. It costs about 0.2 us, compared with 1.3 us for a
 * real loop iteration and 0.07 us per await.
 */
export class EventLoop {
  /** Events run so far. */
  events = 0;
  /** A running hash of all events and their times, for comparing runs. */
  fingerprint = 0x811c9dc5;
  private time = 0;
  private eventsAtThisTime = 0;
  private readonly queue = new EventQueue();
  private tickTasks: TickTask[] = [];
  private running = false;

  /** @param seed only for error messages */
  constructor(
    private readonly scheduler: Scheduler,
    private readonly seed: number,
  ) {}

  now(): number {
    return this.time;
  }

  /** Runs `task` in `delayMs` virtual ms as part of `owner`. */
  after(delayMs: number, owner: SimProcess | undefined, task: () => void): SimEvent {
    return this.queue.add(this.time + delayMs, owner, task);
  }

  at(timeMs: number, owner: SimProcess | undefined, task: () => void): SimEvent {
    return this.queue.add(max(timeMs, this.time), owner, task);
  }

  cancel(event: SimEvent): void {
    this.queue.cancel(event);
  }

  endOfTick(owner: SimProcess | undefined, task: () => void): void {
    this.tickTasks.push({ owner, task });
  }

  /** Mixes a number into the fingerprint. */
  note(value: number): void {
    this.fingerprint = imul(this.fingerprint ^ value, 0x01000193) >>> 0;
  }

  /**
   * Runs events until `until` returns true, checking before each event. Rejects if a task throws or time stands still.
   * @returns false if `limitMs` elapses or no events remain; the clock is then at the limit
   */
  run(limitMs: number, until: () => boolean): Promise<boolean> {
    if (this.running) return Promise.reject(new Error('the world is already running: await the other run first'));
    this.running = true;
    const deadline = this.time + limitMs;
    return new Promise((resolve, reject) => {
      const finish = (result: boolean): void => {
        this.running = false;
        resolve(result);
      };
      const guarded = (step: () => void) => (): void => {
        try {
          step();
        } catch (error) {
          this.running = false;
          reject(error);
        }
      };
      const endTick = guarded(() => {
        if (this.tickTasks.length === 0) return nextEvent();
        this.runTickTasks();
        this.scheduler.afterMicrotasks(nextEvent);
      });
      const nextEvent = guarded(() => {
        if (this.tickTasks.length > 0) this.after(TICK_MS, undefined, () => {});
        if (until()) return finish(true);
        if (!this.runNext(deadline)) {
          this.advanceTo(deadline);
          return finish(false);
        }
        if (this.events % EVENTS_PER_YIELD === 0) this.scheduler.nextIteration(endTick);
        else this.scheduler.afterMicrotasks(endTick);
      });
      this.scheduler.afterMicrotasks(endTick);
    });
  }

  private advanceTo(timeMs: number): void {
    this.eventsAtThisTime = timeMs > this.time ? 1 : this.eventsAtThisTime + 1;
    this.time = timeMs;
    if (this.eventsAtThisTime <= MAX_EVENTS_PER_INSTANT) return;
    throw new Error(
      `virtual time stands still with seed ${this.seed}: ${MAX_EVENTS_PER_INSTANT} events ran at ${timeMs} ms. ` +
        'Look for a loop that polls with a delay of 0 instead of awaiting its condition',
    );
  }

  private runTickTasks(): void {
    const tasks = this.tickTasks;
    this.tickTasks = [];
    for (let at = 0; at < tasks.length; at++) {
      const { owner, task } = tasks[at] as TickTask;
      if (owner !== undefined && !owner.alive) continue;
      if (owner !== undefined && owner.blockedUntil > this.time) this.at(owner.blockedUntil, owner, task);
      else task();
    }
  }

  /** @returns false when there is no event up to the deadline */
  private runNext(deadline: number): boolean {
    for (let event = this.queue.peek(); event !== undefined; event = this.queue.peek()) {
      if (event.atMs > deadline) return false;
      const { task, owner } = event;
      this.queue.removeFirst();
      if (owner !== undefined && owner.frozenUntil > event.atMs) {
        // Requeue the same event object, which keeps it cancellable and preserves the order of frozen events.
        this.queue.postpone(event, owner.frozenUntil);
        continue;
      }
      event.task = undefined;
      if (owner !== undefined && !owner.alive) continue;
      this.advanceTo(event.atMs);
      this.events++;
      this.note(event.sequence);
      this.note(floor(this.time * 1000) | 0);
      (task as () => void)();
      return true;
    }
    return false;
  }
}
