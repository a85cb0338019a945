import { decodeMessage, javaHash, type StoredMessage } from '@batonmq/message';
import type { MessageStore } from '../../src/index';
import type { Entry, History } from './history';
import { InvariantViolation } from './invariant-violation';
import { ALL_QUEUES, KEYS, TAGS, TOPICS } from './records';

function show(entry: Entry | undefined): string {
  if (entry === undefined) return 'nothing';
  const { topic, queueId, queueOffset, offset, end, body, generation } = entry;
  return `${topic.slice(0, 8)}-${queueId}@${queueOffset} [${offset},${end}) life ${generation} ${body.slice(0, 8)}`;
}

/** Every record of the log is the one that was put there. */
export function checkLog(store: MessageStore, history: History): void {
  for (const entry of history.entries) {
    const bytes = store.recordAtTrustedOffset(entry.offset);
    if (bytes === undefined) throw new InvariantViolation('log is intact', `${show(entry)} cannot be read`);
    const found = decodeMessage(bytes);
    const same =
      found.topic === entry.topic &&
      found.queueId === entry.queueId &&
      found.body.toString() === entry.body &&
      found.physicalOffset === entry.offset &&
      (entry.queueOffset === undefined || found.queueOffset === entry.queueOffset);
    if (!same) throw new InvariantViolation('log is intact', `${show(entry)} is ${found.topic}@${found.queueOffset}`);
  }
}

/**
 * Reads a queue like a consumer and throws if the offsets are not contiguous. One gap is allowed: between the restored
 * records of a deleted topic and those of the recreated topic, if the records in between were truncated.
 */
export function readQueue(store: MessageStore, history: History, topic: string, queueId: number): StoredMessage[] {
  const list: StoredMessage[] = [];
  const max = store.maxOffsetInQueue(topic, queueId);
  const where = `${topic.slice(0, 8)}-${queueId}`;
  for (let offset = store.minOffsetInQueue(topic, queueId); offset < max;) {
    const found = store.getMessages(topic, queueId, offset, 32, 1 << 20);
    if (found.status !== 'FOUND') {
      throw new InvariantViolation('queue is contiguous', `${where} at ${offset}: ${found.status}`);
    }
    for (const slice of found.chunks) {
      for (let at = 0; at < slice.length;) {
        const each = decodeMessage(slice, at);
        if (each.queueOffset > offset && history.beginsLife(each.physicalOffset, list.at(-1)?.physicalOffset)) {
          offset = each.queueOffset;
        }
        if (each.topic !== topic || each.queueId !== queueId || each.queueOffset !== offset) {
          throw new InvariantViolation(
            'queue is contiguous',
            `${where} at ${offset}: got ${each.topic.slice(0, 8)}-${each.queueId}@${each.queueOffset}`,
          );
        }
        list.push(each);
        offset++;
        at += each.totalSize;
      }
    }
  }
  return list;
}

/** A consumer receives the messages that were put, with none skipped. */
export function checkConsumed(store: MessageStore, history: History, topic: string, queueId: number): void {
  for (const { physicalOffset, queueOffset, body } of readQueue(store, history, topic, queueId)) {
    const entry = history.entries.find((each) => each.offset === physicalOffset);
    if (entry?.body !== body.toString()) {
      throw new InvariantViolation(
        'a consumer gets what was put',
        `${topic.slice(0, 8)}-${queueId}@${queueOffset} at ${physicalOffset}: ${show(entry)}`,
      );
    }
  }
}

/** The queues contain exactly the log records up to `limit`. */
export function checkQueues(store: MessageStore, history: History, limit: number): void {
  for (const [topic, queueId] of ALL_QUEUES) {
    const wanted = history.ofQueue(topic, queueId, limit);
    const found = readQueue(store, history, topic, queueId);
    const where = `${topic.slice(0, 8)}-${queueId}`;
    found.forEach((each, at) => {
      const entry = wanted[at];
      if (entry === undefined || each.physicalOffset !== entry.offset || each.body.toString() !== entry.body) {
        throw new InvariantViolation(
          'queue matches the log',
          `${where}: ${each.queueOffset} at ${each.physicalOffset} where ${show(entry)} is due`,
        );
      }
    });
    if (found.length < wanted.length) {
      throw new InvariantViolation('queue matches the log', `${where}: ${show(wanted[found.length])} is missing`);
    }
    const floor = history.floorOf(topic, queueId);
    if (found.length === 0 && store.maxOffsetInQueue(topic, queueId) < floor) {
      throw new InvariantViolation(
        'offsets continue',
        `${where} ends at ${store.maxOffsetInQueue(topic, queueId)}, was ${floor}`,
      );
    }
  }
}

