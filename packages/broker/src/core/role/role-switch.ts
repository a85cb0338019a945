import type { RoleListener } from '@batonmq/broker-ha';
import { Scope, errorFields, type Lifecycle } from '@batonmq/host';
import { durabilityAdvice } from '@batonmq/protocol';
import type { LifecycleHooks } from '../../capability';
import { generateKey } from '../metadata/metadata-key';
import type { ClientListeners } from '../network/client-listeners';
import { OffsetClamp } from '../offsets/offset-clamp';
import { InheritedDeletions } from '../topics/inherited-deletions';
import { recoverTopics } from '../topics/recover-topics';
import type { BrokerCore } from '../core';
import { ClassicMasterWatch } from './classic-master-watch';
import type { RoleEvents } from './role-events';

/**
 * How long a stopping master waits for its members to catch up. After this timeout, shutdown continues and normal
 * failover takes over.
 */
const TRANSFER_TIMEOUT_MS = 3000;
const RESTART_RETRY_MS = 1000;

/** Applies role changes to everything except replication (broker.md 21.3). */
export class RoleSwitch implements RoleListener, Lifecycle {
  /** The scope of the present role. It owns what capabilities do as master, and a slave's state transfer. */
  private scope: Scope | undefined;
  /** A takeover or restart as master that is in progress. */
  private change: Scope | undefined;
  /** The replica group's scope of the master role. */
  isFileSizeFree = false;
  private mastership: Scope | undefined;
  private readonly offsetClamp: OffsetClamp;
  private readonly classicMaster: ClassicMasterWatch;
  private readonly inheritedDeletions: InheritedDeletions;
  private isStopping = false;
  private isStartingOver = false;
  private hasWarnedOfLoss = false;

  constructor(
    private readonly core: BrokerCore,
    private readonly lifecycleHooks: readonly LifecycleHooks[],
    private readonly rebuild: (fileSize?: number) => void,
    private readonly events: RoleEvents,
    readonly port: ClientListeners,
  ) {
    this.offsetClamp = new OffsetClamp(core);
    this.classicMaster = new ClassicMasterWatch(core);
    this.inheritedDeletions = new InheritedDeletions(core);
    core.group.setRoleListener(this);
    // oxlint-disable-next-line batonmq/no-own-recovery -- ends the role, and keeps no state
    core.store.onTruncate(() => {
      if (core.role.isMaster) void this.restartAsMaster();
    });
  }

  /** Does not wait for a role. */
  start(): Promise<void> {
    return this.core.group.start();
  }

  /** Transfers leadership, drains clients and unregisters before rejecting requests. */
  async stop(): Promise<void> {
    const { registration, store, metadataSync, group } = this.core;
    this.isStopping = true;
    await group.stepDown?.(TRANSFER_TIMEOUT_MS);
    // A slave that starts over is back at once, and its group lacks a replica until then.
    if (!this.isStartingOver) await Promise.all(this.lifecycleHooks.map((one) => one.leave?.()));
    await group.retire?.(TRANSFER_TIMEOUT_MS);
    await registration.stop();
    store.fence(true);
    this.follow();
    metadataSync.stop();
    await group.stop();
  }

  startOver(fileSize?: number): void {
    this.isStartingOver = true;
    this.rebuild(fileSize);
  }

  isComplete(uncopiedBytes: number): boolean {
    return this.core.admission.isComplete(uncopiedBytes);
  }

  historyId(): string | undefined {
    const { role, metadata } = this.core;
    // A slave may have the only intact copy of a compacted queue.
    return role.isMaster && this.core.damagedQueues.list().length > 0 ? undefined : metadata.historyId;
  }

  objectionToFounding(): Promise<string | undefined> {
    return this.classicMaster.objection();
  }

  identified(id: number): void {
    // Also after a return to classic mode: this broker may itself be the master at the next upgrade.
    this.classicMaster.forget();
    this.core.role.replicaId = id;
  }

  async becomeMaster(epoch: number, mastership: Scope): Promise<void> {
    const change = this.beginChange(mastership);
    if (!this.core.role.isMaster) this.scope?.end();
    this.core.admission.lead();

    const { role, store, metadataSync, topics, groups, offsets, registration, replication, metadataLog, host } =
      this.core;
    metadataSync.stop();

    // Dispatch all confirmed messages first, so that consumers never see a queue shrink.
    await change.wait(this.whenConfirmedIsDispatched());
    await change.wait(this.inheritedDeletions.lead());
    await this.prepareMetadata(change);
    change.throwIfEnded();
    await change.wait(this.offsetClamp.beforeLeading());
    change.throwIfEnded();
    if (this.core.lostOffsets.areLost) await change.wait(this.core.lostOffsets.recover(mastership));
    for (const one of this.lifecycleHooks) if (one.beforeLead !== undefined) await change.wait(one.beforeLead(change));
    change.throwIfEnded();

    metadataSync.hasProgress = true;
    Object.assign(role, { current: 'master', brokerId: 0, epoch, masterAddress: '' });
    store.fence(false);
    for (const table of [topics, groups, offsets]) table.enterEpoch(epoch);
    this.lead(mastership);
    registration.activate();

    // Hooks may have created rows, such as the first user, that the first request needs.
    if (replication === undefined) await metadataLog.whenApplied();
    host.log.info({ epoch }, 'this broker is master');
    // No other replica could be elected while this one was draining its clients.
    if (this.isStopping) void this.core.group.stepDown?.(TRANSFER_TIMEOUT_MS);
  }

