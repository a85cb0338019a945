// How a broker that is being stopped, or is unfit, gives up the master role (docs/replication.md, "Planned stops").
//
// Other replicas may be stopping at the same moment, and an election makes its winner the only member of the
// SyncStateSet. A winner that simply exited would therefore leave no candidate. So a stopping broker completes any
// takeover that it has begun, waits for a replica that stays to join its set, and only then resigns. It remains
// connected to the controllers until its successor serves, because the election may need its report.
import type { Host } from '@batonmq/host';
import type { ControllerSession } from '../controller/controller-session';
import type { ReplicaAddresses } from '../controller/replica-addresses';
import { LOST_PROPOSAL_MS } from '../core/sync-state-set';
import type { ReplicaLog } from '../replica-log';
import type { HaClient } from '../replication/ha-client';
import type { Mastership } from './mastership';
import type { RoleChanger } from './role-changer';

interface HandoverDeps {
  readonly log: ReplicaLog;
  readonly roles: RoleChanger;
  readonly session: ControllerSession;
  readonly client: HaClient;
  readonly replicas: ReplicaAddresses;
}

const CHECK_INTERVAL_MS = 5;
/** How often the controllers are asked which replicas stay, or asked again for an election. */
const REQUEST_INTERVAL_MS = 100;
/** How long a handover waits, in all, for this broker's own takeover and for a successor to join the set. */
const SUCCESSOR_WAIT_MS = 4500;
/** How long a master keeps reporting after its resignation. The controller passes over a silent successor after 5 s. */
const ELECTION_WAIT_MS = 7500;
/** How long an unfit master pauses for its members. It can try again later, and pops pause too. */
const UNFIT_DRAIN_MS = 1000;

