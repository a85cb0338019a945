import type { Publishers } from '@batonmq/auth';
import type { Host, Lifecycle } from '@batonmq/host';
import { coreLifecycle } from './core-lifecycle';
import { MessageFilters } from './filters/message-filters';
import { QueueDraining } from './owed/queue-draining';
import type { PopLookup } from './read/pop-lookup';
import { addClients } from './steps/clients';
import { addDerivedState } from './steps/derived-state';
import { buildFoundation, type FoundationOptions } from './steps/foundation';
import { addMetadata } from './steps/metadata';
import { addReaders } from './steps/readers';
import { addReplication } from './steps/replication';
import { addReporting, type WithReporting } from './steps/reporting';
import { addStorage } from './steps/storage';
import { addWrites } from './steps/writes';
import { DamagedQueues } from './storage/damaged-queue';
import type { ExpiredLog } from './storage/open-store';
import type { Mover } from './space/mover';
import { TimerSources } from './storage/timer-sources';
import type { TopicConfig } from './topics/topic-config';
import type { PopRedrive } from './write/pop-redrive';

/**
 * The state that capabilities share, and the extension points that they register with. A component belongs here if at
 * least two capabilities need it. Capabilities outside this project see only `CapabilityContext`.
 *
 * Each file in `steps` declares the components that it builds. The fields below are those that capabilities fill.
 */
export interface BrokerCore extends WithReporting, Lifecycle {
  /** Filter compilers, by expression type. */
  readonly filters: MessageFilters;
  /** Which timer messages are still pending, for the features that schedule their own. */
  readonly pendingTimers: TimerSources;
  /** The pending work that can leave an old log file, by the name of its state machine. */
  readonly movers: Map<string, Mover>;
  /** The damaged queues outside the store, for operators. */
  readonly damagedQueues: DamagedQueues;
  /** Completes the removal of queues. */
  readonly queueDraining: QueueDraining;
  /** Checks publish permission; undefined if authorization is disabled. */
  publishers: Publishers | undefined;
  /** Tells operators whether a popped message is acknowledged. Set by the pop capability. */
  popLookup: PopLookup | undefined;
  /** Returns dead letters to groups that pop. Set by the pop capability. */
  popRedrive: PopRedrive | undefined;
}

/**
 * Builds the core in steps. A step receives only the finished components of the earlier steps, so the compiler rejects
 * the use of a later one. Where two components need each other, the earlier one gets a named callback, which it must
 * not call before `start`.
 *
 * @param expiredLog makes `start` discard the commit log
 * @throws BrokerError BAD_CONFIG; StoreError BAD_OPTION; HaError HA_ROLE
 */
export function buildCore(host: Host, options: FoundationOptions, expiredLog?: ExpiredLog): BrokerCore {
  // A cycle: the store needs the queue type of each topic, and changes of topics are written to the store.
  const lookUpTopic = (name: string): TopicConfig | undefined => withMetadata.topics.get(name);

  const foundation = buildFoundation(host, options);
  const withStorage = addStorage(foundation, lookUpTopic);
  const withReplication = addReplication(withStorage);
  const withMetadata = addMetadata(withReplication);
  const withWrites = addWrites(withMetadata);
  const withClients = addClients(withWrites);
  const withDerivedState = addDerivedState(withClients);
  const withReaders = addReaders(withDerivedState);
  const components = addReporting(withReaders);

  return {
    ...components,
    ...coreLifecycle(components, expiredLog),
    filters: new MessageFilters(),
    pendingTimers: new TimerSources(),
    movers: new Map(),
    damagedQueues: new DamagedQueues(),
    queueDraining: new QueueDraining(components),
    publishers: undefined,
    popLookup: undefined,
    popRedrive: undefined,
  };
}
