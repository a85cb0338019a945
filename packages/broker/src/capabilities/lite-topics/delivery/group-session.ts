import type { Cancel, Clock, Timers } from '@batonmq/host';
import { ChurnMap, ChurnSet } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import type { Peer } from '@batonmq/remoting';
import type { Payer, Reservation } from '@batonmq/remoting/internals';
import type { Cursor } from '../cursors/cursor';
import type { BoundGroup } from '../topics/catalog';
import { Inbox } from './inbox';
import type { WildcardScan } from './wildcard-scan';

export interface LiteClient {
  readonly id: string;
  readonly liteTopics: Set<string>;
  /** Shared by all clients of a wildcard group. */
  readonly inbox: Inbox;
  /** The connection of its latest request. */
  peer: Peer;
  /** Monotonic time of that request. */
  seenMs: number;
  /** Whether this master has had the full list of its subscriptions. */
  isComplete: boolean;
  /** The ids of its latest pops, oldest first. */
  readonly attemptIds: string[];
  /** The id of its first pop at this master. Only that one can repeat a pop that an earlier master has served. */
  firstAttemptId: string | undefined;
  /** The sender of its first request, who is charged for the client and its subscriptions. */
  readonly payer: Payer;
  reservation: Reservation;
}

/** Ids and names are limited in length, so flat rates are enough. */
const CLIENT_BYTES = 4096;
const SUBSCRIPTION_BYTES = 512;

/**
 * Charges for the client's subscriptions and `added` more.
 * @throws RequestRejected SYSTEM_BUSY, only if `added` is positive
 */
export function reserveSubscriptions(client: LiteClient, added: number): void {
  const bytes = CLIENT_BYTES + (client.liteTopics.size + added) * SUBSCRIPTION_BYTES;
  client.reservation = client.payer.reserve(bytes, client.reservation);
}

const MAX_ATTEMPT_IDS = 16;

/** Counts over all groups, for the broker's limits. */
export interface Totals {
  clients: number;
  subscriptions: number;
}

const RESUME_SCAN_MS = 500;

const NOBODY: ReadonlySet<LiteClient> = new Set();

/**
 * The consumers of one lite group on the master, and which of them to notify of what. Only in memory: clients send
 * their subscriptions to the next master, which finds everything else in the cursors.
 */
export class GroupSession {
  readonly clients = new ChurnMap<string, LiteClient>();
  /** The user of the newest client, whose turns the group's timers take. */
  user: string | undefined;
  private readonly subscribers = new ChurnMap<string, Set<LiteClient>>();
  /** Lite topics with a batch in flight. Each becomes a candidate again when its timer fires. */
  private readonly blocked = new ChurnMap<
    string,
    { readonly cancel: Cancel; readonly attemptId: string | undefined }
  >();
  private readonly byAttempt = new ChurnMap<string, Set<string>>();
  private readonly firstAttemptIds = new ChurnSet<string>();
  private readonly sharedInbox: Inbox | undefined;
  private cancelResume: Cancel | undefined;

  /** @param scan for a wildcard group */
  constructor(
    private readonly host: { readonly clock: Clock; readonly timers: Pick<Timers, 'after'> },
    private readonly totals: Totals,
    /** Replaced when the attributes change, except for the parent and `isWildcard`. */
    public group: BoundGroup,
    readonly scan: WildcardScan | undefined,
  ) {
    this.sharedInbox = scan && new Inbox(host.timers);
  }

  get blockedCount(): number {
    return this.blocked.size;
  }

  /** Returns the client, registering it if it is new. @throws RequestRejected SYSTEM_BUSY */
  join(id: string, peer: Peer, payer: Payer): LiteClient {
    const seenMs = this.host.clock.monotonicMs();
    const known = this.clients.get(id);
    if (known !== undefined) return Object.assign(known, { peer, seenMs });
    const inbox = this.sharedInbox ?? new Inbox(this.host.timers);
    const client = {
      id,
      liteTopics: new ChurnSet<string>(),
      inbox,
      peer,
      seenMs,
      isComplete: this.group.isWildcard,
      attemptIds: [],
      firstAttemptId: undefined,
      payer,
      reservation: payer.reserve(CLIENT_BYTES),
    };
    this.clients.set(id, client);
    this.user = payer.user;
    this.totals.clients += 1;
    return client;
  }

  leave(client: LiteClient): void {
    for (const liteTopic of client.liteTopics) this.unsubscribe(client, liteTopic);
    this.clients.delete(client.id);
    if (client.firstAttemptId !== undefined) this.firstAttemptIds.delete(client.firstAttemptId);
    client.reservation.release();
    this.totals.clients -= 1;
    if (client.inbox !== this.sharedInbox) client.inbox.close();
  }

  close(): void {
    for (const client of this.clients.values()) this.leave(client);
    for (const liteTopic of this.blocked.keys()) this.unblock(liteTopic);
    this.sharedInbox?.close();
    this.cancelResume?.();
    this.scan?.close();
  }

