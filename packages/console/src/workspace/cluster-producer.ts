import { Producer, type ProducerOptions } from '@batonmq/client';

/** Sends only to one cluster, even if others have a topic of the same name. */
export class ClusterProducer extends Producer {
  constructor(cluster: string | undefined, options: ProducerOptions) {
    super(options);
    if (cluster !== undefined) this.session.limitTo(cluster);
  }
}
