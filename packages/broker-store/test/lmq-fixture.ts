import { decodeMessage } from '@batonmq/message';
import type { MessageInput, MessageStore } from '../src/index';
import { message } from './store-fixture';

export const LONG = '%LMQ%$T$long';
export const QUIET = '%LMQ%$T$quiet';
export const EXPIRING = { fileReservedTime: -1, deleteFileBatchMax: 2 };
export const to = (lmq: string, body: string | number): MessageInput => ({ ...message('T', 0, String(body)), lmq });
export const numbers = (from: number, end: number): string[] =>
  Array.from({ length: end - from }, (_, i) => `${from + i}`);

export function read(
  store: MessageStore,
  lmq: string,
  from = store.minOffsetInQueue(lmq, 0),
  count = Infinity,
): string[] {
  const all: string[] = [];
  for (let offset = from; offset < store.maxOffsetInQueue(lmq, 0) && all.length < count;) {
    const found = store.getMessages(lmq, 0, offset, Math.min(32, count - all.length), 1 << 20);
    for (const bytes of found.chunks) {
      for (let at = 0; at < bytes.length; at += decodeMessage(bytes, at).totalSize) {
        all.push(decodeMessage(bytes, at).body.toString());
      }
    }
    offset = found.nextBeginOffset;
  }
  return all;
}
