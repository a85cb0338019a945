import { Routes as RouteCache, type TopicRoute } from '@batonmq/cluster-client';
import { codeOf } from '@batonmq/host';
import { StatusError } from '../errors';

/** The route cache, with the status that gRPC clients expect for an unknown topic. */
export class Routes extends RouteCache {
  /** @throws StatusError TOPIC_NOT_FOUND */
  override of(topic: string): Promise<TopicRoute> {
    return this.get(topic).catch((error: unknown) => {
      if (codeOf(error) !== 'NO_ROUTE') throw error;
      throw new StatusError('TOPIC_NOT_FOUND', `there is no topic ${topic}`, {
        hint: `create it: mqadmin updateTopic -n <name servers> -c <cluster> -t ${topic} -a +message.type=<NORMAL, FIFO, DELAY or TRANSACTION>`,
      });
    });
  }
}
