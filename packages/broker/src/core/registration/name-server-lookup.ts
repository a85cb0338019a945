import { textOf, type Host } from '@batonmq/host';
import { resolveServers, splitAddresses } from '@batonmq/host/internals';

/** Expands the names in `namesrvAddr` to all their IP addresses. A name whose lookup fails keeps its last result. */
export class NameServerLookup {
  private readonly results: Map<string, readonly string[]>;
  private pending: Promise<string[]> | undefined;

  constructor(
    private readonly host: Pick<Host, 'network' | 'log'>,
    namesrvAddr: string,
  ) {
    this.results = new Map(splitAddresses(namesrvAddr).map((address) => [address, [address]]));
  }

  /** Never throws. Concurrent calls share one lookup. */
  addresses(): Promise<string[]> {
    this.pending ??= this.resolveAll().finally(() => {
      this.pending = undefined;
    });
    return this.pending;
  }

  private async resolveAll(): Promise<string[]> {
    for (const name of this.results.keys()) {
      try {
        this.results.set(name, await resolveServers(this.host.network, name));
      } catch (error) {
        this.host.log.debug({ name, error: textOf(error) }, 'name server lookup failed');
      }
    }
    return [...new Set([...this.results.values()].flat())];
  }
}
