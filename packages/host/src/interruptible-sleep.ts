import type { Timers } from './host';

/** A sleep that `wake` ends early. */
export class InterruptibleSleep {
  private wakeUp: () => void = () => {};

  constructor(private readonly timers: Pick<Timers, 'after'>) {}

  /** Resolves after `delayMs`, or when woken. One wait at a time. */
  wait(delayMs: number): Promise<void> {
    this.wakeUp();
    return new Promise((resolve) => {
      const cancel = this.timers.after(delayMs, () => this.wakeUp());
      this.wakeUp = () => {
        this.wakeUp = () => {};
        cancel();
        resolve();
      };
    });
  }

  wake(): void {
    this.wakeUp();
  }
}
