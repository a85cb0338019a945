import { liteTopicProblem } from '@batonmq/message/internals';
import type { Requests } from '@batonmq/protocol';
import { LITE_POLICY, type LiteOffsetOption, type LiteSubscriptionChange } from '@batonmq/protocol/internals';
import { RequestRejected, ResponseCode, type Incoming, type Peer, type Response } from '@batonmq/remoting';
import { inTurn, type Payer } from '@batonmq/remoting/internals';
import { committedOf, movedTo } from '../cursors/cursor';
import type { Position } from '../cursors/cursors';
import { reserveSubscriptions, type GroupSession, type LiteClient } from '../delivery/group-session';
import type { MasterState } from '../delivery/master-state';
import type { LiteService } from '../lite-service';
import { invalid } from '../topics/catalog';

interface Subscriber {
  readonly state: MasterState;
  readonly session: GroupSession;
  readonly client: LiteClient;
}

/** In one request, unless a broker may hold more subscriptions. They can all be applied in one event-loop tick. */
const MAX_NAMES = 200_000;
/** Clients send one. Entries that add and remove the same name take time in proportion to all subscriptions. */
const MAX_ENTRIES = 256;
const NAME_BYTES = 100;
/** Each can write a cursor. The quotas limit additions. */
const REMOVALS_PER_TURN = 10_000;
const NOTICES_PER_TURN = 256;

type Eviction = readonly [client: LiteClient, liteTopic: string];

const turnOf = (peer: Peer): Promise<void> => new Promise((resolve) => inTurn(peer, resolve));

/** In the turns of the client that has caused them. */
async function notifyEvicted(
  session: Subscriber['session'],
  { peer }: LiteClient,
  evicted: readonly Eviction[],
): Promise<void> {
  for (const [index, [client, name]] of evicted.entries()) {
    if (index % NOTICES_PER_TURN === 0) await turnOf(peer);
    session.notifyEvicted(client, name);
  }
}

function* partsOf(change: LiteSubscriptionChange): Generator<LiteSubscriptionChange> {
  const names = [...new Set(change.liteTopicSet)];
  const size = change.action === 'PARTIAL_REMOVE' ? REMOVALS_PER_TURN : Infinity;
  do yield { ...change, liteTopicSet: names.splice(0, size) };
  while (names.length > 0);
}

const overQuota = (remark: string): RequestRejected =>
  new RequestRejected(ResponseCode.LITE_SUBSCRIPTION_QUOTA_EXCEEDED, remark);
const illegal = (remark: string): RequestRejected => new RequestRejected(ResponseCode.ILLEGAL_OPERATION, remark);

/** LITE_SUBSCRIPTION_CTL (news-5.5.md 3.3). A takeover or a moved offset survives a failover once it is confirmed. */
export class SubscriptionRequests {
  constructor(private readonly service: LiteService) {}

  /** Entries before a failing one stay in force. */
  readonly handle = async ({
    body,
    request,
    peer,
    reply,
  }: Incoming<typeof Requests.LiteSubscriptionCtl>): Promise<Response> => {
    if (body.subscriptionSet.length === 0) throw illegal('the request has no subscriptions');
    if (body.subscriptionSet.length > MAX_ENTRIES)
      throw illegal(`the request has ${body.subscriptionSet.length} entries, at most ${MAX_ENTRIES} are allowed`);
    const { core, settings } = this.service;
    const count = body.subscriptionSet.reduce(
      (sum, one) => sum + Math.max(one.liteTopicSet.length, one.batonForeignSet?.length ?? 0),
      0,
    );
    const max = Math.max(MAX_NAMES, 2 * settings.maxLiteSubscriptionCount);
    if (count > max) throw overQuota(`the request names ${count} lite topics, at most ${max} are allowed`);
    const payer = core.tenants.payerOf(request, peer);
    // Each entry can wait for the replicas.
    const held = core.tenants.holderOf(request, peer).reserve((request.body?.length ?? 0) + NAME_BYTES * count);
    try {
      let logEnd = core.store.log.maxOffset();
      for (const change of body.subscriptionSet.flatMap((one) => [...partsOf(one)])) {
        // Any number of requests can wait for the same confirmation.
        if (core.store.log.maxOffset() !== logEnd) await turnOf(peer);
        logEnd = core.store.log.maxOffset();
        await this.apply(change, peer, payer);
      }
    } finally {
      held.release();
    }
    return reply({});
  };

