import { errorFields, type Scope } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import { Requests, decodeSpaceHolder, encodeSpaceHolder, type QueueFloorsPage } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, decodeReply } from '@batonmq/remoting';
import type { BrokerCore } from '../core';
import type { MasterRelease } from '../space/master-release';
import { NOTHING_OWED } from '../space/owed';
import { FloorSearch } from './floor-search';
import { LEVELS, byLevel, byQueue, type Floor, type FloorQuery, type Floors } from './floors';

/** The master examines every backlog, and may move records. */
const TIMEOUT_MS = 60_000;
/** About a megabyte of JSON. */
const FLOORS_PER_PAGE = 10_000;
/** Each slave reads the pages of one search at a time. */
const MAX_OPEN_SEARCHES = 8;

type EncodedFloor = QueueFloorsPage['floors'][number];

const unavailable = (remark: string): RequestRejected =>
  new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, remark);

/**
 * Gets the floors, which only the master knows: it has the members of groups, the pops and the lite groups' cursors.
 */
export class FloorSource {
  private readonly searches = new LRUCache<number, Floors>({ maxSize: MAX_OPEN_SEARCHES, sizeCalculation: () => 1 });
  private lastSearchId = 0;

  /** @param serially runs searches one at a time, because each may move records */
  constructor(
    private readonly core: BrokerCore,
    private readonly release: MasterRelease,
    private readonly serially: <T>(search: () => Promise<T>) => Promise<T>,
    private readonly scope: Scope,
  ) {
    core.requests.handle(Requests.GetQueueFloors, async ({ header, reply }) => {
      const { page = 0, searchId = ++this.lastSearchId } = header;
      const floors = page === 0 ? await this.search(header) : this.searches.get(searchId);
      if (floors === undefined) throw unavailable('this broker is not master, or cannot tell yet what is needed');
      const hasMore = floors.queues.size > (page + 1) * FLOORS_PER_PAGE;
      if (hasMore) this.searches.set(searchId, floors);
      else this.searches.delete(searchId);
      return reply({}, { ...encodePage(floors, page), searchId: hasMore ? searchId : undefined });
    });
  }

  /** @returns undefined if they are unknown now. Never rejects */
  async get(query: FloorQuery): Promise<Floors | undefined> {
    const { role, host } = this.core;
    try {
      if (role.isMaster) return await this.search(query);
      return role.masterAddress === '' ? undefined : await this.scope.wait(this.fetch(role.masterAddress, query));
    } catch (error) {
      if (!this.scope.hasEnded) host.log.warn(errorFields(error), 'cannot tell which messages are needed');
      return undefined;
    }
  }

  private search(query: FloorQuery): Promise<Floors | undefined> {
    return this.serially(async () => {
      const { role, store, kept, lag } = this.core;
      const { epoch } = role;
      const isMaster = (): boolean => role.isMaster && role.epoch === epoch;
      const knowsPops = lag.pops?.isComplete() !== false;
      if (!isMaster() || !(knowsPops || query.isJoining) || this.scope.hasEnded) return undefined;

      // The search may miss what is dispatched while it runs.
      const searchedEnd = store.dispatchedOffset();
      const hasGaps = kept.files.gaps.length > 0;
      const { queues, bytes, holder } = await new FloorSearch(this.core, query).run();
      if (query.isFinal && queues.size > 0) await this.prepareDeletion(queues, query.wantedOffset);
      const held = query.isFinal ? await this.release.moveUnkeptWork(query.wantedOffset) : NOTHING_OWED;

      // What a deposed master has not confirmed, such as a deletion or a retry, may never have happened.
      const isSure = knowsPops && (await this.isConfirmed(store.log.maxOffset())) && lag.pops?.isComplete() !== false;
      if (!isMaster() || !(isSure || query.isJoining)) return undefined;
      const isUncertain = hasGaps || !isSure;
      const heldFrom = Math.min(searchedEnd, held.offset);
      const blocker = held.offset < query.wantedOffset ? held.holder : undefined;
      return { queues, bytes, heldFrom, isUncertain, holder: holder ?? blocker };
    });
  }

  private async prepareDeletion(queues: ReadonlyMap<string, Floor>, wantedOffset: number): Promise<void> {
    const { kept } = this.core;
    if (!kept.switch.isUsed) {
      kept.files.beginWithoutGaps();
      await kept.files.save();
      await kept.switch.set({ isUsed: true });
    }
    const names = new Set(queues.values().map(({ topic }) => topic));
    for (const prepare of kept.beforeDeletion) await prepare(names, wantedOffset);
  }

  private async isConfirmed(logEnd: number): Promise<boolean> {
    const { acks, replication, group } = this.core;
    // Without a controller no slave takes over, so a dead one must not stop the cleaning.
    const { code } = await this.scope.wait(
      new Promise<{ code: number }>((resolve) => acks.whenSafe(logEnd, replication !== undefined, resolve)),
    );
    if (code === ResponseCode.SUCCESS || replication === undefined) return code === ResponseCode.SUCCESS;
    // A set that is too small for sends may be waiting for a slave that must free space first.
    return replication.state().confirmOffset >= logEnd || group.canAccept() === 'not-enough-in-sync';
  }

  private async fetch(master: string, query: FloorQuery): Promise<Floors | undefined> {
    const floors: Floor[] = [];
    for (let page = 0, searchId: number | undefined; ; page++) {
      const request = Requests.GetQueueFloors.request({ ...query, page, searchId });
      const response = await this.core.remoting.invoke(master, request, TIMEOUT_MS);
      const { REQUEST_CODE_NOT_SUPPORTED, SERVICE_NOT_AVAILABLE } = ResponseCode;
      if (response.code === REQUEST_CODE_NOT_SUPPORTED || response.code === SERVICE_NOT_AVAILABLE) return undefined;

      const { body } = decodeReply(Requests.GetQueueFloors, response);
      for (const floor of body.floors) floors.push(decodeFloor(floor));
      ({ searchId } = body);
      if (searchId !== undefined) continue;
      const bytes = byLevel((_, index) => body.bytes[index] ?? 0);
      return { ...body, queues: byQueue(floors), bytes, holder: decodeSpaceHolder(body.holder) };
    }
  }
}

function encodePage({ queues, bytes, heldFrom, isUncertain, holder }: Floors, page: number): QueueFloorsPage {
  const some = queues
    .values()
    .drop(page * FLOORS_PER_PAGE)
    .take(FLOORS_PER_PAGE);
  return {
    floors: some.map(encodeFloor).toArray(),
    bytes: LEVELS.map((level) => Math.round(bytes[level])),
    heldFrom,
    isUncertain,
    holder: holder && encodeSpaceHolder(holder),
  };
}

const orNull = (offset: number): number | null => (offset < Infinity ? offset : null);

function encodeFloor({ topic, queueId, logOffset, needed, owed, pinned, reserved }: Floor): EncodedFloor {
  return [topic, queueId, logOffset, orNull(needed), orNull(owed), orNull(pinned), orNull(reserved)];
}

function decodeFloor([topic, queueId, logOffset, ...offsets]: EncodedFloor): Floor {
  return { topic, queueId, logOffset, ...byLevel((_, index) => offsets[index] ?? Infinity) };
}
