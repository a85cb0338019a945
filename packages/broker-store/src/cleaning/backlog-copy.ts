import { errorFields } from '@batonmq/host';
import type { StoreComponents } from '../store/store-components';
import { storeTimeAt } from './unexpired-start';

/** The longest pause of a copy. It is well below the time after which a silent link is closed. */
const MAX_PAUSE_MS = 5000;

/**
 * Applies retention while a slave copies a backlog, which brings days of messages within minutes.
 *
 * Files expire by their modification time, as in RocketMQ, so a copy would outlive its original by up to
 * `fileReservedTime`. It therefore gets the time at which the original was completed. That time comes from a master's
 * clock, which may have been wrong, so a slave that is in sync keeps the times of its own clock.
 *
 * The copy may also fill the disk between two periodic cleaning passes, or before the first one. So a pass runs when
 * the copy begins and with each new file, and the copy waits for it if space is low. That can be seconds after a boot,
 * before the clock is set. Such a pass therefore deletes an expired file only if the master has deleted it too, or if
 * the disk is so full that its age no longer matters.
 */
export class BacklogCopy {
  /** The start of the file that the last bytes of a backlog went into. */
  private currentFile = -1;
  /** The start of a file whose predecessor is waiting for its time. */
  private undatedEnd: number | undefined;
  private cleaning: Promise<void> | undefined;

  /** @param clean runs a cleaning pass */
  constructor(
    private readonly deps: Pick<StoreComponents, 'host' | 'commitLog' | 'cleaner'>,
    private readonly clean: () => Promise<unknown>,
  ) {}

  /** Call after each append of a backlog. @returns a promise, which never rejects, if the copy should wait for it */
  appended(offset: number, masterStart: number): Promise<void> | undefined {
    const { commitLog, cleaner, host } = this.deps;
    const start = commitLog.series.startOf(offset);
    if (offset === start) this.undatedEnd = start;
    if (this.undatedEnd === start) this.dateFileBefore(start);

    cleaner.noteCatchUp(masterStart);
    if (start === this.currentFile) return undefined;
    this.currentFile = start;
    const needsSpace = cleaner.needsSpace();
    if (!needsSpace && commitLog.min >= masterStart) return undefined;

    this.cleaning ??= Promise.allSettled([this.clean()]).then(() => {
      this.cleaning = undefined;
    });
    const { cleaning } = this;
    if (!needsSpace) return undefined;
    return new Promise((resolve) => {
      const cancel = host.timers.after(MAX_PAUSE_MS, resolve);
      void cleaning.then(() => {
        cancel();
        resolve();
      });
    });
  }

  /** A file was completed when the first record of the next one was stored. That record may arrive in pieces. */
  private dateFileBefore(end: number): void {
    const { commitLog, host } = this.deps;
    const start = end - commitLog.fileSize;
    const path = commitLog.hasFile(start) ? commitLog.series.path(start) : undefined;
    try {
      const completedMs = storeTimeAt(commitLog, end);
      if (completedMs === Infinity) return;
      // A record that was given up can have the time 0.
      const isPlausible = completedMs > 0 && completedMs < host.clock.wallMs();
      if (path !== undefined && isPlausible) host.files.setModified(path, completedMs);
    } catch (error) {
      host.log.warn({ path, ...errorFields(error) }, 'cannot set the time of a copied file; it will expire late');
    }
    this.undatedEnd = undefined;
  }
}
