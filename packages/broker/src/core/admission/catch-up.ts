/** A slave that lacks more of its master's confirmed log is copying a backlog. A member with allAck lacks none. */
const BACKLOG_BYTES = 64 << 20;

/**
 * Keeps a replica out of the SyncStateSet until it has processed the log that it copied in bulk, so that it can take
 * over at once. A replica that keeps up with its master's log is not affected by a lag in processing it.
 */
export class CatchUp {
  private readonly readers: { readonly name: string; readonly isBehind: () => boolean }[] = [];
  /** A new process may have an unprocessed log from the previous one. */
  private isCatchingUp = true;

  add(name: string, isBehind: () => boolean): void {
    this.readers.push({ name, isBehind });
  }

  /** Call when readers may have to process the log again. */
  restart(): void {
    this.isCatchingUp = true;
  }

  /**
   * @param uncopiedBytes how much of the master's confirmed log this replica lacks
   * @returns whether it has caught up
   */
  update(uncopiedBytes: number): boolean {
    const isCopying = uncopiedBytes > BACKLOG_BYTES;
    // The state changes only when both signs agree, because each change costs a new connection.
    if (isCopying !== this.isCatchingUp && isCopying === this.readers.some(({ isBehind }) => isBehind())) {
      this.isCatchingUp = isCopying;
    }
    return !this.isCatchingUp;
  }

  /** Names of the readers that keep this replica out. */
  missing(): string[] {
    return this.isCatchingUp ? this.readers.filter(({ isBehind }) => isBehind()).map(({ name }) => name) : [];
  }
}
