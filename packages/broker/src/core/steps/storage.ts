import { MessageStore } from '@batonmq/broker-store';
import { storePaths } from '@batonmq/config';
import { silentLog } from '@batonmq/host';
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
  /**
   * Whatever can refuse the start. The checks run when the store is locked, before any of its files is written, and
   * must not write themselves.
   */
  readonly startChecks: (() => void | Promise<void>)[];
  /** Returns one of RocketMQ's `config/*.json` files. For small tables: every write replaces the file. */
  file(name: string): JsonFile;
  /** Like `file`, for the rows of a metadata table: damage is repaired instead of reaching the other replicas. */
  sealedFile(name: string): SealedFile;
  /** Like `file`, for progress that is imported when a store is taken over from RocketMQ. */
  importedFile(name: string): JsonFile;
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

  const startChecks: WithStorage['startChecks'] = [];
  const file = (name: string): JsonFile => new JsonFile(host, `${tables.directory}/${name}`);
  const sealedFile = (name: string): SealedFile => {
    const sealed = new SealedFile(host, `${tables.directory}/${name}`);
    startChecks.push(() => sealed.check(store));
    return sealed;
  };
  const importedFile = (name: string): JsonFile => {
    startChecks.push(() => {
      if (store.isInherited) new JsonFile({ ...host, log: silentLog }, `${tables.directory}/${name}`).read();
    });
    return file(name);
  };

  return {
    ...earlier,
    store,
    tables,
    offsets,
    checkpointer: new Checkpointer(host, store),
    startChecks,
    file,
    sealedFile,
    importedFile,
  };
}
