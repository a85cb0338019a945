// How a broker that is being stopped gives up the master role (docs/internals/replication.md, "Planned stops").
//
// Other replicas may be stopping at the same moment, and an election makes its winner the only member of the
// SyncStateSet. A winner that simply exited would therefore leave no candidate. So a stopping broker completes any
// takeover that it has begun, waits for a replica that stays to join its set, and only then resigns. It remains
// connected to the controllers until its successor serves, because the election may need its report.
import type { Host } from '@batonmq/host';
import type { ControllerSession } from '../controller/controller-session';
import type { ReplicaAddresses } from '../controller/replica-addresses';
import { groupStopPlan, stopPlan } from '../core/handover-machine';
import type { HaClient } from '../replication/ha-client';
import type { Handover } from './handover';
import type { Mastership } from './mastership';
import type { RoleChanger } from './role-changer';
import { waitUntil } from './wait-until';

interface PlannedStopDeps {
  readonly handover: Handover;
  readonly roles: RoleChanger;
  readonly session: ControllerSession;
  readonly client: HaClient;
  readonly replicas: ReplicaAddresses;
}

/** How often the controllers are asked which replicas stay, or asked again for an election. */
const REQUEST_INTERVAL_MS = 100;
/** How long a stop waits, in all, for this broker's own takeover and for a successor to join the set. */
const SUCCESSOR_WAIT_MS = 4500;
/** How long a master keeps reporting after its resignation. The controller passes over a silent successor after 5 s. */
const ELECTION_WAIT_MS = 7500;

export class PlannedStop {
  /** A broker that has resigned stays out of the SyncStateSet, which it would soon leave again. */
  hasResigned = false;
  hasBegun = false;
  private running: Promise<boolean> | undefined;
  /** The epoch in which a handover has timed out. Another attempt would only prolong the stop. */
  private failedEpoch: number | undefined;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly deps: PlannedStopDeps,
  ) {}

  /** See `ReplicaGroup.stepDown`. Concurrent callers share one attempt. */
  stepDown(limitMs: number): Promise<boolean> {
    this.hasBegun = true;
    this.deps.session.announceStop();
    this.running ??= this.run(limitMs).finally(() => {
      this.running = undefined;
    });
    return this.running;
  }

  /** See `ReplicaGroup.retire`. */
  async retire(limitMs: number): Promise<void> {
    const { roles, session, handover } = this.deps;
    await this.stepDown(limitMs);
    roles.retire();
    const { mastership } = roles;
    if (mastership?.set.hasConnectedSlave !== true || (this.hasResigned && mastership.isPaused)) return;
    await handover.run(mastership, groupStopPlan(limitMs), () => session.announceStop('transfer'));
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
      await waitUntil(this.host, () => roles.electedEpoch === undefined, REQUEST_INTERVAL_MS);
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
    const { session, handover } = this.deps;
    const { masterEpoch } = mastership.set;
    this.hasResigned = true;
    const outcome = await handover.run(mastership, stopPlan(limitMs), () => session.announceStop('transfer'));
    if (outcome !== 'paused') await this.reportUntilReplaced(masterEpoch);
  }

  private async reportUntilReplaced(masterEpoch: number): Promise<void> {
    const { roles } = this.deps;
    const isOver = (): boolean => this.hasSuccessor || (roles.electedEpoch ?? 0) > masterEpoch;
    const endMs = this.now() + ELECTION_WAIT_MS;
    do {
      await waitUntil(this.host, isOver, REQUEST_INTERVAL_MS);
    } while (!isOver() && this.now() < endMs && (await this.mayBeReplaced()));
  }

  /** If no controller responds and the slaves have gone too, the whole group is being stopped. */
  private async mayBeReplaced(): Promise<boolean> {
    const { roles, replicas } = this.deps;
    const staying = await replicas.staying();
    return staying === undefined ? roles.mastership?.set.hasConnectedSlave !== false : staying.length > 0;
  }

  /** A broker tells its HA address only once its election is final. */
  private get hasSuccessor(): boolean {
    return this.deps.roles.own.role === 'slave' && this.deps.client.currentLink !== undefined;
  }

  private now(): number {
    return this.host.clock.monotonicMs();
  }
}