export class Handover {
  /** A broker that has resigned stays out of the SyncStateSet, which it would soon leave again. */
  hasResigned = false;
  private isStopping = false;
  private running: Promise<boolean> | undefined;
  /** The epoch in which a handover has timed out. Another attempt would only prolong the stop. */
  private failedEpoch: number | undefined;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly deps: HandoverDeps,
  ) {}

  /** See `ReplicaGroup.stepDown`. Concurrent callers share one attempt. */
  stepDown(limitMs: number): Promise<boolean> {
    this.isStopping = true;
    this.deps.session.announceStop();
    this.running ??= this.run(limitMs).finally(() => {
      this.running = undefined;
    });
    return this.running;
  }

  /** See `ReplicaGroup.retire`. */
  async retire(limitMs: number): Promise<void> {
    const { roles, session } = this.deps;
    await this.stepDown(limitMs);
    roles.retire();
    const { mastership } = roles;
    if (mastership === undefined || !mastership.set.hasConnectedSlave || mastership.isPaused) return;
    // The members are stopping too, and any of them may be the first to start again.
    if (await this.drain(mastership, limitMs)) session.announceStop('transfer');
  }

  /** Tries once to give the role to a fit replica. This broker then follows it, or else resumes. Never rejects. */
  async resignAsUnfit(mastership: Mastership): Promise<void> {
    if (this.isStopping || mastership.isPaused) return;
    const { session } = this.deps;
    const { masterEpoch } = mastership.set;
    const isReplicated = await this.drain(mastership, UNFIT_DRAIN_MS);
    if (mastership.scope.hasEnded) return;
    if (isReplicated) {
      if ((await session.resign(masterEpoch, true)) === 'replaced') return;
      // The request may still be applied, and any member may then be elected. So all of them need what follows.
      session.suspendLease(LOST_PROPOSAL_MS);
    }
    // A stop that has begun meanwhile needs the pause for its own resignation.
    if (!this.hasResigned) mastership.isPaused = false;
    this.host.log.warn({ epoch: masterEpoch }, 'the handover has failed; resuming as master');
  }

  private async run(limitMs: number): Promise<boolean> {
    const { roles } = this.deps;
    if (roles.electedEpoch === undefined || roles.electedEpoch === this.failedEpoch) return false;
    const endMs = this.now() + SUCCESSOR_WAIT_MS;
    // The role comes back if the successor stops or fails before it serves.
    while (roles.electedEpoch !== undefined && this.now() < endMs) {
      const successor = await this.findSuccessor();
      if (successor === 'none') return false;
      if (successor === 'member' && roles.mastership !== undefined) await this.resign(roles.mastership, limitMs);
      await this.until(() => roles.electedEpoch === undefined, REQUEST_INTERVAL_MS);
    }
    this.failedEpoch = roles.electedEpoch;
    const { epoch } = roles.own;
    if (this.hasSuccessor) this.host.log.info({ epoch }, 'leadership transferred');
    else this.host.log.warn({ epoch }, 'no successor has taken over; the group may be left without a master');
    return this.hasSuccessor;
  }

  /** Whether a replica that stays is in the SyncStateSet, may yet join it, or does not exist. */
  private async findSuccessor(): Promise<'member' | 'awaited' | 'none'> {
    const { roles, replicas, session } = this.deps;
    const staying = await replicas.staying();
    const isOther = (id: number): boolean => id !== session.brokerId;
    if (staying?.some(isOther) === false) return 'none';
    if (roles.own.role !== 'master') return 'awaited';
    const members = roles.mastership?.set.ids.filter(isOther) ?? [];
    if (staying !== undefined) return members.some((id) => staying.includes(id)) ? 'member' : 'awaited';
    // No controller responds. A master without slaves does not wait for one.
    if (roles.mastership?.set.hasConnectedSlave !== true) return 'none';
    return members.length > 0 ? 'member' : 'awaited';
  }

  private async resign(mastership: Mastership, limitMs: number): Promise<void> {
    const { session } = this.deps;
    const { masterEpoch } = mastership.set;
    this.hasResigned = true;
    const isReplicated = await this.drain(mastership, limitMs);
    if (isReplicated) session.announceStop('transfer');
    const outcome = isReplicated ? await session.resign(masterEpoch) : 'unsupported';
    // A request that has timed out may still have been applied, which the next poll shows.
    if (outcome === 'failed') await this.until(() => mastership.scope.hasEnded, REQUEST_INTERVAL_MS);
    if (outcome === 'failed' && !mastership.scope.hasEnded) return;
    // The controllers then replace this broker as if it had died.
    if (outcome === 'unsupported') session.suspendHeartbeats(isReplicated ? 'transfer' : 'stop');
    await this.reportUntilReplaced(masterEpoch);
  }

  private async reportUntilReplaced(masterEpoch: number): Promise<void> {
    const { roles, replicas } = this.deps;
    const isOver = (): boolean => this.hasSuccessor || (roles.electedEpoch ?? 0) > masterEpoch;
    const endMs = this.now() + ELECTION_WAIT_MS;
    do {
      await this.until(isOver, REQUEST_INTERVAL_MS);
    } while (!isOver() && this.now() < endMs && (await replicas.staying())?.length !== 0);
  }

  /** A broker tells its HA address only once its election is final. */
  private get hasSuccessor(): boolean {
    return this.deps.roles.own.role === 'slave' && this.deps.client.currentLink !== undefined;
  }

  /**
   * Pauses sends, and lets those in progress finish. Any member may be elected, so all of them need the whole log.
   * @returns whether they have it
   */
  private async drain(mastership: Mastership, limitMs: number): Promise<boolean> {
    const { log } = this.deps;
    mastership.isPaused = true;
    const lagBytes = (): number => (mastership.scope.hasEnded ? 0 : log.maxOffset() - mastership.set.replicatedToAll());
    const isDurable = (): boolean => (log.durableOffset?.() ?? Infinity) >= log.maxOffset();
    await this.until(() => lagBytes() <= 0 && mastership.waiting === 0 && isDurable(), limitMs);
    if (lagBytes() <= 0) return true;
    this.host.log.warn({ lagBytes: lagBytes() }, 'not all in-sync replicas have caught up for the handover');
    return false;
  }

  private async until(condition: () => boolean, limitMs: number): Promise<void> {
    const endMs = this.now() + limitMs;
    while (!condition() && this.now() < endMs) {
      await new Promise<void>((resolve) => void this.host.timers.after(CHECK_INTERVAL_MS, resolve));
    }
  }

  private now(): number {
    return this.host.clock.monotonicMs();
  }
}
