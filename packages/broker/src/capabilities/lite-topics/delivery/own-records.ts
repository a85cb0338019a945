import { decodeMessage, lmqOffsetOf, withTopic } from '@batonmq/message';
import { liteRedriveTopic } from '../../../core/records/lite-redrive';
import type { BoundGroup } from '../topics/catalog';
import { parseCursorQueueName } from '../cursors/group-records';

/** A message of a lite topic, as one group sees it. */
export interface Entry {
  /** Undefined for a letter that was redriven to another group. */
  readonly record: Buffer | undefined;
  /** In the lite topic; -1 if the record does not say. */
  readonly offset: number;
}

/** Splits what was read from the LMQ `queue`. The group's own redriven letters get the parent as their topic. */
export function entriesOf(
  chunks: readonly Buffer[],
  queue: string,
  { parent, name }: Pick<BoundGroup, 'parent' | 'name'>,
): Entry[] {
  return chunks.flatMap(recordsIn).map((record): Entry => {
    const { topic, properties } = decodeMessage(record);
    const offset = lmqOffsetOf(properties, queue) ?? -1;
    if (parseCursorQueueName(topic) === undefined) return { record, offset };
    return { record: topic === liteRedriveTopic(parent, name) ? withTopic(record, parent) : undefined, offset };
  });
}

function recordsIn(bytes: Buffer): Buffer[] {
  const records: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += bytes.readInt32BE(at)) {
    records.push(bytes.subarray(at, at + bytes.readInt32BE(at)));
  }
  return records;
}
