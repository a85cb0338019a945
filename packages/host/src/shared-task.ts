/**
 * A task whose runs never overlap. All who ask for it during one run share the next, so a slow disk builds no queue.
 */
export class SharedTask {
  private running: Promise<void> | undefined;
  private next: Promise<void> | undefined;

  constructor(private readonly task: () => Promise<void>) {}

  /** Settles with a run that begins during or after this call. */
  run(): Promise<void> {
    if (this.next !== undefined) return this.next;
    if (this.running === undefined) {
      this.running = this.task().finally(() => {
        this.running = undefined;
      });
      return this.running;
    }
    const again = (): Promise<void> => {
      this.next = undefined;
      return this.run();
    };
    this.next = this.running.then(again, again);
    return this.next;
  }

  /** Resolves when the runs that were asked for so far have ended, however they did. */
  async whenIdle(): Promise<void> {
    await (this.next ?? this.running)?.catch(() => {});
  }
}
