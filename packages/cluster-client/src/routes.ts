import type { Host } from '@batonmq/host';
import { ClientError } from './errors';
import type { MasterLookup } from './master-call';
import type { NameServers } from './name-servers';
import { RefreshingCache, type RefreshingCacheOptions } from './refreshing-cache';
import { masterOf, type TopicRoute } from './topic-route';

/** Refreshed as often as by RocketMQ's clients, and kept while the name servers are down. */
const DEFAULTS: RefreshingCacheOptions = { staleMs: 30_000, expiredMs: Infinity, maxEntries: 100_000 };

/**
 * Caches routes by topic. Lookups reject with ClientError NO_ROUTE, NO_NAME_SERVER or REQUEST_FAILED.
 * @example
 * const routes = new Routes(host, new NameServers(new RemotingClient(host), '127.0.0.1:9876'));
 * const address = await routes.masterOf('orders', 'broker-a');
 */
export class Routes extends RefreshingCache<TopicRoute> {
  constructor(
    host: Pick<Host, 'clock'>,
    private readonly nameServers: NameServers,
    options: Partial<RefreshingCacheOptions> = {},
  ) {
    super(host, (topic) => nameServers.route(topic), { ...DEFAULTS, ...options });
  }

  /** The cached route; fetches it on first use. */
  of(topic: string): Promise<TopicRoute> {
    return this.get(topic);
  }

  /** The master's address. Fetches the route if the cached one has none. */
  async masterOf(topic: string, brokerName: string): Promise<string> {
    const address = masterOf(this.cached(topic), brokerName) ?? masterOf(await this.refresh(topic), brokerName);
    if (address === undefined) throw new ClientError('NO_ROUTE', `${brokerName} has no master for ${topic} now`);
    return address;
  }

  /** The masters of one topic, for `MasterCaller`. */
  lookup(topic: string): MasterLookup {
    return {
      refresh: () => this.refresh(topic),
      reportFailure: (address) => this.nameServers.reportFailure(address),
      cachedMaster: (brokerName) => masterOf(this.cached(topic), brokerName),
    };
  }
}
