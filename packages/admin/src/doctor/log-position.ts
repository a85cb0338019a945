interface LogPosition {
  readonly epoch: number;
  readonly maxOffset: number;
}

/** Sorts the most complete log first, as elections do. */
export const byLog = (a: LogPosition, b: LogPosition): number => b.epoch - a.epoch || b.maxOffset - a.maxOffset;
