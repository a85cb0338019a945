import type { Scope } from '@batonmq/host';

/**
 * Tracks whether the process that responds at the master's address is the one whose log this slave has accepted. Only
 * then may the slave copy tables and offsets from that address (docs/internals/replication.md, "Lost controller
 * state").
 *
 * The handshake of an HA connection compares the logs, so the acceptance ends with that connection. That alone is not
 * enough: a machine that loses power closes no connection, and may return with an empty disk while the old connection
 * still seems open. A request can reach the new process only on a new connection, however. So each new connection for
 * requests suspends the acceptance until the next packet on the HA connection shows that the process is the same.
 */
export class AcceptedMaster {
  private period: Scope | undefined;
  private copy: ((period: Scope) => Promise<void> | undefined) | undefined;

  /** @param link lasts as long as the HA connection */
  constructor(private readonly link: Scope) {}

  /** The logs are aligned. Calls `copy` now and after each suspension, with a scope that the next suspension ends. */
  accept(copy: (period: Scope) => Promise<void> | undefined): Promise<void> | undefined {
    this.copy = copy;
    this.period = this.link.child('following an accepted master');
    return copy(this.period);
  }

  suspend(): void {
    this.period?.end();
  }

  /** Call for each packet on the HA connection. @returns the new copy, if the packet has ended a suspension */
  heard(): Promise<void> | undefined {
    return this.period?.hasEnded === true && this.copy !== undefined ? this.accept(this.copy) : undefined;
  }
}
