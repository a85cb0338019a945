import { NotCached } from '@batonmq/broker-store/internals';
import { declareLimit } from '@batonmq/host';
import { yieldToEventLoop, type LimitName } from '@batonmq/host/internals';
import { liteQueueName, liteTopicProblem } from '@batonmq/message';
import { LITE_POLICY, type Requests, type LiteOffsetOption, type LiteSubscriptionChange } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type Incoming, type Peer, type Response } from '@batonmq/remoting';
import { entryBytes, type Payer } from '@batonmq/remoting/internals';
import { committedOf, movedTo } from '../cursors/cursor';
import type { Position } from '../cursors/cursors';
import { reserveSubscriptions, type GroupSession, type LiteClient } from '../delivery/group-session';
import type { MasterState } from '../delivery/master-state';
import type { LiteService } from '../lite-service';
import { busy } from '../system-record';
import { invalid } from '../topics/catalog';

const CLIENT_LIMIT = declareLimit('lite.sub.client.quota');
const BROKER_LIMIT = declareLimit('maxLiteSubscriptionCount');

interface Subscriber {
  readonly state: MasterState;
  readonly session: GroupSession;
  readonly client: LiteClient;
}

/** In one request, unless a broker may hold more subscriptions. */
const MAX_NAMES = 200_000;
/** Clients send one. Entries that add and remove the same name take time in proportion to all subscriptions. */
const MAX_ENTRIES = 256;
/** Each can read and write a cursor, search its queue, and cause a notice. */
const NAMES_PER_TICK = 256;

const overQuota = (remark: string): RequestRejected =>
  new RequestRejected(ResponseCode.LITE_SUBSCRIPTION_QUOTA_EXCEEDED, remark);
const illegal = (remark: string): RequestRejected => new RequestRejected(ResponseCode.ILLEGAL_OPERATION, remark);

/** LITE_SUBSCRIPTION_CTL (news-5.5.md 3.3). A takeover or a moved offset survives a failover once it is confirmed. */
export class SubscriptionRequests {
  /** The results of `searchKept` for the change in progress, by LMQ. */
  private readonly keptOffsets = new WeakMap<LiteOffsetOption, ReadonlyMap<string, number>>();

  constructor(private readonly service: LiteService) {}

  /** Entries before a failing one stay in force. */
  readonly handle = async ({
    body,
    request,
    peer,
    reply,
  }: Incoming<typeof Requests.LiteSubscriptionCtl>): Promise<Response> => {
    if (body.subscriptionSet.length === 0) throw illegal('the request has no subscriptions');
    if (body.subscriptionSet.length > MAX_ENTRIES) {
      throw illegal(`the request has ${body.subscriptionSet.length} entries, at most ${MAX_ENTRIES} are allowed`);
    }

    const { core, settings } = this.service;
    const count = body.subscriptionSet.reduce(
      (sum, one) => sum + Math.max(one.liteTopicSet.length, one.batonForeignSet?.length ?? 0),
      0,
    );
    const max = Math.max(MAX_NAMES, 2 * settings.maxLiteSubscriptionCount);
    if (count > max) throw overQuota(`the request names ${count} lite topics, at most ${max} are allowed`);

    const payer = core.budgets.payerOf(request);
    // Each entry can wait for the replicas.
    const held = core.budgets.waitPayerOf(request).reserve(entryBytes(request));
    try {
      for (const [index, change] of body.subscriptionSet.entries()) {
        if (index > 0) await yieldToEventLoop(this.service.core.host.timers);
        await this.apply(change, peer, payer);
      }
    } finally {
      held.release();
    }
    return reply({});
  };

