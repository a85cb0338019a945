import type { MessageStore } from '@batonmq/broker-store';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand, type Response } from '@batonmq/remoting';
import type { TransferSource } from '../../core/admission/transfer-source';
import type { BrokerCore } from '../../core/core';
import { isCompactedTopic } from './compacted-topics';
import type { CompactionCheckpoint } from './compaction-checkpoint';
import type { QueueCopy, QueueCopier } from './queue-copier';

const GROUP = 'CID_RMQ_SYS_COMPACTION';
/** The subscription is in the request. */
const SUBSCRIPTION_FLAG = 4;
const PAGE_MESSAGES = 800;
const PAGE_BYTES = 4 << 20;
const NO_MESSAGES = [ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_RETRY_IMMEDIATELY, ResponseCode.PULL_OFFSET_MOVED];

export interface CompactedTransferDeps {
  readonly store: Pick<MessageStore, 'minOffsetInQueue'>;
  readonly copier: QueueCopier;
  readonly marks: CompactionCheckpoint;
}

/**
 * Pulls the compacted messages that are older than this replica's log, and makes them durable. The queue end offsets
 * must have been transferred. @source MessageFetcher
 */
export async function transferCompacted(
  { store, copier, marks }: CompactedTransferDeps,
  copies: readonly QueueCopy[],
  master: TransferSource,
): Promise<void> {
  const startOf = ({ topic, queueId }: QueueCopy): number => store.minOffsetInQueue(topic, queueId);
  const incomplete = copies.filter((copy) => !copy.queue.isDamaged && marks.savedOf(copy.name) < startOf(copy));
  if (incomplete.length === 0) return;
  // Without a checkpoint on disk, a restart would trust a partial copy.
  await marks.write();
  master.scope.throwIfEnded();
  const copied = new Map<QueueCopy, number>();
  for (const copy of incomplete) {
    const start = startOf(copy);
    while (copy.position < start) {
      const { records, next } = await pullPage(master, copy);
      if (!copier.isOpen(copy)) break;
      copy.queue.append(records, start);
      copy.position = next > copy.position ? Math.min(next, start) : start;
    }
    await copy.queue.sync();
    copied.set(copy, start);
  }
  master.scope.throwIfEnded();
  const remaining = [...copied].filter(([copy]) => copier.isOpen(copy));
  await marks.write(Object.fromEntries(remaining.map(([{ name }, offset]) => [name, offset])));
}

type Core = Pick<BrokerCore, 'role' | 'topics' | 'queues' | 'snapshots' | 'store' | 'admission'>;

/**
 * Serves a replica's pull regardless of `perm`, `brokerPermission` and `readQueueNums`: pausing consumers must not keep
 * a new replica out of the SyncStateSet. A slave serves it too, for the repair of other replicas.
 * @returns undefined for any other request
 */
export function serveCompacted(
  core: Core,
  copier: QueueCopier,
  request: RemotingCommand,
): Response | Promise<Response> | undefined {
  const { topics, snapshots, store } = core;
  const { code, header } = Requests.PullMessage;
  if (request.code !== code || header.field(request, 'consumerGroup') !== GROUP) return undefined;
  if (!snapshots.access.allows(request)) return undefined;
  const { topic, queueId, queueOffset } = header.of(request);
  const config = topics.get(topic);
  if (config === undefined || !isCompactedTopic(config)) return undefined;
  if (queueId < 0 || queueId >= Math.max(config.readQueueNums, config.writeQueueNums)) return undefined;
  return store.reads.complete(() => pageOf(core, copier, topic, queueId, queueOffset));
}

/** @throws NotCached */
function pageOf(core: Core, copier: QueueCopier, topic: string, queueId: number, queueOffset: number): Response {
  const { role, queues, store, admission } = core;
  const { response } = Requests.PullMessage;
  const found = queues.getMessages(topic, queueId, queueOffset, PAGE_MESSAGES, PAGE_BYTES);
  const { nextBeginOffset, minOffset, maxOffset } = found;
  // The caller takes an empty page for the end of the queue.
  const end = Math.max(store.maxOffsetInQueue(topic, queueId), role.isMaster ? 0 : queueOffset + 1);
  const isBehind = copier.isRemoving(topic) || (found.count === 0 && copier.open(topic, queueId).position < end);
  if (found.status === 'DAMAGED' || isBehind || (!role.isMaster && admission.needsTransfer)) {
    return {
      code: ResponseCode.SYSTEM_ERROR,
      remark: `this replica's copy of ${topic}:${queueId} is damaged or incomplete`,
    };
  }
  return {
    code: found.count > 0 ? ResponseCode.SUCCESS : ResponseCode.PULL_NOT_FOUND,
    header: response.header.encode({ suggestWhichBrokerId: 0, nextBeginOffset, minOffset, maxOffset }),
    body: Buffer.concat(found.chunks),
  };
}

/**
 * Pulls the next compacted messages. If there are none, `next` is not above `position`.
 * @throws BrokerError; RemotingError
 */
export async function pullPage(
  master: TransferSource,
  { topic, queueId, position }: Pick<QueueCopy, 'topic' | 'queueId' | 'position'>,
): Promise<{ records: Buffer; next: number }> {
  const request = Requests.PullMessage.request({
    consumerGroup: GROUP,
    topic,
    queueId,
    queueOffset: position,
    maxMsgNums: PAGE_MESSAGES,
    sysFlag: SUBSCRIPTION_FLAG,
    commitOffset: 0,
    suspendTimeoutMillis: 0,
    subscription: '*',
    subVersion: 0,
    expressionType: 'TAG',
    maxMsgBytes: undefined,
  });
  const response = await master.invoke(request, NO_MESSAGES);
  return {
    records: response.body ?? Buffer.alloc(0),
    next: Requests.PullMessage.response.header.of(response).nextBeginOffset,
  };
}
