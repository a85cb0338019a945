import {
  alterSyncStateSet,
  applyEvent,
  automaticElection,
  brokenInvariant,
  decideElection,
  passOverCommand,
  requestedElection,
  type ElectionRequest,
  markStale,
  registerBroker,
  staleReplicas,
  withoutIneligible,
  type ReplicaGroupState,
  type Decision,
  type LiveView,
} from '@batonmq/controller/internals';
import type { Proposal } from '@batonmq/broker-ha/internals';
import { reportOf, replicaOf, type Bounds, type Report, type State } from './state';

const CLUSTER = 'cluster';
const GROUP = 'group';
const MAX_CACHED_RESULTS = 1_000_000;

/** The controller's decisions. A test replaces them to show that the search finds a bug. */
export interface ControllerRules {
  readonly decideElection: typeof decideElection;
  readonly staleReplicas: typeof staleReplicas;
  registerBroker(group: ReplicaGroupState, command: Parameters<typeof registerBroker>[1], report: Report): Decision;
}

export const PRODUCTION_RULES: ControllerRules = { decideElection, staleReplicas, registerBroker };

/** The group after a request, and the response code. */
export interface Result {
  readonly group: ReplicaGroupState;
  readonly code: number | undefined;
  /** The request has caused an election that the controller knows may lose confirmed records. */
  readonly isForced: boolean;
}

/** Runs the production controller core on the heartbeats of a `State`. Equal groups are one object. */
export class ControllerModel {
  private readonly groups = new Map<string, ReplicaGroupState>();
  private readonly ids = new Map<ReplicaGroupState, number>();
  private readonly results = new Map<string, Result>();
  private readonly ackReplicas: number | undefined;
  private readonly unclean: boolean;

  constructor(
    { rule, unclean = false }: Bounds,
    private readonly rules: ControllerRules,
  ) {
    this.unclean = unclean;
    this.ackReplicas = rule.allAckInSyncStateSet ? undefined : rule.inSyncReplicas;
  }

  /** All replicas are in sync, and the first is master. */
  initialGroup(ids: readonly number[]): ReplicaGroupState {
    const { ackReplicas } = this;
    const registrationOf = (brokerId: number) => ({
      brokerId,
      address: '',
      registerCheckCode: '',
      acceptsElections: true,
      ackReplicas,
    });
    return this.share({
      clusterName: CLUSTER,
      brokerName: GROUP,
      highestBrokerId: ids.length,
      replicas: new Map(ids.map((id) => [id, registrationOf(id)])),
      masterBrokerId: 1,
      masterEpoch: 1,
      syncStateSet: ids,
      syncStateSetEpoch: 1,
      everInSync: ids,
      phase: { kind: 'serving' },
      lastMaster: { brokerId: 1, epoch: 1, ackReplicas },
    });
  }

  idOf(group: ReplicaGroupState): number {
    return this.ids.get(group) as number;
  }

  /** @param favourite the heartbeats are so old that no running replica seems to have more than this one */
  elect(state: State, favourite?: number): Result {
    return this.once(state, `elect ${favourite}`, () => {
      const command = automaticElection(state.group, this.view(state, favourite), this.unclean);
      return command && this.rules.decideElection(state.group, command);
    });
  }

  passOver(state: State): Result {
    const { group } = state;
    return this.once(state, 'pass over', () =>
      this.rules.decideElection(group, passOverCommand(group, this.view(state))),
    );
  }

  request(state: State, request: Partial<ElectionRequest> & { brokerId: number }): Result {
    return this.once(state, JSON.stringify(request), () => {
      const live = request.isUnfit === true ? markUnfit(this.view(state), request.brokerId) : this.view(state);
      const context = { unclean: this.unclean, live };
      const command = requestedElection({ brokerName: GROUP, designateElect: false, ...request }, context);
      return this.rules.decideElection(state.group, command);
    });
  }

  register(state: State, brokerId: number): Result {
    const report = reportOf(replicaOf(state, brokerId));
    return this.once(state, `register ${brokerId} ${report.hasLostTail}`, () => {
      const identity = { brokerName: GROUP, brokerId, brokerAddress: '', acceptsElections: true };
      const command = {
        kind: 'registerBroker',
        ...identity,
        ackReplicas: this.ackReplicas,
        live: this.view(state),
      } as const;
      return this.rules.registerBroker(state.group, command, report);
    });
  }

