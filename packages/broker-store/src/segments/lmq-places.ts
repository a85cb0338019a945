import { splitLmqNames, type PropertyOffsets } from '@batonmq/message';
import { isLmqTopic } from '../lmq/lmq-name';

type LmqPlace = readonly [lmq: string, queueOffset: number];

const NONE: readonly LmqPlace[] = [];

/** The LMQs that have the record whose properties were scanned last. Ignores malformed lists, as dispatch does. */
export function lmqPlacesOf(window: Buffer, properties: PropertyOffsets): readonly LmqPlace[] {
  const { lmqNamesStart, lmqNamesEnd, lmqOffsetsStart, lmqOffsetsEnd } = properties;
  if (lmqNamesStart === 0 || lmqOffsetsStart === 0) return NONE;
  const names = splitLmqNames(window.toString('utf8', lmqNamesStart, lmqNamesEnd));
  const offsets = window.toString('latin1', lmqOffsetsStart, lmqOffsetsEnd).split(',');
  if (names.length !== offsets.length) return NONE;
  return names.flatMap((lmq, at): LmqPlace[] => {
    const offset = offsets[at] as string;
    return isLmqTopic(lmq) && /^\d{1,15}$/.test(offset) ? [[lmq, Number(offset)]] : [];
  });
}
