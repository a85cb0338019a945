import type { FileSeries } from '../file-series';
import { UNIT_BYTES } from '../format/queue-unit';

/** A range of queue units starting at `units[at]`. Valid until the view or the queue is used again. */
export class UnitView {
  units: Buffer = Buffer.alloc(0);
  at = 0;
  private scratch: Buffer | undefined;

  /** Returns a reusable scratch buffer of at least `bytes`. */
  reserve(bytes: number): Buffer {
    if (this.scratch === undefined || this.scratch.length < bytes) {
      this.scratch = Buffer.allocUnsafeSlow(Math.max(16_000, bytes));
    }
    return this.scratch;
  }

  /**
   * Reads units from the queue files.
   * @param bytes must not extend past the written data
   * @param _end end of the written data in this file; subclasses may read ahead up to it
   * @returns the number of units read
   * @throws HostError
   */
  read(series: FileSeries, position: number, bytes: number, _end: number): number {
    this.units = this.reserve(bytes);
    this.at = 0;
    return Math.floor(series.read(this.units, 0, bytes, position) / UNIT_BYTES);
  }
}
