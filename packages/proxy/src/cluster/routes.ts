import {
  RefreshingCache,
  type NameServers,
  type TopicRoute,
  type RefreshingCacheOptions,
} from '@batonmq/cluster-client';
import { codeOf, type Host } from '@batonmq/host';
import { shellWord } from '@batonmq/host/internals';
import { StatusError } from '../errors';

/** The route cache, with the status that gRPC clients expect for an unknown topic. */
export class Routes extends RefreshingCache<TopicRoute> {
  constructor(host: Pick<Host, 'clock'>, nameServers: Pick<NameServers, 'route'>, options: RefreshingCacheOptions) {
    super(host, (topic) => nameServers.route(topic), options);
  }

  /** @throws StatusError TOPIC_NOT_FOUND */
  of(topic: string): Promise<TopicRoute> {
    const cached = this.cached(topic);
    if (cached !== undefined) return Promise.resolve(cached);
    return this.refresh(topic).catch((error: unknown) => {
      if (codeOf(error) !== 'NO_ROUTE') throw error;
      throw new StatusError('TOPIC_NOT_FOUND', `there is no topic ${topic}`, {
        hint: `create it: mqadmin updateTopic -n <name servers> -c <cluster> -t ${shellWord(topic)} -a +message.type=<NORMAL, FIFO, DELAY or TRANSACTION>`,
      });
    });
  }
}