  private apply(change: LiteSubscriptionChange, peer: Peer, payer: Payer): void | Promise<void> {
    const { action, clientId, topic, group, liteTopicSet } = change;
    if (action === 'COMPLETE_REMOVE') {
      const session = this.service.requireMaster().state.sessionOf(group);
      const client = session?.clients.get(clientId);
      return client && session?.leave(client);
    }
    for (const problem of liteTopicSet.map(liteTopicProblem)) if (problem !== undefined) throw invalid(problem);
    const { state, session } = this.service.requireConsumer(topic, group);
    const subscriber = { state, session, client: state.join(session, clientId, peer, payer) };
    if (session.group.isWildcard) {
      if (action === 'PARTIAL_ADD')
        throw illegal(`the wildcard group ${group} gets every lite topic without subscribing`);
      return;
    }
    const foreign = new Set(change.batonForeignSet);
    const names = liteTopicSet.filter((name) => !foreign.has(name) || state.catalog.bounds(topic, name).end > 0);
    if (action === 'PARTIAL_REMOVE') return this.remove(subscriber, liteTopicSet);
    return action === 'PARTIAL_ADD'
      ? this.add(subscriber, names, change.offsetOption)
      : this.replace(subscriber, names);
  }

  private async add(
    { state, session, client }: Subscriber,
    names: readonly string[],
    option?: LiteOffsetOption,
  ): Promise<void> {
    const { group } = session;
    const { maxLiteSubscriptionCount: max } = this.service.settings;
    const added = new Set(names.filter((name) => !client.liteTopics.has(name))).size;
    if (added > 0 && client.liteTopics.size + added > group.quota)
      throw overQuota(`lite.sub.client.quota of ${group.name} allows ${group.quota} lite topics per consumer`);
    if (added > 0 && !state.totals.subscriptions.allows(client.payer.user, max, added))
      throw overQuota(`maxLiteSubscriptionCount allows ${max} subscriptions, and one user at most half`);
    reserveSubscriptions(client, added);
    const isLogged = group.isExclusive || option !== undefined;
    const evicted: Eviction[] = [];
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
    // If a notice is lost, or this change stays unconfirmed, the client's next full list repeats it.
    await notifyEvicted(session, client, evicted);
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

  /** A full list only restores subscriptions. It never takes a lite topic from its owner. */
  private replace({ state, session, client }: Subscriber, names: readonly string[]): Promise<void> {
    const { group } = session;
    const wanted = new Set(names);
    for (const name of client.liteTopics) if (!wanted.has(name)) session.unsubscribe(client, name);
    // Confirmed subscriptions must be restored even after the limit was lowered, so this one only bounds memory.
    // A user's share is at most 3/4 of the limit, so it cannot keep others from subscribing in this way.
    const { user } = client.payer;
    const max = (user === undefined ? 2 : 1.5) * this.service.settings.maxLiteSubscriptionCount;
    const added = wanted.size - client.liteTopics.size;
    if (added > 0 && !state.totals.subscriptions.allows(user, max, added))
      throw overQuota(`a broker restores at most ${max} subscriptions, and of one user at most half`);
    reserveSubscriptions(client, added);
    const evicted: Eviction[] = [];
    for (const name of wanted) {
      if (client.liteTopics.has(name)) continue;
      const isTaken =
        group.isExclusive &&
        (session.subscribersOf(name).size > 0 ||
          (state.cursors.get(group, name).cursor.owner ?? client.id) !== client.id);
      if (isTaken) evicted.push([client, name]);
      else session.subscribe(client, name);
    }
    client.isComplete = true;
    return notifyEvicted(session, client, evicted);
  }

  /** @returns undefined to continue at the committed offset */
  private offsetFor({ type, value }: LiteOffsetOption, { queue, first, end, cursor }: Position): number | undefined {
    const within = (offset: number): number => Math.max(first, Math.min(Math.floor(offset), end));
    switch (type) {
      case 'POLICY':
        return value === LITE_POLICY.first ? first : value === LITE_POLICY.end ? end : undefined;
      case 'OFFSET':
        return within(value);
      case 'TAIL_N':
        return within(committedOf(cursor) - Math.max(0, value));
      case 'TIMESTAMP':
        return within(this.service.core.store.offsetByTime(queue, 0, value, 'LOWER'));
    }
  }
}
