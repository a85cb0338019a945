import type { InheritedDeletion } from '@batonmq/broker-store/internals';
import { errorFields, type Scope } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { decodeReply } from '@batonmq/remoting';
import { TransferSource } from '../admission/transfer-source';
import type { BrokerCore } from '../core';

const RETRY_MS = { min: 100, max: 5000 };

type Deps = Pick<BrokerCore, 'host' | 'store' | 'topics' | 'metadata' | 'admission' | 'remoting'>;

/**
 * Decides on the topics that RocketMQ seems to have deleted before this broker took over its store.
 *
 * Such a topic has records in the log, and either no queues or no entry in `topics.json`. On a master, both mean a
 * deletion. But a slave may have lost the files, or may not have copied the entry of a new topic yet. So the store
 * keeps these queues until this broker has its first role. A master goes by its own files, as RocketMQ would, and a
 * slave asks its master.
 */
export class InheritedDeletions {
  constructor(private readonly deps: Deps) {
    const { store, topics, admission } = deps;
    // A deletion changes the table's version. A message that is newer than the version shows a creation instead.
    store.inheritance.mayBeDeleted = (topic, lastStoreTimestamp) =>
      topics.get(topic) === undefined && topics.loadedTimestamp > 0 && lastStoreTimestamp <= topics.loadedTimestamp;
    admission.require("the master's view of deleted topics", () => store.inheritance.deletions.length === 0);
  }

  /**
   * Call before this broker becomes master. The deletions become tombstones, from which the other replicas learn of
   * them: the log still has the records, so even a new replica would serve them otherwise.
   * @throws StoreError STORE_FAILED; HostError
   */
  async lead(): Promise<void> {
    const { store, topics, metadata } = this.deps;
    if (store.inheritance.deletions.length === 0) return;
    const deletions = this.pending();
    const inLog = deletions.filter(({ logEnd }) => logEnd > store.log.minOffset());
    // No record has these changes, so the slaves need a snapshot.
    if (inLog.length > 0) metadata.dropKey();
    for (const { topic, logEnd } of inLog) topics.tombstones.adopt(topic, logEnd);
    await metadata.flush();
    await this.finish(deletions);
  }

  /**
   * This broker is a slave of `masterAddress` until `scope` ends. It stays out of the SyncStateSet until it has asked.
   */
  follow(masterAddress: string, scope: Scope): void {
    if (this.deps.store.inheritance.deletions.length === 0) return;
    void this.compare(new TransferSource(this.deps, masterAddress, scope), new Backoff(RETRY_MS));
  }

  /** RocketMQ 4 removes the queues of some system topics by mistake, whenever another topic is deleted. */
  private pending(): InheritedDeletion[] {
    const { store, topics } = this.deps;
    return store.inheritance.deletions.filter(({ topic }) => !topics.isSystem(topic));
  }

  private async compare(master: TransferSource, backoff: Backoff): Promise<void> {
    const { scope } = master;
    try {
      const doubted = this.pending().filter(({ isProven }) => !isProven);
      const queueIds = new Map(doubted.map(({ topic }) => [topic, [] as number[]]));
      for (const { topic, queueId, maxOffset } of this.deps.store.topicQueues) {
        if (maxOffset > 0) queueIds.get(topic)?.push(queueId);
      }

      const deleted = new Set<string>();
      for (const [topic, ids] of queueIds) if (await lacksAnyQueue(master, topic, ids)) deleted.add(topic);
      await this.finish(this.pending().filter(({ topic }) => deleted.has(topic)));
    } catch (error) {
      if (scope.hasEnded) return;
      this.deps.host.log.warn(
        { master: master.address, ...errorFields(error) },
        'failed to ask the master about deleted topics; staying out of the SyncStateSet and retrying',
      );
      scope.timers.after(backoff.next(), () => void this.compare(master, backoff));
    }
  }

  private async finish(deletions: readonly InheritedDeletion[]): Promise<void> {
    const { host, store } = this.deps;
    for (const { topic, logEnd } of deletions) {
      host.log.warn(
        { topic, logEnd },
        "RocketMQ's store shows that this topic was deleted; its earlier messages stay deleted",
      );
      store.forgetTopic(topic, logEnd);
    }
    await store.syncQueues();
    await store.inheritance.end();
  }
}

/**
 * A queue that has had a new message since the deletion proves nothing, but that message also resets the local queue.
 */
async function lacksAnyQueue(master: TransferSource, topic: string, queueIds: readonly number[]): Promise<boolean> {
  const type = Requests.GetMaxOffset;
  for (const queueId of queueIds) {
    const response = await master.invoke(type.request({ topic, queueId }));
    if (decodeReply(type, response).header.offset <= 0) return true;
  }
  return false;
}
