import { MAX_QUEUES } from '../../handlers/topic-requests';
import type { Mapping, LogicQueueMappingItem } from './mapping';

/** Clients make a broker name of it, and it is in every route of the topic. */
const MAX_SCOPE_LENGTH = 255;

/**
 * Validates a mapping update, which must not change the location of existing messages.
 * @returns the problem; undefined if the update is valid
 * @source TopicQueueMappingManager.updateTopicQueueMapping, TopicQueueMappingUtils
 */
export function mappingProblem(brokerName: string, known: Mapping | undefined, wanted: Mapping): string | undefined {
  if (wanted.bname !== brokerName) return `the mapping is for the broker ${wanted.bname}, this is ${brokerName}`;
  if (wanted.scope.length > MAX_SCOPE_LENGTH) return `a scope may have at most ${MAX_SCOPE_LENGTH} characters`;
  if (wanted.totalQueues < 0 || wanted.totalQueues > MAX_QUEUES) {
    return `a topic may have from 0 to ${MAX_QUEUES} queues`;
  }

  for (const [queueId, items] of Object.entries(wanted.hostedQueues)) {
    // A name server rejects the whole registration, and so every topic of this broker, for one id that it cannot read.
    if (!isQueueId(queueId) || !items.every((one) => isQueueId(String(one.queueId)))) {
      return `queue ids must be whole numbers from 0 to ${MAX_QUEUES - 1}`;
    }
    const problem = orderProblem(items);
    if (problem !== undefined) return `queue ${queueId}: ${problem}`;
  }

  if (known === undefined) return undefined;
  if (wanted.epoch < known.epoch) return `Can't accept data with small epoch ${wanted.epoch} < ${known.epoch}`;
  if (wanted.scope !== known.scope) return `Can't accept data with unmatched scope ${wanted.scope} != ${known.scope}`;

  const isSameEpoch = wanted.epoch === known.epoch;
  for (const [queueId, before] of Object.entries(known.hostedQueues)) {
    const after = wanted.hostedQueues[queueId];
    if (after === undefined && isSameEpoch) return `queue ${queueId} cannot be removed within an epoch`;
    const problem = after && changeProblem(before, after, isSameEpoch);
    if (problem !== undefined) return `queue ${queueId}: ${problem}`;
  }
  return undefined;
}

const isQueueId = (text: string): boolean => /^(0|[1-9]\d*)$/.test(text) && Number(text) < MAX_QUEUES;

function orderProblem(items: readonly LogicQueueMappingItem[]): string | undefined {
  let next: LogicQueueMappingItem | undefined;
  for (const one of [...items].reverse()) {
    const { gen, startOffset, endOffset, logicOffset } = one;
    if (startOffset < 0 || gen < 0) return 'gen and startOffset must not be negative';
    if (endOffset !== -1 && endOffset < startOffset) return 'endOffset must not be less than startOffset';
    if (next !== undefined) {
      if (logicOffset < 0) return 'only the newest mapping item may have no logical offset';
      if (gen >= next.gen) return 'gen must increase';
      const length = Math.max(0, endOffset - startOffset);
      if (next.logicOffset !== -1 && logicOffset + length >= next.logicOffset) return 'logicOffset must increase';
    }
    next = one;
  }
  return undefined;
}

function changeProblem(
  before: readonly LogicQueueMappingItem[],
  after: readonly LogicQueueMappingItem[],
  isSameEpoch: boolean,
): string | undefined {
  for (const old of before) {
    const same = after.find(({ gen }) => gen === old.gen);
    if (same === undefined) continue;
    const isMoved = same.bname !== old.bname || same.queueId !== old.queueId || same.startOffset !== old.startOffset;
    if (isMoved || (old.logicOffset !== -1 && same.logicOffset !== old.logicOffset)) {
      return `the mapping item of gen ${old.gen} cannot be changed`;
    }
  }
  return isSameEpoch && before.at(-1)?.gen !== after.at(-1)?.gen
    ? 'the leader cannot change within an epoch'
    : undefined;
}
