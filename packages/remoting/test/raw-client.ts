import { nodeHost, silentLog, type Connection, type Host } from '@batonmq/host';
import { FrameReader, encodeFrame, type RemotingCommand } from '../src';
import type { OutgoingFrame } from '../src/frame';

/** A real network with manually triggered timers and a manual clock. */
export function hostWithManualClock() {
  const real = nodeHost(silentLog);
  let skippedMs = 0;
  let timers: { dueMs: number; task: () => void; periodMs?: number }[] = [];
  const add = (timer: (typeof timers)[number]) => {
    timers.push(timer);
    return () => {
      timers = timers.filter((one) => one !== timer);
    };
  };
  const host: Host = {
    ...real,
    clock: { ...real.clock, monotonicMs: () => skippedMs },
    timers: {
      endOfTick: (task) => real.timers.endOfTick(task),
      after: (delayMs, task) => add({ dueMs: skippedMs + delayMs, task }),
      every: (periodMs, task) => add({ dueMs: skippedMs + periodMs, task, periodMs }),
    },
  };
  const skip = (ms: number): void => {
    skippedMs += ms;
    for (const timer of timers.filter(({ dueMs }) => dueMs <= skippedMs)) {
      if (timer.periodMs === undefined) timers = timers.filter((one) => one !== timer);
      else timer.dueMs = skippedMs + timer.periodMs;
      timer.task();
    }
  };
  return { host, skip, pendingTimers: () => timers.length };
}

/** A client that sends raw bytes. */
export class RawClient {
  readonly responses: RemotingCommand[] = [];
  closed = false;
  private readonly reader = new FrameReader();
  private waiting: (() => void)[] = [];

  constructor(readonly connection: Connection) {
    connection.receive({
      data: (bytes) => this.reader.push(bytes, (command) => this.note(() => this.responses.push(command))),
      close: () =>
        this.note(() => {
          this.closed = true;
        }),
    });
  }

  send(frame: Partial<OutgoingFrame>): void {
    encodeFrame({ code: 1, opaque: 1, flag: 0, ...frame }, (bytes) => this.connection.write(Buffer.from(bytes)));
  }

  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await new Promise<void>((resolve) => this.waiting.push(resolve));
  }

  private note(change: () => void): void {
    change();
    const { waiting } = this;
    this.waiting = [];
    for (const resolve of waiting) resolve();
  }
}
