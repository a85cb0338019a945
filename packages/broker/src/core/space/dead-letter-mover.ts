import { yieldToEventLoop } from '@batonmq/host/internals';
import type { StoredMessage } from '@batonmq/message';
import { TOOLS_GROUP } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { readQueue } from '../../state/log-reader';
import type { BrokerCore } from '../core';
import type { ReaderPosition } from '../offsets/consumer-lag';
import { deadLetterPositions } from '../offsets/reader-positions';
import { appendAgain, deadSinceMsOf } from '../records/dead-letter-copy';
import type { Mover } from './mover';
import { NOTHING_OWED, older, owedTo, type Owed } from './owed';

const HOUR_MS = 3_600_000;

/** The waiting letters of one queue, from queue offset `first` up to, but not including, `end`. */
interface Letters {
  readonly position: ReaderPosition;
  readonly first: number;
  readonly end: number;
}

/** Appends waiting dead letters to their queue again, so that the log file with the originals can be deleted. */
export class DeadLetterMover implements Mover {
  /** The last set of letters that was too large, so that it is not read again in each cleaning pass. */
  private refused = '';

  constructor(private readonly core: BrokerCore) {}

  /** The oldest waiting letter. @throws StoreError STORE_STOPPED; HostError */
  async findOldest(): Promise<Owed> {
    const { store, queues } = this.core;
    let oldest = NOTHING_OWED;
    if (queues.hasArchive) return oldest;
    await store.reads.forEach(this.positions(), (position) => {
      const offset = store.logOffsetOf(position.topic, position.queueId, position.offset() ?? 0);
      oldest = older(oldest, owedTo(offset, 'dead-letters', position));
    });
    return oldest;
  }

  /**
   * Moves the waiting letters below a commit log offset, unless they are larger than `maxBytes` together.
   * @returns whether none is left there
   * @throws StoreError STORE_STOPPED; HostError
   */
  async moveBelow(logOffset: number, maxBytes: number): Promise<boolean> {
    const { store } = this.core;
    const all: Letters[] = [];
    await store.reads.forEach(this.positions(), (position) => {
      const { topic, queueId } = position;
      const first = Math.max(position.offset() ?? 0, store.minOffsetInQueue(topic, queueId));
      const end = store.queueOffsetAt(topic, queueId, logOffset);
      if (first < end) all.push({ position, first, end });
    });

    const summary = `${logOffset} ${all.reduce((count, { first, end }) => count + end - first, 0)}`;
    if (summary === this.refused) return false;
    if (await this.exceed(all, maxBytes)) {
      this.refused = summary;
      return false;
    }
    for (const letters of all) if (!(await this.move(letters))) return false;
    return true;
  }

  private *positions(): Generator<ReaderPosition> {
    const { store } = this.core;
    for (const position of deadLetterPositions(this.core)) {
      const { topic, queueId } = position;
      if (store.maxOffsetInQueue(topic, queueId) > store.minOffsetInQueue(topic, queueId)) yield position;
    }
  }

  private async exceed(all: readonly Letters[], maxBytes: number): Promise<boolean> {
    let bytes = 0;
    for (const letters of all) {
      for await (const { records } of this.read(letters)) {
        for (const { totalSize } of records) bytes += totalSize;
        if (bytes > maxBytes) return true;
      }
    }
    return false;
  }

  /** A copy is as safe as a send before its original counts as handled, so a failover can only repeat a letter. */
  private async move(letters: Letters): Promise<boolean> {
    const { offsets, topics, role, locks, config } = this.core;
    const { topic, queueId } = letters.position;
    const deletedAt = topics.deletedAt(topic);
    const isSameTopic = (): boolean => topics.get(topic) !== undefined && topics.deletedAt(topic) === deletedAt;
    let movedBelow = letters.first;
    for await (const { records, next } of this.read(letters)) {
      // A copy would bring back a letter that an operator is redriving or discarding now, or has since the search.
      const isInUse = locks.isHeld(TOOLS_GROUP, { topic, brokerName: config.brokerName, queueId });
      if (isInUse || (letters.position.offset() ?? 0) > movedBelow || !isSameTopic()) return false;
      const stored = await Promise.all(records.map((letter) => this.append(letter)));
      if (stored.includes(false) || !isSameTopic() || !role.isMaster) return false;
      movedBelow = next;
      offsets.commit(topic, TOOLS_GROUP, queueId, Math.max(next, offsets.query(topic, TOOLS_GROUP, queueId) ?? 0));
    }
    return movedBelow >= letters.end;
  }

  /** @returns whether the letter is stored again, or has expired */
  private async append(letter: StoredMessage): Promise<boolean> {
    const { store, config, internalProducer } = this.core;
    if (deadSinceMsOf(letter) < store.expiryClock.nowMs() - config.fileReservedTime * HOUR_MS) return true;
    return (await appendAgain(internalProducer, letter)).code === ResponseCode.SUCCESS;
  }

  /** Ends early at a damaged letter. */
  private async *read({ position, first, end }: Letters): AsyncGenerator<ReturnType<typeof readQueue>> {
    const { store, host } = this.core;
    for (let offset = first; offset < end;) {
      const from = offset;
      const found = await store.reads.complete(() =>
        readQueue(store, position.topic, position.queueId, from, end - from),
      );
      if (found.next <= from) return;
      yield found;
      offset = found.next;
      await yieldToEventLoop(host.timers);
    }
  }
}
