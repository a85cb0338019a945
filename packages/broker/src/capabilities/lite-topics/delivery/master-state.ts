import type { Timers } from '@batonmq/host';
import { parseLiteQueueName } from '@batonmq/message';
import { ResponseCode, type Peer } from '@batonmq/remoting';
import { Pool, type Payer } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../../core/core';
import { FanOutQueue } from '../../../core/limits/fan-out-queue';
import { Cursors } from '../cursors/cursors';
import { GroupRecords, checkNameLengths } from '../cursors/group-records';
import type { LiteSettings } from '../settings';
import { busy } from '../system-record';
import { invalid, type BoundGroup, type Catalog } from '../topics/catalog';
import type { DeletionLog } from '../topics/deletion-log';
import { GroupSession, type LiteClient, type Totals } from './group-session';
import { WildcardScan } from './wildcard-scan';

/** Client and attempt ids are stored in cursors. */
export const MAX_ID_LENGTH = 256;

/**
 * Everything that lasts for one period as master. It starts empty, so a failover does not depend on the number of lite
 * topics.
 */
export class MasterState {
  readonly cursors: Cursors;
  readonly totals: Totals = { clients: 0, subscriptions: 0 };
  isClosed = false;
  private readonly records: GroupRecords;
  private readonly sessions = new Map<string, GroupSession>();
  private readonly byParent = new Map<string, Set<GroupSession>>();
  private readonly inheritedEnd: number;
  /** One message can wake any number of groups and clients. Users take turns, or parent topics if there is no user. */
  private readonly fanOut: FanOutQueue;
  /**
   * For what wildcard groups have found. It is separate, so that a backlog leaves room for its user's polls and
   * heartbeats.
   */
  private readonly backlogs: Pool;

  constructor(
    private readonly core: Pick<
      BrokerCore,
      'host' | 'store' | 'queues' | 'topics' | 'groups' | 'offsets' | 'acks' | 'limits'
    >,
    private readonly settings: LiteSettings,
    readonly catalog: Catalog,
    deletions: DeletionLog,
  ) {
    this.fanOut = new FanOutQueue(core.host);
    this.backlogs = new Pool(core.host.limits, 'memory.state', core.host.limits.bytesOf('memory.state') / 4);
    this.records = new GroupRecords(core, deletions);
    this.inheritedEnd = core.store.log.maxOffset();
    this.cursors = new Cursors(core, catalog, this.records, this.inheritedEnd);
  }

  /** Whether the cursors that earlier masters wrote can be read. */
  get isReady(): boolean {
    return !this.isClosed && this.core.store.dispatchedOffset() >= this.inheritedEnd;
  }

  close(): void {
    this.isClosed = true;
    this.closeSessions(() => true);
  }

  closeSessions(matches: (session: GroupSession) => boolean): void {
    for (const session of this.sessions.values()) if (matches(session)) this.closeSession(session);
  }

  sessionOf(group: string): GroupSession | undefined {
    return this.sessions.get(group);
  }

  sessionsOf(parent?: string): Iterable<GroupSession> {
    return parent === undefined ? this.sessions.values() : (this.byParent.get(parent) ?? []);
  }

  /**
   * Returns the session of a group with its current attributes, creating it if needed.
   * @throws RequestRejected; HostError
   */
  open(group: BoundGroup): GroupSession {
    const known = this.sessions.get(group.name);
    if (known?.group.parent === group.parent && known.group.isWildcard === group.isWildcard) {
      return Object.assign(known, { group });
    }
    if (known !== undefined) this.closeSession(known);
    checkNameLengths(group);
    const scan = group.isWildcard ? new WildcardScan(this.core, this.records, group, this.backlogs) : undefined;
    const timers: Pick<Timers, 'after'> = {
      after: (ms, task) => this.fanOut.after(session.user ?? group.parent, ms, task),
    };
    const session: GroupSession = new GroupSession({ clock: this.core.host.clock, timers }, this.totals, group, scan);
    this.sessions.set(group.name, session);
    this.byParent.set(group.parent, (this.byParent.get(group.parent) ?? new Set<GroupSession>()).add(session));
    return session;
  }

  /** @throws RequestRejected INVALID_PARAMETER, SYSTEM_BUSY */
  join(session: GroupSession, clientId: string, peer: Peer, payer: Payer): LiteClient {
    if (clientId === '' || clientId.length > MAX_ID_LENGTH) {
      throw invalid(`a client id has 1 to ${MAX_ID_LENGTH} characters, not ${clientId.length}`);
    }
    return session.join(clientId, peer, payer);
  }

  /**
   * Makes a group look at a lite topic in which an operator has given it work.
   * @throws RequestRejected; HostError
   */
  reopen(group: BoundGroup, liteTopic: string, payer: Payer): void {
    const session = group.isWildcard ? this.open(group) : this.sessions.get(group.name);
    session?.scan?.reopen(liteTopic, { payer });
    session?.recheck(liteTopic);
    if (session?.scan !== undefined && session.scan.openName(liteTopic) === undefined) session.resumeScanLater();
  }

  /** Call when an LMQ has a new message. */
  arrived(queue: string): void {
    const parsed = this.sessions.size === 0 ? undefined : parseLiteQueueName(queue);
    if (parsed === undefined) return;
    const notify = (): void => {
      for (const session of this.sessionsOf(parsed.parent)) session.arrived(parsed.liteTopic);
    };
    this.fanOut.run(parsed.parent, notify, queue);
  }

  /** Call when an LMQ was deleted. Subscriptions stay, but its batches no longer block it. */
  deleted(queue: string): void {
    this.records.forget(queue);
    const parsed = parseLiteQueueName(queue);
    if (parsed !== undefined) for (const session of this.sessionsOf(parsed.parent)) session.recheck(parsed.liteTopic);
  }

  removeSilentClients(): void {
    const limitMs = this.core.host.clock.monotonicMs() - this.settings.liteSubscriptionCheckTimeoutMills;
    for (const session of this.sessions.values()) {
      for (const client of session.clients.values()) if (client.seenMs < limitMs) session.leave(client);
    }
    this.closeSessions(({ clients }) => clients.size === 0);
  }

  /**
   * Resolves when every cursor change so far is as safe as a confirmed send.
   * @throws RequestRejected SYSTEM_BUSY
   */
  confirmed(): Promise<void> {
    const logEnd = Math.max(this.records.logEnd, this.inheritedEnd);
    return new Promise((resolve, reject) =>
      // Without a controller no slave takes over, so a dead one must not stop consumers.
      this.core.acks.whenSafe(logEnd, this.settings.enableControllerMode, ({ code, remark = `code ${code}` }) =>
        code === ResponseCode.SUCCESS ? resolve() : reject(busy(`the change is not confirmed: ${remark}`)),
      ),
    );
  }

  private closeSession(session: GroupSession): void {
    const { name, parent } = session.group;
    this.sessions.delete(name);
    const siblings = this.byParent.get(parent);
    if (siblings?.delete(session) && siblings.size === 0) this.byParent.delete(parent);
    session.close();
  }
}
