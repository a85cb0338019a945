import type { Files } from './host';
import { parentDirectory } from './path';

/** The path of a file whose content, or of a directory whose entries, must become durable. */
export type Sync = { readonly file: string } | { readonly directory: string };

/** A change of files. It yields what must be durable before it continues; a failed sync is thrown at that `yield`. */
export type SyncSteps<T = void> = Generator<Sync, T, void>;

/** The steps of `Files.replace`. */
export function* replacing(files: Files, ...[path, content, options]: Parameters<Files['replace']>): SyncSteps {
  files.stage(path, content, options);
  yield { file: `${path}.new` };
  files.rename(`${path}.new`, path);
  yield { directory: parentDirectory(path) };
}

/** `Files.replace` without blocking the event loop. Calls for one path must not overlap. @throws HostError */
export function replaceFile(files: Files, ...what: Parameters<Files['replace']>): Promise<void> {
  return new SyncQueue(files).run(replacing(files, ...what));
}

interface Change {
  readonly steps: SyncSteps<unknown>;
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

type Failure = { readonly error: unknown } | undefined;

/**
 * Runs changes of files one after the other, and waits for their syncs off the event loop. Unlike an async function, a
 * change in progress can be completed at once, so the few callers that must block (docs/decisions/0037) keep the order.
 */
export class SyncQueue {
  private readonly changes: Change[] = [];
  /** What the first change waits for. */
  private awaited: Sync | undefined;

  constructor(private readonly files: Files) {}

  /** Begins before it returns, unless another change is in progress. Rejects with whatever `steps` throws. */
  run<T>(steps: SyncSteps<T>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      if (this.changes.push({ steps, resolve, reject }) === 1) this.continueWith(undefined);
    });
  }

  /** Completes the earlier changes and then this one, blocking the event loop. */
  runBlocking(steps: SyncSteps): void {
    this.finishBlocking();
    for (let step = steps.next(); step.done !== true;) step = resume(steps, this.syncBlocking(step.value));
  }

  /** Completes all changes, blocking the event loop if there are any. A failure goes to the caller of `run`. */
  finishBlocking(): void {
    while (this.awaited !== undefined) this.awaited = this.advance(this.syncBlocking(this.awaited));
  }

  private continueWith(failure: Failure): void {
    const sync = this.advance(failure);
    this.awaited = sync;
    if (sync === undefined) return;
    const done = (outcome: Failure): void => {
      // Otherwise `finishBlocking` has repeated this sync and gone on.
      if (this.awaited === sync) this.continueWith(outcome);
    };
    this.sync(sync).then(
      () => done(undefined),
      (error: unknown) => done({ error }),
    );
  }

  /** Runs the changes up to their next sync. */
  private advance(failure: Failure): Sync | undefined {
    for (let change = this.changes[0]; change !== undefined; change = this.changes[0], failure = undefined) {
      try {
        const step = resume(change.steps, failure);
        if (step.done !== true) return { ...step.value };
        change.resolve(step.value);
      } catch (error) {
        change.reject(error);
      }
      this.changes.shift();
    }
    return undefined;
  }

  private async sync(sync: Sync): Promise<void> {
    if ('directory' in sync) return this.files.syncDirs([sync.directory]);
    const file = this.files.open(sync.file, 'write');
    await file.datasync().finally(() => file.close());
  }

  private syncBlocking(sync: Sync): Failure {
    try {
      if ('directory' in sync) return void this.files.syncDir(sync.directory);
      const file = this.files.open(sync.file, 'write');
      try {
        return void file.datasyncSync();
      } finally {
        file.close();
      }
    } catch (error) {
      return { error };
    }
  }
}

function resume<T>(steps: SyncSteps<T>, failure: Failure): IteratorResult<Sync, T> {
  return failure === undefined ? steps.next() : steps.throw(failure.error);
}
