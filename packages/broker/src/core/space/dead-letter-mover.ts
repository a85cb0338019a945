import { Fullness, reservedHoursOf } from '@batonmq/broker-store/internals';
import { yieldToEventLoop } from '@batonmq/host/internals';
import { DLQ_PREFIX, type StoredMessage } from '@batonmq/message';
import { TOOLS_GROUP } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { readQueue } from '../../state/log-reader';
import type { BrokerCore } from '../core';
import { NeedSearch, needsInLog } from '../owed/need-search';
import { appendAgain, deadSinceMsOf } from '../records/dead-letter-copy';
import type { DeletedMessages } from './deleted-messages';
import type { Mover } from './mover';
import { holderOf } from './owed';

const HOUR_MS = 3_600_000;

/** The waiting letters of one queue, from queue offset `first` up to, but not including, `end`. */
interface Letters {
  readonly topic: string;
  readonly queueId: number;
  readonly group: string;
  readonly first: number;
  readonly end: number;
}

export function* deadLetterTopics({ topics }: BrokerCore): Generator<string> {
  for (const topic of topics.keys()) if (topic.startsWith(DLQ_PREFIX)) yield topic;
}

/** Appends waiting dead letters to their queue again, so that the log file with the originals can be deleted. */
export class DeadLetterMover implements Mover {
  /** The last set of letters that was too large, so that it is not read again in each cleaning pass. */
  private refused = '';

  constructor(
    private readonly core: BrokerCore,
    private readonly deleted: DeletedMessages,
  ) {}

  /**
   * Moves the waiting letters below a commit log offset, unless they are larger than `maxBytes` together.
   * @returns whether none is left there
   * @throws StoreError STORE_STOPPED; HostError
   */
  async moveBelow(logOffset: number, maxBytes: number): Promise<boolean> {
    const { core } = this;
    const all: Letters[] = [];
    const search = await NeedSearch.begin(core);
    await search.forEach((queue) => {
      const { topic, queueId } = queue;
      const need = needsInLog(core, queue).find(({ kind }) => kind === 'dead-letters');
      const end = core.store.queueOffsetAt(topic, queueId, logOffset);
      if (need !== undefined && need.from < end) all.push({ topic, queueId, group: need.group, first: need.from, end });
    }, deadLetterTopics(core));

    const expiryMs = this.expiryMs();
    const count = all.reduce((sum, { first, end }) => sum + end - first, 0);
    // Letters that expire meanwhile can make the rest small enough.
    const summary = `${logOffset} ${count} ${Math.floor(expiryMs / HOUR_MS)}`;
    if (summary === this.refused) return false;
    if (await this.exceed(all, expiryMs, maxBytes)) {
      this.refused = summary;
      return false;
    }
    for (const letters of all) if (!(await this.move(letters, expiryMs))) return false;
    return true;
  }

  /** The letters that have been dead since before this time are not moved, and so are deleted with their file. */
  private expiryMs(): number {
    const { store, config } = this.core;
    const keepsAll = config.fileReservedTime === undefined && store.fullness < Fullness.NEEDED;
    return keepsAll ? -Infinity : store.expiryClock.nowMs() - reservedHoursOf(config) * HOUR_MS;
  }

  private async exceed(all: readonly Letters[], expiryMs: number, maxBytes: number): Promise<boolean> {
    let bytes = 0;
    for (const letters of all) {
      for await (const { records } of this.read(letters)) {
        for (const letter of records) if (deadSinceMsOf(letter) >= expiryMs) bytes += letter.totalSize;
        if (bytes > maxBytes) return true;
      }
    }
    return false;
  }

  /** A copy is as safe as a send before its original counts as handled, so a failover can only repeat a letter. */
  private async move(letters: Letters, expiryMs: number): Promise<boolean> {
    const { offsets, topics, role, locks, config } = this.core;
    const { topic, queueId, group } = letters;
    const deletedAt = topics.deletedAt(topic);
    const isSameTopic = (): boolean => topics.get(topic) !== undefined && topics.deletedAt(topic) === deletedAt;
    let movedBelow = letters.first;
    for await (const { records, next } of this.read(letters)) {
      // A copy would bring back a letter that an operator is redriving or discarding now, or has since the search.
      const isInUse = locks.isHeld(TOOLS_GROUP, { topic, brokerName: config.brokerName, queueId });
      if (isInUse || (offsets.query(topic, TOOLS_GROUP, queueId) ?? 0) > movedBelow || !isSameTopic()) return false;
      const kept = records.filter((letter) => deadSinceMsOf(letter) >= expiryMs);
      const stored = await Promise.all(kept.map((letter) => this.append(letter)));
      if (stored.includes(false) || !isSameTopic() || !role.isMaster) return false;
      movedBelow = next;
      const holder = holderOf({ kind: 'dead-letters', group }, topic);
      if (config.fileReservedTime === undefined) {
        this.deleted.note([{ holder, isOwed: true, count: records.length - kept.length }]);
      }
      offsets.commit(topic, TOOLS_GROUP, queueId, Math.max(next, offsets.query(topic, TOOLS_GROUP, queueId) ?? 0));
    }
    return movedBelow >= letters.end;
  }

  /** @returns whether the letter is stored again */
  private async append(letter: StoredMessage): Promise<boolean> {
    return (await appendAgain(this.core.internalProducer, letter)).code === ResponseCode.SUCCESS;
  }

  /** Ends early at a damaged letter. */
  private async *read({ topic, queueId, first, end }: Letters): AsyncGenerator<ReturnType<typeof readQueue>> {
    const { store, host } = this.core;
    for (let offset = first; offset < end;) {
      const from = offset;
      const found = await store.reads.complete(() => readQueue(store, topic, queueId, from, end - from));
      if (found.next <= from) return;
      yield found;
      offset = found.next;
      await yieldToEventLoop(host.timers);
    }
  }
}
