import { isLmqTopic, queueName, reservedHoursOf } from '@batonmq/broker-store/internals';
import { codeOf } from '@batonmq/host';
import { liteQueueName, parseLiteQueueName } from '@batonmq/message';
import { encodeSpaceHolder, type SpaceHolder } from '@batonmq/protocol';
import type { BrokerCore } from '../core';
import { NeedSearch } from '../owed/need-search';
import type { Need } from '../owed/needs';
import { holderOf } from '../space/owed';
import { LEVELS, byLevel, type ByLevel, type Floor, type FloorQuery, type Level } from './floors';
import { bytesFrom } from './kept-catalog';
import { sampleSizes } from './message-size';

const HOUR_MS = 3_600_000;

/** Somebody needs a queue from an offset on, up to and including a level. */
interface Claim {
  readonly from: number;
  readonly level: Level;
  readonly holder: SpaceHolder;
  /** It ends for the messages that were stored before this time. */
  readonly expiresBeforeMs: number;
}

interface ClaimedQueue {
  readonly topic: string;
  readonly queueId: number;
  readonly claims: readonly Claim[];
}

export interface FoundFloors {
  readonly queues: Map<string, Floor>;
  readonly bytes: ByLevel;
  /** Whoever is owed the most, if the owed messages are most of what this replica stores. */
  readonly holder: SpaceHolder | undefined;
}

/** On the master, translates the needs of `../owed` and the pending deliveries into a floor for each queue. */
export class FloorSearch {
  private readonly queues = new Map<string, Floor>();
  private readonly bytes = byLevel(() => 0);
  private readonly bytesByHolder = new Map<string, { holder: SpaceHolder; bytes: number }>();
  private readonly nowMs: number;
  private owedBytes = 0;

  constructor(
    private readonly core: BrokerCore,
    private readonly query: FloorQuery,
  ) {
    this.nowMs = core.store.expiryClock.nowMs();
  }

  /** @throws StoreError STORE_STOPPED; HostError */
  async run(): Promise<FoundFloors> {
    const { store, kept } = this.core;
    const claimed = await this.findClaims();
    const unexpired: ClaimedQueue[] = [];
    for (const queue of claimed) unexpired.push(this.mayExpire(queue) ? await this.withoutExpired(queue) : queue);
    await store.reads.forEach(unexpired, (queue) => this.add(queue));

    const storedBytes = store.log.maxOffset() - store.log.minOffset() + kept.files.catalog.bytes;
    const [largest] = [...this.bytesByHolder.values()].sort((a, b) => b.bytes - a.bytes);
    const holder = this.owedBytes >= storedBytes / 2 ? largest?.holder : undefined;
    return { queues: this.queues, bytes: this.bytes, holder };
  }

  /** The queues with a needed message in the due log files, or before them. */
  private async findClaims(): Promise<ClaimedQueue[]> {
    const { core } = this;
    const { store, queues, kept, givenUp } = core;
    const end = Math.max(this.query.dueOffset, this.query.wantedOffset, store.log.minOffset());
    const claimed: ClaimedQueue[] = [];
    const claim = (topic: string, queueId: number, claims: readonly Claim[]): void => {
      const first = Math.min(...claims.map(({ from }) => from));
      if (first < store.queueOffsetAt(topic, queueId, end)) claimed.push({ topic, queueId, claims });
    };

    const search = await NeedSearch.begin(core);
    await search.forEach(({ topic, queueName: name, queueId, needs }) => {
      // A compacted queue has its own copy.
      if (queues.hasSource(name, queueId)) return;
      claim(
        name,
        queueId,
        needs.map((need) => this.claimOf(need, topic)),
      );
    });

    for (const [work, findPending] of kept.pendingWork) {
      const holder = { kind: 'pending', group: '', topic: '', work } as const;
      await store.reads.forEach(findPending(), ({ topic, queueId, offset }) => {
        const pinnedFrom = Math.max(offset, queues.queueOffsetAt(topic, queueId, givenUp.below('', work)));
        claim(topic, queueId, [
          { from: offset, level: 'needed', holder, expiresBeforeMs: -Infinity },
          { from: pinnedFrom, level: 'pinned', holder, expiresBeforeMs: -Infinity },
        ]);
      });
    }

    // The first group of a parent topic reads the lite topics, although it is the parent that waits for it.
    const parents = claimed.filter(({ topic }) => core.topics.get(topic)?.attributes['message.type'] === 'LITE');
    for (const [parent, [queue]] of Map.groupBy(parents.filter(waitsForGroup), ({ topic }) => topic)) {
      const waiting = queue?.claims.find(({ holder }) => holder.kind === 'topic') as Claim;
      const below = Math.max(givenUp.below(parent, ''), core.topics.deletedAt(parent) ?? 0);
      await store.reads.forEach(store.lmqs.list(liteQueueName(parent, '')), ({ name }) =>
        claim(name, 0, [{ ...waiting, from: queues.queueOffsetAt(name, 0, below) }]),
      );
    }
    return claimed;
  }

