import type { Clock } from '@batonmq/host';
import { NO_VERSION, nextVersion, toVersion, type DataVersion } from '@batonmq/message';
import type { Metadata } from './metadata';
import type { TableFile } from './tables';

/** The `dataVersion` of a file, by which name servers and Java slaves detect changes. Each replica counts its own. */
export class TableVersion {
  current: DataVersion = NO_VERSION;
  /** When the table last changed before this start, in epoch ms; 0 if its file does not say. */
  loadedTimestamp = 0;
  private isSaved = true;

  constructor(
    private readonly clock: Clock,
    metadata: Metadata,
    private readonly file: TableFile,
  ) {
    file.holds(() => ({ dataVersion: this.current }));
    metadata.onSave(() => {
      if (!this.isSaved) file.change({ dataVersion: this.current });
      return () => {
        this.isSaved = true;
      };
    });
  }

  load(): void {
    const saved = this.file.read()?.['dataVersion'];
    this.current = saved === undefined ? nextVersion(NO_VERSION, 0, this.clock) : toVersion(saved);
    if (saved !== undefined) this.loadedTimestamp = this.current.timestamp;
  }

  increment(): void {
    this.current = nextVersion(this.current, this.current.stateVersion, this.clock);
    this.isSaved = false;
  }

  /** Starts a master epoch, by which name servers identify the newer master. Saved with the next change. */
  enterEpoch(epoch: number): void {
    this.current = nextVersion(this.current, epoch, this.clock);
  }
}
