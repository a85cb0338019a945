import type { Cancel } from '@batonmq/host';
import type { WriteBatch } from './core/types';
import type { RaftNodeOptions } from './node-options';
import { WriteBatcher, type Completed, type SendEffect } from './write-batcher';

/** The node that a writer reports to. `written` and `timedOut` are called only while it is running. */
interface WriterOwner {
  isRunning(): boolean;
  written(completed: Completed): void;
  /** Called every `timeoutMs` for as long as a write hangs. */
  timedOut(timeoutMs: number): void;
  failed(error: unknown): void;
}

/** Performs the writes of a {@link WriteBatcher}, and notices a disk that hangs. */
export class StorageWriter {
  /** The last write that was started. */
  inFlight: Promise<void> | undefined;
  private readonly batcher = new WriteBatcher();

  constructor(
    private readonly options: Pick<RaftNodeOptions, 'host' | 'storage' | 'diskTimeoutMs'>,
    private readonly owner: WriterOwner,
  ) {}

  add(batch: WriteBatch): void {
    this.batcher.add(batch);
  }

  /** See {@link WriteBatcher.hold}. */
  hold(send: SendEffect): boolean {
    return this.batcher.hold(send);
  }

  /** Starts the next write, unless one is in flight or nothing has changed. */
  maybeWrite(): void {
    const { owner } = this;
    const batch = this.batcher.begin();
    if (batch === undefined) return;
    const cancel = this.watchDisk();
    this.inFlight = this.options.storage
      .write(batch)
      .finally(cancel)
      .then(
        () => {
          if (owner.isRunning()) owner.written(this.batcher.complete());
        },
        (error: unknown) => owner.failed(error),
      );
  }

  private watchDisk(): Cancel {
    const { host, diskTimeoutMs = 10_000 } = this.options;
    let cancel: Cancel = () => {};
    const watch = (): void => {
      cancel = host.timers.after(diskTimeoutMs, () => {
        if (!this.owner.isRunning()) return;
        this.owner.timedOut(diskTimeoutMs);
        watch();
      });
    };
    watch();
    return () => cancel();
  }
}