  /**
   * Records the attempt id of a pop. If the client has sent a newer one since, this is a delayed copy of a request
   * whose messages it has received, and must not take them again.
   * @returns undefined for such a copy
   */
  currentAttempt(client: LiteClient, attemptId: string | undefined): string | undefined {
    const { attemptIds } = client;
    if (attemptId === undefined || attemptId === attemptIds.at(-1)) return attemptId;
    if (attemptIds.includes(attemptId)) return undefined;
    if (attemptIds.push(attemptId) > MAX_ATTEMPT_IDS) attemptIds.shift();
    client.firstAttemptId ??= attemptId;
    this.firstAttemptIds.add(client.firstAttemptId);
    return attemptId;
  }

  /**
   * Whether an earlier master has given the batch in flight to a pop that was then repeated here. Any pop may take it:
   * a new master can find it long after it has answered the repetition.
   */
  wasLostInFailover({ attemptId, countdown }: Cursor): boolean {
    const isInherited = countdown.startedMs === undefined;
    return isInherited && attemptId !== undefined && this.firstAttemptIds.has(attemptId);
  }

  /** Retries a paused scan later: nothing reports that another group has released memory. */
  resumeScanLater(): void {
    this.cancelResume?.();
    this.cancelResume = this.host.timers.after(RESUME_SCAN_MS, () => this.sharedInbox?.wake());
  }

  subscribersOf(liteTopic: string): ReadonlySet<LiteClient> {
    return this.subscribers.get(liteTopic) ?? NOBODY;
  }

  subscribe(client: LiteClient, liteTopic: string): void {
    if (!client.liteTopics.has(liteTopic)) this.totals.subscriptions += 1;
    client.liteTopics.add(liteTopic);
    this.subscribers.set(liteTopic, (this.subscribers.get(liteTopic) ?? new ChurnSet<LiteClient>()).add(client));
    client.inbox.add(liteTopic);
  }

  unsubscribe(client: LiteClient, liteTopic: string): void {
    if (!client.liteTopics.delete(liteTopic)) return;
    this.totals.subscriptions -= 1;
    reserveSubscriptions(client, 0);
    client.inbox.delete(liteTopic);
    const others = this.subscribers.get(liteTopic);
    others?.delete(client);
    if (others?.size !== 0) return;
    this.subscribers.delete(liteTopic);
    this.unblock(liteTopic);
  }

  /** Tells a client that another one owns the lite topic, unless it has subscribed again. */
  notifyEvicted({ id: clientId, peer, liteTopics }: LiteClient, liteTopic: string): void {
    if (liteTopics.has(liteTopic)) return;
    peer.oneway(Requests.NotifyUnsubscribeLite.request({ liteTopic, consumerGroup: this.group.name, clientId }));
  }

  /** Call when a lite topic has a new message. */
  arrived(liteTopic: string): void {
    if (this.blocked.has(liteTopic)) return;
    // Adding every name would make the inbox of a wildcard group without consumers grow without bound.
    if (this.scan !== undefined && this.scan.openName(liteTopic) === undefined) this.sharedInbox?.wake();
    else this.recheck(liteTopic);
  }

  /** Makes a lite topic a candidate for all its subscribers. The first to look takes the batch. */
  recheck(liteTopic: string): void {
    this.unblock(liteTopic);
    const open = this.scan?.openName(liteTopic);
    if (open !== undefined) this.sharedInbox?.add(open);
    for (const { inbox } of this.subscribersOf(liteTopic)) inbox.add(liteTopic);
  }

  /** Ignores new messages of a lite topic until `recheck`, which is called after `forMs` at the latest. */
  block(liteTopic: string, forMs: number, attemptId?: string): void {
    this.unblock(liteTopic);
    // It no longer waits, so it must not count towards a burst for its other subscribers.
    for (const { inbox } of this.subscribersOf(liteTopic)) inbox.waiting.delete(liteTopic);
    this.blocked.set(liteTopic, { cancel: this.host.timers.after(forMs, () => this.recheck(liteTopic)), attemptId });
    if (attemptId !== undefined) {
      this.byAttempt.set(attemptId, (this.byAttempt.get(attemptId) ?? new ChurnSet<string>()).add(liteTopic));
    }
  }

  /** Ends the wait of `block` now, if there still is one. */
  hasten(liteTopic: string): void {
    if (this.blocked.has(liteTopic)) this.recheck(liteTopic);
  }

  /** The blocked lite topics whose batches went to the pop with this id. */
  blockedBy(attemptId: string | undefined): string[] {
    return attemptId === undefined ? [] : [...(this.byAttempt.get(attemptId) ?? [])];
  }

  private unblock(liteTopic: string): void {
    const entry = this.blocked.get(liteTopic);
    if (entry === undefined) return;
    entry.cancel();
    this.blocked.delete(liteTopic);
    if (entry.attemptId === undefined) return;
    const ofAttempt = this.byAttempt.get(entry.attemptId);
    if (ofAttempt?.delete(liteTopic) && ofAttempt.size === 0) this.byAttempt.delete(entry.attemptId);
  }
}
