import type { KeyQueryResult, MessageStore } from '@batonmq/broker-store';
import { KeyQueryBudget, NotCached } from '@batonmq/broker-store/internals';
import type { Host } from '@batonmq/host';
import { TaskScheduler, awaitInSteps, type WaitingSteps } from '@batonmq/host/internals';
import { decodeMessage } from '@batonmq/message';
import { RequestRejected, ResponseCode, type Peer, type RemotingCommand } from '@batonmq/remoting';
import { entryBytes, type Payer } from '@batonmq/remoting/internals';
import type { Archive, KeyQuery } from './archive';
import { OTHER_REQUESTS } from './load-waits';

export interface KeyQueryDeps {
  readonly waitPayerOf: (request: RemotingCommand) => Payer;
  /** Undefined while there is nothing before the log. */
  readonly archive: () => Archive | undefined;
  /** Whether a record that was found may be shown. */
  readonly isCurrent: (record: Buffer) => boolean;
}

/** Searches the store's key index, and then the archive. */
export class KeyQueries {
  private readonly longQueries: TaskScheduler;

  constructor(
    timers: Host['timers'],
    private readonly store: MessageStore,
    private readonly deps: KeyQueryDeps,
  ) {
    this.longQueries = new TaskScheduler(timers);
  }

  /** @returns a promise only if it takes several steps, or has to search the archive */
  run(query: KeyQuery, request: RemotingCommand, peer: Peer): KeyQueryResult | Promise<KeyQueryResult> {
    const indexed = this.attemptStep(this.queryIndex(query));
    if (!(indexed instanceof NotCached) && indexed.resume === undefined) return this.withArchived(query, indexed);
    // It starts again when the earlier long queries have ended, so that it holds no matches while it waits.
    const reservation = this.deps.waitPayerOf(request).reserve(entryBytes(request));
    return this.longQueries
      .run(this.queryInSteps(query, peer))
      .finally(() => reservation.release())
      .then((found) => this.withArchived(query, found as KeyQueryResult));
  }

  private queryIndex({ topic, key, maxNum, beginMs, endMs, kind }: KeyQuery): () => KeyQueryResult {
    return this.store.keyQuery(topic, key, maxNum, beginMs, endMs, kind);
  }

  private attemptStep(step: () => KeyQueryResult): KeyQueryResult | NotCached {
    try {
      const { reads } = this.store;
      return reads.onBehalfOf(OTHER_REQUESTS, () => reads.attempt(step));
    } catch (error) {
      if (error instanceof NotCached) return error;
      throw error;
    }
  }

  private *queryInSteps(query: KeyQuery, peer: Peer): WaitingSteps<KeyQueryResult> {
    for (const step = this.queryIndex(query); !peer.closed; yield) {
      const found = this.attemptStep(step);
      if (found instanceof NotCached) yield* awaitInSteps(found.loaded);
      else if (found.resume === undefined) return found;
    }
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'the client has disconnected');
  }

  private withArchived(query: KeyQuery, indexed: KeyQueryResult): KeyQueryResult | Promise<KeyQueryResult> {
    const { store } = this;
    const archive = this.deps.archive();
    const local = { ...indexed, records: indexed.records.filter(this.deps.isCurrent) };
    const limit = Math.min(query.maxNum, store.options.maxMsgsNumBatch);
    const isComplete = local.records.length >= (query.isUnique ? 1 : limit);
    if (archive === undefined || isComplete || !store.options.messageIndexEnable) return local;
    // The tail cache can still have records of deleted files.
    const logStart = store.log.minOffset();
    const newer = local.records.filter((record) => decodeMessage(record).physicalOffset >= logStart);
    const budget = new KeyQueryBudget(query.topic);
    for (const record of newer) budget.match(record);
    return archive.queryByKey({ ...query, maxNum: limit - newer.length }, logStart, budget).then((older) => {
      const records = [...older, ...newer].filter(this.deps.isCurrent);
      return { ...local, records, isTruncated: records.length < limit && (local.isTruncated || budget.isSpent) };
    });
  }
}