  private claimOf(need: Need, topic: string): Claim {
    const { config, kept } = this.core;
    const { kind, from, isOwed, isReceived } = need;
    const holder = holderOf(need, topic);
    if (kind === 'retention') return { from, level: 'reserved', holder, expiresBeforeMs: -Infinity };
    if (kind === 'group' && isReceived) return { from, level: 'pinned', holder, expiresBeforeMs: -Infinity };

    // A topic's own retention has already moved the start of its queues.
    const brokerHours = Math.min(config.fileReservedTime ?? Infinity, this.query.reservedHours ?? Infinity);
    const ownHours = isOwed ? brokerHours : Math.min(brokerHours, reservedHoursOf(config));
    const hours = kept.retention.hoursOf(topic) === undefined ? ownHours : Infinity;
    const expiresBeforeMs = this.nowMs - hours * HOUR_MS;
    return { from, level: isOwed ? 'owed' : 'needed', holder, expiresBeforeMs };
  }

  private mayExpire({ claims }: ClaimedQueue): boolean {
    return claims.some(({ expiresBeforeMs }) => expiresBeforeMs > -Infinity);
  }

  private async withoutExpired({ topic, queueId, claims }: ClaimedQueue): Promise<ClaimedQueue> {
    const firstByTime = new Map<number, number>();
    for (const ms of new Set(claims.map(({ expiresBeforeMs }) => expiresBeforeMs))) {
      firstByTime.set(ms, ms > -Infinity ? await this.firstStoredSince(topic, queueId, ms) : 0);
    }
    const cut = (claim: Claim): Claim => ({
      ...claim,
      from: Math.max(claim.from, firstByTime.get(claim.expiresBeforeMs) ?? 0),
    });
    return { topic, queueId, claims: claims.map(cut) };
  }

  /** Nothing expires in a damaged queue, because its repair needs the floors. */
  private firstStoredSince(topic: string, queueId: number, ms: number): Promise<number> {
    return this.core.queues.firstStoredSince(topic, queueId, ms).catch((error: unknown) => {
      if (codeOf(error) === 'QUEUE_DAMAGED') return 0;
      throw error;
    });
  }

  /** @throws NotCached before it has any effect */
  private add({ topic, queueId, claims }: ClaimedQueue): void {
    const { store, queues, topics } = this.core;
    const { logStart, wantedOffset, dueOffset } = this.query;
    const offsetAt = (logOffset: number): number => store.queueOffsetAt(topic, queueId, logOffset);
    const claimsAt = (index: number): Claim[] => claims.filter(({ level }) => LEVELS.indexOf(level) >= index);
    const floors = byLevel((_, index) => Math.min(...claimsAt(index).map(({ from }) => from)));

    const dueFrom = offsetAt(logStart);
    const dueTo = offsetAt(dueOffset);
    const isWanted = floors.needed < offsetAt(Math.max(wantedOffset, store.log.minOffset()));
    const logOffset = Math.max(queues.logOffsetNear(topic, queueId, floors.needed), topics.deletedAt(topic) ?? 0);
    // The estimate errs on the low side, where it only costs a copy. An ordinary LMQ shares its records with others.
    const isShared = isLmqTopic(topic) && parseLiteQueueName(topic) === undefined;
    const size = isShared
      ? 0
      : Math.min(...sampleSizes(store, topic, queueId, Math.max(floors.needed, dueFrom), dueTo));

    if (isWanted) this.queues.set(queueName(topic, queueId), { topic, queueId, logOffset, ...floors });
    const dueBytes = (from: number): number => size * Math.max(0, dueTo - Math.max(from, dueFrom));
    for (const level of LEVELS) this.bytes[level] += dueBytes(floors[level]);

    const parts = this.core.kept.files.catalog.queue(topic, queueId)?.parts ?? [];
    const storedBytes = (from: number): number =>
      parts.reduce((sum, part) => sum + bytesFrom(part, Math.max(from, part.from)), dueBytes(from));
    this.owedBytes += storedBytes(floors.owed);
    for (const { holder, from } of claimsAt(LEVELS.indexOf('owed'))) {
      this.bytesByHolder.getOrInsert(encodeSpaceHolder(holder), { holder, bytes: 0 }).bytes += storedBytes(from);
    }
  }
}

const waitsForGroup = ({ claims }: ClaimedQueue): boolean => claims.some(({ holder }) => holder.kind === 'topic');
