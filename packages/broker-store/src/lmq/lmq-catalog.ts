/** A light message queue (LMQ) that has had at least one visible message since it was last deleted. */
export interface LmqInfo {
  /** The full name, with the `%LMQ%` prefix. */
  readonly name: string;
  /** Queue offset after the last visible message. */
  readonly maxOffset: number;
  /** storeTimestamp of that message, in epoch milliseconds. */
  readonly lastStoreTimestamp: number;
}

/** The LMQs of a store. Meant for prefixes of the form `%LMQ%$parent$`, or none, but any prefix works. */
export interface LmqCatalog {
  /** Returns undefined if there is no such queue. */
  get(name: string): LmqInfo | undefined;
  /** The number of queues whose names start with `prefix`; by default, of all. */
  count(prefix?: string): number;
  /** In no particular order. LMQs may be created and deleted during the iteration, so it can span many ticks. */
  list(prefix?: string): IterableIterator<LmqInfo>;
}
