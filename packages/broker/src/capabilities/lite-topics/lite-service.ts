import { errorFields, type Scope } from '@batonmq/host';
import { TaskScheduler } from '@batonmq/host/internals';
import { LITE_PREFIX, parseLiteQueueName } from '@batonmq/message';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { LifecycleHooks } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { CURSOR_TOPIC } from './cursors/group-records';
import type { GroupSession } from './delivery/group-session';
import { MasterState } from './delivery/master-state';
import { LagMeter } from './lag';
import type { LiteSettings } from './settings';
import { busy } from './system-record';
import { Catalog } from './topics/catalog';
import { DELETION_TOPIC, DeletionLog } from './topics/deletion-log';
import { Expiry } from './topics/expiry';
import { LiteSends } from './topics/sends';

const PERM_READ = 4;

interface Leadership {
  readonly state: MasterState;
  readonly lag: LagMeter;
}

export type Core = Pick<
  BrokerCore,
  | 'host'
  | 'store'
  | 'topics'
  | 'groups'
  | 'offsets'
  | 'lag'
  | 'givenUp'
  | 'tenants'
  | 'budgets'
  | 'remoting'
  | 'acks'
  | 'role'
  | 'internalProducer'
  | 'traffic'
  | 'consumeHooks'
  | 'requests'
  | 'putHooks'
  | 'queues'
  | 'kept'
  | 'loadWaits'
  | 'limits'
  | 'state'
  | 'metrics'
>;

/** Connects the parts of the capability with each other, and with the broker's events. */
export class LiteService implements LifecycleHooks {
  readonly catalog: Catalog;
  readonly expiry: Expiry;
  /** Undefined unless this broker is master. */
  leadership: Leadership | undefined;
  readonly deletions: DeletionLog;
  private sweeping: MasterState | undefined;
  private startedMs = 0;

  constructor(
    readonly core: Core,
    readonly settings: LiteSettings,
  ) {
    const { store, topics, groups } = core;
    const catalog = new Catalog(core);
    this.catalog = catalog;
    const deletions = new DeletionLog(core, (queues) => this.deleted(queues));
    this.deletions = deletions;
    this.expiry = new Expiry(core, settings, catalog, deletions);
    const sends = new LiteSends(core, settings, catalog, deletions);
    topics.reserve({ topicName: CURSOR_TOPIC, closed: true }, { topicName: DELETION_TOPIC, closed: true });
    store.onArrival((topic) => {
      if (!topic.startsWith(LITE_PREFIX)) return;
      sends.arrived(topic);
      this.leadership?.state.arrived(topic);
    });
    core.kept.beforeDeletion.push((names, logOffset) => this.moveCursors(names, logOffset));
    topics.onDeleted((topic) => {
      this.leadership?.state.closeSessions(({ group }) => group.parent === topic);
      this.expiry.expired.delete(topic);
    });
    groups.onDeleted((name) => {
      this.leadership?.state.closeSessions(({ group }) => group.name === name);
      this.leadership?.lag.forget(name);
      this.expiry.expiredUnread.delete(name);
    });
  }

  start(): void {
    this.startedMs = this.core.host.clock.monotonicMs();
    this.catalog.start();
    this.deletions.start();
  }

  lead(_epoch: number, scope: Scope): void {
    const { core, settings } = this;
    this.deletions.lead(scope);
    const state = new MasterState(core, settings, this.catalog, this.deletions);
    scope.timers.every(settings.liteTtlCheckInterval, () => void this.sweep(state, scope));
    scope.timers.every(settings.liteSubscriptionCheckInterval, () => state.removeSilentClients());
    this.leadership = { state, lag: new LagMeter(core, settings, state) };
    scope.onEnd(() => {
      this.leadership = undefined;
      state.close();
    });
  }

  stop(): void {
    this.deletions.stop();
  }

  /** @throws RequestRejected SYSTEM_BUSY unless this broker is master and has read its predecessor's log */
  requireMaster(): Leadership {
    if (this.leadership === undefined) throw busy('this broker is not master');
    if (!this.leadership.state.isReady) throw busy("the previous master's log is being dispatched");
    return this.leadership;
  }

  /** Validates a consumer's request (news-5.5.md 3.5). @throws RequestRejected */
  requireConsumer(parent: string, name: string): { state: MasterState; session: GroupSession } {
    const { state } = this.requireMaster();
    this.requireReadable(parent);
    const group = this.catalog.requireGroup(name, parent);
    if (this.core.groups.get(name)?.consumeEnable !== true) {
      throw new RequestRejected(ResponseCode.NO_PERMISSION, `subscription group no permission, ${name}`);
    }
    this.core.groups.forbidden.requireReadable(name, parent);
    this.core.givenUp.noteRead(group.parent, group.name);
    return { state, session: state.open(group) };
  }

  /** @throws RequestRejected */
  requireReadable(parent: string): void {
    this.catalog.requireParent(parent);
    if ((this.settings.brokerPermission & (this.core.topics.get(parent)?.perm ?? 0) & PERM_READ) === 0) {
      throw new RequestRejected(ResponseCode.NO_PERMISSION, `the topic[${parent}] or its broker is not readable`);
    }
  }

  /** See `Cursors.moveBeyond`. @throws RequestRejected SYSTEM_BUSY; HostError */
  private moveCursors(names: Iterable<string>, logOffset: number): Promise<void> {
    const groups = Map.groupBy(this.catalog.groups(), ({ parent }) => parent);
    return this.core.store.reads.forEach(names, (name) => {
      const { parent = '', liteTopic = '' } = parseLiteQueueName(name) ?? {};
      for (const group of groups.get(parent) ?? []) {
        this.requireMaster().state.cursors.moveBeyond(group, liteTopic, logOffset);
      }
    });
  }

  private deleted(queues: readonly string[]): void {
    this.core.kept.files.forget(queues);
    for (const queue of queues) {
      // Offsets that a Java broker left behind.
      this.core.offsets.removeTopic(queue);
      this.leadership?.state.deleted(queue);
    }
  }

  private async sweep(state: MasterState, scope: Scope): Promise<void> {
    const { host } = this.core;
    if (this.sweeping === state || !state.isReady) return;
    this.sweeping = state;
    // After an outage, consumers get this long to read what has expired in the meantime.
    const steps = this.expiry.sweep(state, host.clock.monotonicMs() - this.startedMs >= this.settings.minLiteTTl);
    try {
      await new TaskScheduler(host.timers).run(steps, () => !state.isClosed);
    } catch (error) {
      if (!scope.hasEnded) host.log.warn({ ...errorFields(error) }, 'failed to delete expired lite topics; retrying');
    } finally {
      if (this.sweeping === state) this.sweeping = undefined;
    }
  }
}
