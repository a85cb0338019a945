import { MessageStore } from '@batonmq/broker-store';
import { storePaths } from '@batonmq/config';
import { JsonFile } from '../metadata/json-file';
import { SealedFile } from '../metadata/sealed-file';
import { Tables } from '../metadata/tables';
import { ConsumerOffsets } from '../offsets/consumer-offsets';
import { Checkpointer } from '../storage/checkpointer';
import { storeOptions } from '../storage/engine-options';
import { hasBatchQueues, type TopicConfig } from '../topics/topic-config';
import type { Foundation } from './foundation';

/** The message store and the files beside it. */
export interface WithStorage extends Foundation {
  readonly store: MessageStore;
  /** Persists the topic, group and offset tables. */
  readonly tables: Tables;
  readonly offsets: ConsumerOffsets;
  /** Periodically saves state that must not get ahead of the durable log. */
  readonly checkpointer: Checkpointer;
  /** Returns one of RocketMQ's `config/*.json` files. For small tables: every write replaces the file. */
  file(name: string): JsonFile;
  /** Like `file`, for the rows of a metadata table: damage is repaired instead of reaching the other replicas. */
  sealedFile(name: string): SealedFile;
}

/**
 * @param lookUpTopic is not called before the store is loaded
 * @throws StoreError BAD_OPTION
 */
export function addStorage(earlier: Foundation, lookUpTopic: (name: string) => TopicConfig | undefined): WithStorage {
  const { host, config } = earlier;
  const tables = new Tables(host, storePaths(config).config);
  const offsets = config.enableLmq
    ? new ConsumerOffsets(host, tables.file('lmqConsumerOffset.json'), tables.file('consumerOffset.json'))
    : new ConsumerOffsets(host, tables.file('consumerOffset.json'));

  const store = new MessageStore(host, {
    ...storeOptions(config, host.machine.address),
    isBatchTopic: (topic) => hasBatchQueues(lookUpTopic(topic)),
    isLiteTopic: (topic) => lookUpTopic(topic)?.attributes['message.type'] === 'LITE',
  });

  return {
    ...earlier,
    store,
    tables,
    offsets,
    checkpointer: new Checkpointer(host, store),
    file: (name) => new JsonFile(host, `${tables.directory}/${name}`),
    sealedFile: (name) => new SealedFile(host, `${tables.directory}/${name}`),
  };
}