/** A tag filter returns every matching message. */
export function checkTags(store: MessageStore, history: History): void {
  for (const [topic, queueId] of ALL_QUEUES) {
    if (topic.startsWith('SCHEDULE')) continue;
    const all = readQueue(store, history, topic, queueId);
    for (const tag of TAGS) {
      const found = new Set(queueOffsetsOf(store, topic, queueId, javaHash(tag)));
      const missed = all.find((each) => each.properties.startsWith(`TAGS\u0001${tag}`) && !found.has(each.queueOffset));
      if (missed !== undefined) {
        throw new InvariantViolation(
          'tags are preserved',
          `${topic.slice(0, 8)}-${queueId}@${missed.queueOffset} ${tag}`,
        );
      }
    }
  }
}

function queueOffsetsOf(store: MessageStore, topic: string, queueId: number, tagsCode: number): number[] {
  const found: number[] = [];
  const filter = { matchesTags: (code: number) => code === tagsCode };
  const max = store.maxOffsetInQueue(topic, queueId);
  for (let next = store.minOffsetInQueue(topic, queueId); next < max;) {
    const result = store.getMessages(topic, queueId, next, 32, 1 << 20, filter);
    for (const slice of result.chunks) {
      for (let at = 0; at < slice.length; at += decodeMessage(slice, at).totalSize) {
        found.push(decodeMessage(slice, at).queueOffset);
      }
    }
    if (result.nextBeginOffset <= next) {
      throw new InvariantViolation(
        'queue is contiguous',
        `${topic.slice(0, 8)}-${queueId} at ${next}: ${result.status}`,
      );
    }
    next = result.nextBeginOffset;
  }
  return found;
}

/** No message is visible above the confirm offset, or before its sync with SYNC_FLUSH. */
export function checkVisible(store: MessageStore, history: History): void {
  const confirm = store.log.confirmOffset();
  for (const [topic, queueId] of ALL_QUEUES) {
    const max = store.maxOffsetInQueue(topic, queueId);
    if (max <= store.minOffsetInQueue(topic, queueId)) continue;
    const found = store.getMessages(topic, queueId, max - 1, 1, 1 << 20);
    if (found.status !== 'FOUND') continue;
    const last = decodeMessage(found.chunks[0] as Buffer);
    const end = last.physicalOffset + last.totalSize;
    if (end > confirm) throw new InvariantViolation('reads stay below the confirm offset', `${end} > ${confirm}`);
    history.seenEnd = Math.max(history.seenEnd, end);
  }
}

/** Queries by key return only matching messages. @param complete they must also return all of them */
export function checkIndex(store: MessageStore, history: History, limit: number, complete: boolean): void {
  for (const topic of TOPICS) {
    for (const key of KEYS) {
      const wanted = history.entries.filter((each) => each.topic === topic && each.key === key && each.end <= limit);
      const found = store
        .queryByKey(topic, key, 64, 0, Number.MAX_SAFE_INTEGER)
        .records.map((each) => decodeMessage(each));
      for (const each of found) {
        if (!wanted.some((entry) => entry.offset === each.physicalOffset && entry.body === each.body.toString())) {
          throw new InvariantViolation(
            'index results are correct',
            `${topic} ${key}: ${each.physicalOffset} was not put with it`,
          );
        }
      }
      if (complete && found.length < Math.min(64, wanted.length)) {
        throw new InvariantViolation(
          'index is complete',
          `${topic.slice(0, 8)} ${key}: ${found.length} of ${wanted.length}`,
        );
      }
    }
  }
}
