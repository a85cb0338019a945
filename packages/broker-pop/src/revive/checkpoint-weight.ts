import { timerWeightOf } from '@batonmq/broker/internals';
import type { GetResult, MessageStore } from '@batonmq/broker-store';
import { decodeMessage, type StoredMessage } from '@batonmq/message';
import { splitRecord } from '@batonmq/message/internals';
import { originalTopic } from '@batonmq/protocol/internals';
import { splitCost } from '../read/message-reader';
import { recordsOf } from '../read/pop-accumulator';

/** Reading this much takes about as long as copying a small message. */
const READ_BYTES_PER_MESSAGE = 32 << 10;
const NAME_BYTES_PER_MESSAGE = 128;

/** A factor for long names, which checkpoints and acks have in their body and key. A retry topic has that of its original. */
export const nameWeight = (topic: string, group: string): number =>
  1 + Math.floor((Buffer.byteLength(originalTopic(topic, group)) + Buffer.byteLength(group)) / NAME_BYTES_PER_MESSAGE);

/** What a checkpoint takes of its user's timer share: itself, and an ack or a retry of each of its stored records. */
export function checkpointWeight(records: readonly Buffer[], rereadBytes = 0): number {
  let weight = 1 + Math.floor(rereadBytes / READ_BYTES_PER_MESSAGE);
  for (const bytes of records) for (const { at } of recordsOf(bytes)) weight += timerWeightOf(decodeMessage(bytes, at));
  return weight;
}

/** What a retry has cost. @param message undefined if it was not found */
export const retryWeight = (readBytes: number, message: StoredMessage | undefined): number =>
  Math.floor(readBytes / READ_BYTES_PER_MESSAGE) + (message === undefined ? 1 : timerWeightOf(message));

export interface RenewalSources {
  readonly store: Pick<MessageStore, 'scan'>;
  /** Also has the compacted and archived messages that the log no longer has. */
  readonly queues: Pick<MessageStore, 'getMessages'>;
}

/** The {@link checkpointWeight} of the message at an offset. @throws NotLoaded */
export function renewalWeight(
  { store, queues }: RenewalSources,
  topic: string,
  queueId: number,
  offset: number,
): number {
  const found = store.scan(topic, queueId, offset, 1, 1);
  return weightAt(offset, offset >= found.minOffset ? found : queues.getMessages(topic, queueId, offset, 1, 1));
}

/** A message in an inner batch weighs as much as a pop of only that message. */
function weightAt(offset: number, found: GetResult): number {
  const [record] = found.messages;
  const [single] = record === undefined ? [] : splitRecord(record, { crc32: () => 0 }, offset);
  if (single === undefined || single === record) return checkpointWeight(found.messages);
  return checkpointWeight([single], splitCost(found));
}