  alter(state: State, masterBrokerId: number, proposal: Proposal): Result {
    const {
      masterEpoch,
      ids: syncStateSet,
      baseSetEpoch: syncStateSetEpoch,
      heldConfirmOffset,
      syncedOffset,
    } = proposal;
    return this.once(
      state,
      `alter ${masterBrokerId} ${masterEpoch} ${syncStateSet} ${syncStateSetEpoch} ${heldConfirmOffset} ${syncedOffset}`,
      () => {
        const change = {
          masterBrokerId,
          masterEpoch,
          syncStateSet,
          syncStateSetEpoch,
          heldConfirmOffset,
          syncedOffset,
        };
        const command = { kind: 'alterSyncStateSet', brokerName: GROUP, ...change, live: this.view(state) } as const;
        return alterSyncStateSet(state.group, withoutIneligible(state.group, command));
      },
    );
  }

  /** Many states look the same to the controller, so decisions are cached. */
  private once(state: State, request: string, decide: () => Decision | undefined): Result {
    let key = `${this.idOf(state.group)} ${request}`;
    for (const replica of state.replicas) {
      const { seenAs } = replica;
      const report = seenAs === 'alive' ? reportOf(replica) : seenAs;
      if (typeof report === 'string') {
        key += report;
      } else {
        key += `|${report.epoch} ${report.maxOffset}${report.acknowledgedOffset}${report.assignedEpoch}${report.hasLostTail}${report.sinceRestartMs}`;
      }
    }
    let result = this.results.get(key);
    if (result === undefined) {
      if (this.results.size >= MAX_CACHED_RESULTS) this.results.clear();
      result = this.apply(state.group, decide());
      this.results.set(key, result);
    }
    return result;
  }

  private view({ group, replicas }: State, favourite?: number): LiveView {
    const limit = replicas.find(({ id }) => id === favourite)?.log.length ?? Infinity;
    const alive = replicas.flatMap((replica) => {
      const { id: brokerId, seenAs } = replica;
      if (seenAs === 'lost' || seenAs === 'unknown') return [];
      const report = seenAs === 'alive' ? reportOf(replica) : seenAs;
      // The log of a restarted replica has not changed since its registration.
      const maxOffset = report.sinceRestartMs === undefined ? Math.min(report.maxOffset, limit) : report.maxOffset;
      return [
        { ...report, maxOffset, clusterName: CLUSTER, brokerId, electionPriority: brokerId === favourite ? 0 : 1 },
      ];
    });
    const lost = replicas
      .filter(({ seenAs }) => seenAs === 'lost')
      .map(({ id }) => ({ clusterName: CLUSTER, brokerId: id }));
    const view = { alive, lost, isInGracePeriod: replicas.some(({ seenAs }) => seenAs === 'unknown') };
    return markStale(
      view,
      this.rules.staleReplicas(group, view, (id) => alive.find(({ brokerId }) => brokerId === id)),
    );
  }

  private apply(before: ReplicaGroupState, decision: Decision | undefined): Result {
    let group = before;
    for (const event of decision?.events ?? []) {
      const next = applyEvent(group, event) as ReplicaGroupState;
      const broken = brokenInvariant(group, next);
      if (broken !== undefined) throw new Error(`the controller rejects its own event ${event.kind}: ${broken}`);
      group = next;
    }
    const isForced =
      decision?.events.some((event) => event.kind === 'masterElected' && event.ground === 'forced') === true;
    return { isForced, group: group === before ? group : this.share(group), code: decision?.outcome.code };
  }

  private share(group: ReplicaGroupState): ReplicaGroupState {
    const { masterBrokerId, masterEpoch, syncStateSet, syncStateSetEpoch, phase, lastMaster, eligible, lossyEpoch } =
      group;
    const key = JSON.stringify([
      masterBrokerId,
      masterEpoch,
      syncStateSet,
      syncStateSetEpoch,
      phase,
      lastMaster,
      eligible,
      lossyEpoch,
      group.unprovenEpoch,
    ]);
    const known = this.groups.get(key);
    if (known !== undefined) return known;
    this.groups.set(key, group);
    this.ids.set(group, this.ids.size);
    return group;
  }
}

function markUnfit(live: LiveView, brokerId: number): LiveView {
  const alive = live.alive.map((one) => (one.brokerId === brokerId ? { ...one, unfit: 'unreachable' } : one));
  return { ...live, alive };
}