  private async apply(change: LiteSubscriptionChange, peer: Peer, payer: Payer): Promise<void> {
    const { action, clientId, topic, group, liteTopicSet } = change;
    if (action === 'COMPLETE_REMOVE') {
      const session = this.service.requireMaster().state.sessionOf(group);
      const client = session?.clients.get(clientId);
      return client && session?.leave(client);
    }

    for (const problem of liteTopicSet.map(liteTopicProblem)) if (problem !== undefined) throw invalid(problem);
    const { state, session } = this.service.requireConsumer(topic, group);
    const client = state.join(session, clientId, peer, payer);
    const subscriber = { state, session, client };

    if (session.group.isWildcard) {
      if (action === 'PARTIAL_ADD') {
        throw illegal(`the wildcard group ${group} gets every lite topic without subscribing`);
      }
      return;
    }

    const requireMember = (): void => {
      if (session.clients.get(clientId) !== client) throw busy(`the consumer ${clientId} has left ${group}`);
    };
    const inParts = async (names: readonly string[], work: (part: string[]) => unknown): Promise<void> => {
      for (let at = 0; at < names.length; at += NAMES_PER_TICK) {
        if (at > 0) await yieldToEventLoop(this.service.core.host.timers);
        requireMember();
        const part = names.slice(at, at + NAMES_PER_TICK);
        const searched = this.searchKept(topic, part, change.offsetOption);
        if (searched !== undefined) await searched.then(requireMember);
        const loaded = this.loadPositions(subscriber, part, change);
        if (loaded !== undefined) await loaded.then(requireMember);
        await work(part);
      }
    };

    const all = [...new Set(liteTopicSet)];
    if (action === 'PARTIAL_REMOVE') return inParts(all, (part) => this.remove(subscriber, part));

    const { store } = this.service.core;
    const foreign = new Set(change.batonForeignSet);
    const names = all.filter((name) => !foreign.has(name) || store.maxOffsetInQueue(liteQueueName(topic, name), 0) > 0);
    if (action === 'PARTIAL_ADD') {
      this.reserveNew(subscriber, names);
      return inParts(names, (part) => this.add(subscriber, part, change.offsetOption));
    }

    const wanted = new Set(names);
    for (const name of client.liteTopics) if (!wanted.has(name)) session.unsubscribe(client, name);
    await inParts(this.reserveRestored(subscriber, names), (part) => this.restore(subscriber, part));
    client.isComplete = true;
  }

  /** Finds the offsets of a time in the lite topics that begin in kept files, for `offsetFor`. */
  private searchKept(
    parent: string,
    names: readonly string[],
    option?: LiteOffsetOption,
  ): Promise<unknown> | undefined {
    if (option?.type !== 'TIMESTAMP') return undefined;
    const { queues } = this.service.core;
    const kept = names.map((name) => liteQueueName(parent, name)).filter((queue) => queues.hasKept(queue, 0));
    if (kept.length === 0) return undefined;
    const found = new Map<string, number>();
    this.keptOffsets.set(option, found);
    return Promise.all(
      kept.map(async (queue) => found.set(queue, await queues.firstStoredSince(queue, 0, option.value))),
    );
  }

  /**
   * Loads what a change reads about these lite topics. The change itself cannot be interrupted and repeated.
   * @returns undefined if all of that is cached
   */
  private loadPositions(
    { state, session: { group } }: Subscriber,
    names: readonly string[],
    { action, offsetOption }: LiteSubscriptionChange,
  ): Promise<unknown> | undefined {
    if (!group.isExclusive && offsetOption === undefined && action !== 'PARTIAL_REMOVE') return undefined;
    const { reads } = this.service.core.store;
    const read = (name: string): void => {
      const position = state.cursors.get(group, name);
      if (offsetOption !== undefined) this.offsetFor(offsetOption, position);
    };
    try {
      reads.attempt(() => names.forEach(read));
      return undefined;
    } catch (error) {
      if (!(error instanceof NotCached)) throw error;
      return reads.forEach(names, read).then(() => {
        if (this.service.requireMaster().state !== state) throw busy('the master has changed');
      });
    }
  }

  /** For a whole list, so that one over the quota changes nothing, and again for each part. */
  private reserveNew({ state, session, client }: Subscriber, names: readonly string[]): void {
    const { group } = session;
    const { maxLiteSubscriptionCount: max } = this.service.settings;
    const added = names.filter((name) => !client.liteTopics.has(name)).length;
    if (added > 0 && client.liteTopics.size + added > group.quota) {
      throw this.overLimit(
        CLIENT_LIMIT,
        client,
        `lite.sub.client.quota of ${group.name} allows ${group.quota} lite topics per consumer`,
      );
    }
    if (added > 0 && state.totals.subscriptions + added > max) {
      throw this.overLimit(BROKER_LIMIT, client, `a broker allows ${max} subscriptions`);
    }
    reserveSubscriptions(client, added);
  }

  private overLimit(limit: LimitName, { payer }: LiteClient, reason: string): RequestRejected {
    return overQuota(this.service.core.host.limits.reached(limit, payer.user, reason));
  }

