import type { ReplicaLog, ReplicaLogExtensions } from '../../src/replica-log';

export const FILE_SIZE = 1000;

/** A log that consists of offsets only. Appended bytes count as written once the test calls `write`. */
export function stubLog(end: number, confirm = 0) {
  const offsets = { start: end === 0 ? -1 : 0, end, confirm, durable: end };
  const appendListeners = new Set<(end: number) => void>();
  const syncListeners = new Set<() => void>();
  const extensions: Partial<ReplicaLogExtensions> = {};
  const release = jest.fn();
  const log = {
    ...extensions,
    fileSize: FILE_SIZE,
    minOffset: () => offsets.start,
    maxOffset: () => offsets.end,
    confirmOffset: () => offsets.confirm,
    confirmedEnd: jest.fn(() => offsets.confirm),
    setConfirmOffset(offset: number): void {
      offsets.confirm = offset;
    },
    onAppended: (listener: (end: number) => void) => subscribe(appendListeners, listener),
    borrow: jest.fn((_offset: number, maxBytes: number): ReturnType<ReplicaLog['borrow']> => {
      return { bytes: Buffer.alloc(maxBytes), release };
    }),
    append(offset: number, bytes: Buffer): void {
      if (offsets.start < 0) offsets.start = offset;
      offsets.end = offset + bytes.length;
    },
    truncate: jest.fn(async (offset: number) => {
      offsets.end = offset;
      offsets.confirm = Math.min(offsets.confirm, offset);
    }),
    truncateIncompleteTail: jest.fn(async () => offsets.end),
    checksumBefore: jest.fn((offset: number): number | undefined => offset),
    sync: jest.fn(async () => {
      offsets.durable = offsets.end;
      for (const listener of syncListeners) listener();
    }),
    unsyncedTailLost: jest.fn(() => false),
    clearLostTail: jest.fn(),
    failure: jest.fn((): Error | undefined => undefined),

    offsets,
    /** The `release` of all borrowed bytes. */
    release,
    listenerCount: () => appendListeners.size + syncListeners.size,
    write(newEnd = offsets.end): void {
      offsets.end = newEnd;
      for (const listener of appendListeners) listener(newEnd);
    },
    useSyncFlush(): void {
      log.durableOffset = () => offsets.durable;
      log.onDurable = (listener) => subscribe(syncListeners, listener);
    },
  };
  return log;
}

function subscribe<Listener>(listeners: Set<Listener>, listener: Listener): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
