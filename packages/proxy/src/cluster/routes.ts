import type { NameServers, TopicRoute } from '@batonmq/cluster-client';
import type { RefreshingCacheOptions } from '@batonmq/cluster-client/internals';
import { codeOf, type Host } from '@batonmq/host';
import { turnOf } from '../call';
import { StatusError } from '../errors';
import { LookupCache } from './lookup-cache';
import { QueryLanes } from './query-lanes';

/** The route cache, with the status that gRPC clients expect for an unknown topic. */
export class Routes extends LookupCache<TopicRoute> {
  constructor(
    host: Pick<Host, 'clock' | 'network'>,
    nameServers: Pick<NameServers, 'route'>,
    options: RefreshingCacheOptions,
  ) {
    const lanes = new QueryLanes(
      { clock: host.clock, turnOf: (user) => turnOf(host, user) },
      { busy: (text) => new StatusError('TOO_MANY_REQUESTS', text) },
    );
    super(host, (topic, user) => lanes.run(user, () => nameServers.route(topic)), options);
  }

  /** @throws StatusError TOPIC_NOT_FOUND, TOO_MANY_REQUESTS */
  of(topic: string, user: string | undefined): Promise<TopicRoute> {
    return this.get(topic, user).catch((error: unknown) => {
      if (codeOf(error) !== 'NO_ROUTE') throw error;
      throw new StatusError('TOPIC_NOT_FOUND', `there is no topic ${topic}`, {
        hint: `create it: mqadmin updateTopic -n <name servers> -c <cluster> -t ${topic} -a +message.type=<NORMAL, FIFO, DELAY or TRANSACTION>`,
      });
    });
  }
}
