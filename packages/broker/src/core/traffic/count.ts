/** Upper bounds of the buckets of message sizes, bytes. @source metrics.md 3.2 */
export const SIZE_BOUNDS = [1 << 10, 4 << 10, 512 << 10, 1 << 20, 2 << 20, 4 << 20] as const;

/** Cumulative traffic counters. Plain fields, because they are updated on the message path. */
export class Count {
  messages = 0;
  bytes = 0;
  requests = 0;
  /** For consumer traffic: the next pull offset, by queue id. */
  next: Map<number, number> | undefined;
  /** Sample history, owned by `Rates`. */
  history: Float64Array | undefined;

  add(messages: number, bytes: number): void {
    this.messages += messages;
    this.bytes += bytes;
    this.requests += 1;
  }
}

/** Adds a message size histogram. */
export class SizedCount extends Count {
  readonly sizes = new Array<number>(SIZE_BOUNDS.length + 1).fill(0);

  override add(messages: number, bytes: number): void {
    super.add(messages, bytes);
    const size = bytes / messages;
    let bucket = 0;
    while (bucket < SIZE_BOUNDS.length && size > (SIZE_BOUNDS[bucket] as number)) bucket++;
    this.sizes[bucket] = (this.sizes[bucket] as number) + messages;
  }
}