  private async add(subscriber: Subscriber, names: readonly string[], option?: LiteOffsetOption): Promise<void> {
    const { state, session, client } = subscriber;
    const { group } = session;
    this.reserveNew(subscriber, names);

    const isLogged = group.isExclusive || option !== undefined;
    const evicted: [LiteClient, string][] = [];
    for (const name of names) {
      if (isLogged) {
        const position = state.cursors.get(group, name);
        const { cursor } = position;
        const others = group.isExclusive ? [...session.subscribersOf(name)].filter((other) => other !== client) : [];
        const rewinds = group.rewindsOnTakeover && group.isExclusive && (cursor.owner ?? client.id) !== client.id;
        const offset = (option && this.offsetFor(option, position)) ?? (rewinds ? position.first : undefined);
        const moved = offset === undefined ? cursor : movedTo(cursor, offset);
        state.cursors.set(group, name, { ...moved, owner: group.isExclusive ? client.id : undefined }, client.payer);

        for (const other of others) {
          session.unsubscribe(other, name);
          evicted.push([other, name]);
        }
        session.recheck(name);
      }
      session.subscribe(client, name);
    }

    if (isLogged) await state.confirmed();
    // Any number of requests can wait for the same confirmation.
    if (evicted.length > 0) await yieldToEventLoop(this.service.core.host.timers);
    // If a notice is lost, or this change stays unconfirmed, the client's next full list repeats it.
    for (const [other, name] of evicted) session.notifyEvicted(other, name);
  }

  private async remove({ state, session, client }: Subscriber, names: readonly string[]): Promise<void> {
    const { group } = session;
    let isLogged = false;
    for (const name of names) {
      const { cursor, first, isKnown } = state.cursors.get(group, name);
      const isOwner = group.isExclusive && cursor.owner === client.id;
      const rewinds = group.rewindsOnUnsubscribe && isKnown && (isOwner || !group.isExclusive);
      if (isOwner || rewinds) {
        state.cursors.set(
          group,
          name,
          { ...(rewinds ? movedTo(cursor, first) : cursor), owner: undefined },
          client.payer,
        );
        isLogged = true;
      }
      session.unsubscribe(client, name);
      if (rewinds) session.recheck(name);
    }
    if (isLogged) await state.confirmed();
  }

  /** @returns the names that the client lacks */
  private reserveRestored({ state, client }: Subscriber, names: readonly string[]): string[] {
    // Confirmed subscriptions must be restored even after the limit was lowered, so this one only bounds memory.
    const max = 2 * this.service.settings.maxLiteSubscriptionCount;
    const missing = names.filter((name) => !client.liteTopics.has(name));
    const added = missing.length;
    if (added > 0 && state.totals.subscriptions + added > max) {
      throw this.overLimit(BROKER_LIMIT, client, `a broker restores at most ${max} subscriptions`);
    }
    reserveSubscriptions(client, added);
    return missing;
  }

  /** A full list only restores subscriptions. It never takes a lite topic from its owner. */
  private restore(subscriber: Subscriber, names: readonly string[]): void {
    const { state, session, client } = subscriber;
    const { group } = session;
    for (const name of this.reserveRestored(subscriber, names)) {
      const isTaken =
        group.isExclusive &&
        (session.subscribersOf(name).size > 0 ||
          (state.cursors.get(group, name).cursor.owner ?? client.id) !== client.id);
      if (isTaken) session.notifyEvicted(client, name);
      else session.subscribe(client, name);
    }
  }

  /** @returns undefined to continue at the committed offset */
  private offsetFor(option: LiteOffsetOption, { queue, first, end, cursor }: Position): number | undefined {
    const { type, value } = option;
    const within = (offset: number): number => Math.max(first, Math.min(Math.floor(offset), end));
    switch (type) {
      case 'POLICY':
        return value === LITE_POLICY.first ? first : value === LITE_POLICY.end ? end : undefined;
      case 'OFFSET':
        return within(value);
      case 'TAIL_N':
        return within(committedOf(cursor) - Math.max(0, value));
      case 'TIMESTAMP':
        return within(
          this.keptOffsets.get(option)?.get(queue) ?? this.service.core.store.offsetByTime(queue, 0, value, 'LOWER'),
        );
    }
  }
}