  async becomeSlave(masterId: number, masterAddress: string, epoch: number): Promise<void> {
    const { role, store, metadataSync, registration, replication, host } = this.core;
    store.fence(true);
    const knowsMaster = masterAddress !== '';
    const current = knowsMaster ? 'slave' : 'none';
    Object.assign(role, { current, brokerId: role.replicaId, epoch, masterAddress, inSync: [] });
    this.follow();
    // With a controller, the sync starts in `beforeTransfer`.
    if (knowsMaster && replication === undefined) void metadataSync.follow(masterAddress);
    else if (metadataSync.master !== masterAddress) metadataSync.stop();
    if (knowsMaster) {
      this.scope = new Scope(host, `a slave of ${masterAddress}`);
      this.core.admission.follow(masterAddress, this.scope);
      this.inheritedDeletions.follow(masterAddress, this.scope);
      this.warnOfLoss(2);
    }
    registration.activate();
    host.log.info(
      { epoch, masterId, masterAddress },
      knowsMaster ? 'this broker is slave' : 'this broker waits for a master',
    );
  }

  syncStateSetChanged(ids: readonly number[]): void {
    this.core.role.inSync = ids;
    this.core.rejoinHold.syncStateSetChanged(ids);
    this.warnOfLoss(ids.length);
  }

  /** A broker's file does not say whether it has replicas, so this cannot be checked at the start. */
  private warnOfLoss(knownReplicas: number): void {
    const { config, host } = this.core;
    if (this.hasWarnedOfLoss || !config.enableControllerMode || config.asyncLearner) return;
    if (durabilityAdvice(config, knownReplicas).length === 0) return;
    this.hasWarnedOfLoss = true;
    host.log.warn({}, 'a failover can lose acknowledged messages: set allAckInSyncStateSet=true');
  }

  withdrawnChanged(isWithdrawn: boolean): void {
    this.core.registration.setWithdrawn(isWithdrawn);
  }

  async beforeTransfer(masterAddress: string, epoch: number, scope: Scope): Promise<void> {
    const { metadataSync } = this.core;
    scope.throwIfEnded();
    await scope.wait(this.offsetClamp.beforeFollowing(masterAddress, epoch, () => metadataSync.forgetProgress()));
    scope.throwIfEnded();
    await metadataSync.follow(masterAddress, scope);
  }

  /**
   * Tables that do not derive from the log, such as those polled from a Java master, become the base for records under
   * a new key. That invalidates all earlier records and makes every slave fetch a snapshot.
   */
  private async prepareMetadata(change: Scope): Promise<void> {
    change.throwIfEnded();
    const { host, store, topics, metadata, metadataApplier, snapshots } = this.core;
    const { isRestricted } = snapshots.access;
    metadataApplier.catchUp();
    metadata.limitTo(store.log.maxOffset());
    if (metadata.key?.isRestricted === isRestricted) return;
    metadata.dropKey();
    // An empty log begins a new history, even if the tables were copied from another group.
    if (metadata.historyId === undefined || store.log.maxOffset() === 0) {
      metadata.historyId = host.random.bytes(8).toString('hex');
    }
    metadata.apply(topics.updates(recoverTopics(store, topics, metadata.position)), store.log.maxOffset());
    await change.wait(metadata.flush());
    change.throwIfEnded();
    metadata.setKey(generateKey(host, isRestricted));
    host.log.info({ position: metadata.position }, 'started the metadata log from the current tables');
  }

  /**
   * A master's log shrinks only when a failed write discards appends. Capabilities count those as done (a delayed
   * message as delivered, a transaction as ended), so they rebuild their state from the log, as after an election.
   */
  private async restartAsMaster(): Promise<void> {
    const { role, store, host } = this.core;
    const mastership = this.mastership as Scope;
    this.stopLeading();
    const change = this.beginChange(mastership);
    try {
      await change.wait(this.whenConfirmedIsDispatched());
      await change.wait(this.offsetClamp.beforeLeading());
      change.throwIfEnded();
      role.current = 'master';
      store.fence(false);
      this.lead(mastership);
    } catch (error) {
      if (change.hasEnded) return;
      host.log.error({ ...errorFields(error) }, 'failed to resume as master after a write failure; retrying');
      change.timers.after(RESTART_RETRY_MS, () => void this.restartAsMaster());
    }
  }

  /**
   * Waiting for an unconfirmed record too would be a deadlock: a slave may be needed to confirm it, and a slave copies
   * the log only after a master has responded to its request for the tables.
   */
  private whenConfirmedIsDispatched(): Promise<void> {
    const { store } = this.core;
    return store.whenDispatched(store.log.confirmedEnd());
  }

  private beginChange(mastership: Scope): Scope {
    // A takeover that fails in a hook has already enabled writes.
    if (mastership !== this.mastership) mastership.onEnd(() => this.core.role.isMaster && this.stopLeading());
    this.mastership = mastership;
    this.change?.end();
    this.change = mastership.child('becoming master');
    return this.change;
  }

  private lead(mastership: Scope): void {
    const { epoch } = this.core.role;
    this.scope?.end();
    this.scope = mastership.child(`master of epoch ${epoch}`);
    this.core.rejoinHold.begin(this.scope, this.core.role.inSync);
    this.core.state.lead(this.scope);
    for (const one of this.lifecycleHooks) one.lead?.(epoch, this.scope);
    this.events.announce(this.core.role);
  }

  private stopLeading(): void {
    Object.assign(this.core.role, { current: 'none', masterAddress: '' });
    this.core.store.fence(true);
    this.follow();
  }

  private follow(): void {
    this.change?.end();
    this.scope?.end();
    this.core.metadataLog.stepDown();
    this.core.snapshots.stop();
    this.core.state.follow();
    for (const one of this.lifecycleHooks) one.follow?.();
    this.events.announce(this.core.role);
  }
}
