import { ClientRegistry } from '../clients/client-registry';
import { groupNotifier } from '../clients/notify-group';
import { PopSubscriptions } from '../clients/pop-subscriptions';
import { TableLimits } from '../limits/table-limits';
import { QueueLocks } from '../locks/queue-locks';
import { ConsumerLag } from '../offsets/consumer-lag';
import { LoadWaits } from '../read/load-waits';
import { Queues } from '../read/queues';
import type { WithWrites } from './writes';

/** The connected clients, and the path on which they read. */
export interface WithClients extends WithWrites {
  /** The consumer read path. Unlike `store`, it includes other sources such as compacted queues. */
  readonly queues: Queues;
  readonly loadWaits: LoadWaits;
  /** What consumer groups have not acknowledged. */
  readonly lag: ConsumerLag;
  readonly clients: ClientRegistry;
  readonly popSubscriptions: PopSubscriptions;
  readonly locks: QueueLocks;
  /** Charges users for the topics, groups, offsets and LMQs that they create. */
  readonly limits: TableLimits;
}

export function addClients(earlier: WithWrites): WithClients {
  const { host, config, budgets, traffic, store, topics, groups } = earlier;
  const waitPayerOf = budgets.waitPayerOf.bind(budgets);
  const loadWaits = new LoadWaits(host, store.reads, waitPayerOf);
  const queues = new Queues(host.timers, store, (topic) => topics.deletedAt(topic), waitPayerOf);
  const lag = new ConsumerLag({ host, store, queues, traffic });

  const clients = new ClientRegistry(host.clock, groupNotifier(host, { config, groups }), config);
  const popSubscriptions = new PopSubscriptions(host, (group) => clients.reportedGroup(group)?.subscriptions);
  const locks = new QueueLocks(host);
  const limits = new TableLimits({ ...earlier, queues, locks });
  return { ...earlier, queues, loadWaits, lag, clients, popSubscriptions, locks, limits };
}
