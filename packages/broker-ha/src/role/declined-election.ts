import { errorFields, type Host } from '@batonmq/host';
import { CheckedFile } from '@batonmq/host/internals';

interface Declined {
  readonly epoch: number;
  readonly offset: number;
}

/**
 * The last election that this broker gave up. An elected broker confirms its whole log before
 * it serves. If it gives up instead, only `offset`, its earlier confirm offset, is guaranteed to be in its successor's
 * log. The record is obsolete once the log's last epoch is another one.
 */
export class DeclinedElection {
  private record: Declined | undefined;
  private readonly file: CheckedFile<Declined>;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums' | 'log'>,
    private readonly path: string,
  ) {
    this.file = new CheckedFile(host, path, 'declined election');
  }

  /** An unreadable record is ignored, which can only keep this replica from truncating. @throws HostError FILE_IO */
  load(): void {
    if (this.host.files.stat(this.path) === undefined) return;
    const saved = this.file.read();
    if (typeof saved !== 'string') this.record = saved;
  }

  /** The guaranteed offset, if `lastEpoch` is the epoch that was given up. */
  offsetIn(lastEpoch: number): number | undefined {
    return this.record?.epoch === lastEpoch ? this.record.offset : undefined;
  }

  /** Does not throw: a failing disk is a likely reason to give up. */
  save(epoch: number, offset: number): void {
    this.record = { epoch, offset };
    try {
      this.host.files.replace(this.path, this.file.encode(this.record));
    } catch (error) {
      this.host.log.warn({ ...errorFields(error) }, 'failed to record the election that was given up');
    }
  }

  /** For a broker that goes on to serve in that epoch after all. @throws HostError */
  clear(): void {
    if (this.record !== undefined) this.host.files.replace(this.path, '');
    this.record = undefined;
  }
}
