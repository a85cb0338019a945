import { alterSyncStateSet } from '../src/core/alter-sync-state-set';
import {
  brokenInvariant,
  hasFinalMaster,
  type ReplicaGroupState,
  type RegisteredReplica,
} from '../src/core/replica-group-state';
import { cleanBrokerData } from '../src/core/clean-broker-data';
import type { Decision } from '../src/core/decision';
import { decideElection, passOverCommand } from '../src/core/elect-master';
import { requestedElection, type ElectionRequest } from '../src/core/requested-election';
import { ElectionHistory } from '../src/core/election-history';
import { applyEvent } from '../src/core/event';
import type { LiveBroker, LiveView } from '../src/core/live-view';
import { registerBroker } from '../src/core/register-broker';
import { decodeSnapshot, encodeSnapshot } from '../src/core/snapshot';
import { markStale, staleReplicas } from '../src/core/stale-replicas';
import { addressOf, groupState, CLUSTER, NAME } from './group-states';

/**
 * The reports of the live brokers, by id. A number is a final log end; in brackets, one that predates the present
 * election.
 */
export type Ends = Record<number, number | [number] | Partial<LiveBroker>>;

/** The fields of a request. `unclean` is the controller's key, and `isForced` the operator's option. */
type Asked = Partial<ElectionRequest> & { readonly isForced?: boolean };

/** The report of a broker that has just registered. */
export const restarted = (maxOffset: number, sinceRestartMs = 0) => ({ maxOffset, sinceRestartMs });
export const lostPower = (maxOffset: number, sinceRestartMs = 0) => ({ maxOffset, sinceRestartMs, hasLostTail: true });

/** The `ackReplicas` of brokers with `allAckInSyncStateSet=true`: every member must have a message. */
export const ALL_ACK = undefined;

/** BatonMQ brokers that are all in sync, with broker 1 as master of epoch 2. Each request checks the invariants. */
export class Group {
  state: ReplicaGroupState;

  /**
   * @param ackReplicas how many replicas must have a message before it is acknowledged, or `ALL_ACK`
   * @param size the number of brokers, whose ids begin at 1
   * @param changes how single brokers differ, by id
   */
  constructor(
    private readonly ackReplicas: number | undefined,
    size = 3,
    changes: Record<number, Partial<RegisteredReplica>> = {},
  ) {
    const ids = Array.from({ length: size }, (_, at) => at + 1);
    const state = groupState({ replicas: ids, syncStateSet: ids, lastMaster: { brokerId: 1, ackReplicas, epoch: 2 } });
    const replicas = [...state.replicas.values()].map((replica) => ({
      ...replica,
      acceptsElections: true,
      ackReplicas,
      ...changes[replica.brokerId],
    }));
    this.state = { ...state, replicas: new Map(replicas.map((replica) => [replica.brokerId, replica])) };
  }

  get master(): number | undefined {
    return this.state.masterBrokerId;
  }

  /** The master, once its election is final. */
  get serving(): number | undefined {
    return hasFinalMaster(this.state) ? this.master : undefined;
  }

  view(ends: Ends): LiveView {
    const alive = Object.entries(ends).map(([id, end]) => ({
      clusterName: CLUSTER,
      brokerId: Number(id),
      epoch: 2,
      maxOffset: 100,
      electionPriority: Number(id),
      assignedEpoch: Array.isArray(end) ? 2 : this.state.masterEpoch,
      ...(typeof end === 'number' ? { maxOffset: end } : Array.isArray(end) ? { maxOffset: end[0] } : end),
    }));
    const view = { alive, lost: [], isInGracePeriod: false };
    return markStale(
      view,
      staleReplicas(this.state, view, (id) => alive.find(({ brokerId }) => brokerId === id)),
    );
  }

  elect(ends: Ends, { unclean = false, isForced, ...more }: Asked = {}): Decision {
    const request = { brokerName: NAME, brokerId: -1, designateElect: false, unclean: isForced, ...more };
    return this.apply(decideElection(this.state, requestedElection(request, { unclean, live: this.view(ends) })));
  }

  passOver(ends: Ends): Decision {
    return this.apply(decideElection(this.state, passOverCommand(this.state, this.view(ends))));
  }

  accept(ends: Ends, more: Asked = {}): Decision {
    return this.elect(ends, { brokerId: this.master ?? -1, acceptedEpoch: this.state.masterEpoch, ...more });
  }

  decline(ends: Ends, more: Asked = {}): Decision {
    return this.elect(ends, { brokerId: this.master ?? -1, declinedEpoch: this.state.masterEpoch, ...more });
  }

  /** An election and its acceptance. @returns the master, if its election is final */
  failOver(ends: Ends): number | undefined {
    this.elect(ends);
    this.accept(ends);
    return this.state.masterEpoch > 2 ? this.serving : undefined;
  }

  register(brokerId: number, ends: Ends = {}, isInGracePeriod = false): Decision {
    const identity = { brokerName: NAME, brokerId, brokerAddress: addressOf(brokerId), acceptsElections: true };
    const live = { ...this.view(ends), isInGracePeriod };
    return this.apply(
      registerBroker(this.state, { kind: 'registerBroker', ...identity, ackReplicas: this.ackReplicas, live }),
    );
  }

  alter(ids: number[], heldConfirmOffset?: number): Decision {
    const { masterBrokerId = -1, masterEpoch, syncStateSetEpoch } = this.state;
    const proposal = {
      brokerName: NAME,
      masterBrokerId,
      masterEpoch,
      syncStateSet: ids,
      syncStateSetEpoch,
      heldConfirmOffset,
      syncedOffset: ids.length < this.state.syncStateSet.length ? 100 : undefined,
    };
    const live = this.view(Object.fromEntries(ids.map((id) => [id, 100])));
    return this.apply(alterSyncStateSet(this.state, { kind: 'alterSyncStateSet', ...proposal, live }));
  }

  clean(ids: number[]): Decision {
    const command = { brokerName: NAME, brokerIds: ids.join(';'), cleanLivingBroker: false, live: this.view({}) };
    return this.apply(cleanBrokerData(this.state, { kind: 'cleanBrokerData', ...command }));
  }

  /** Replaces the group by what a snapshot restores. */
  restoreFromSnapshot(): ReplicaGroupState {
    const content = {
      groups: new Map([[NAME, this.state]]),
      elections: new ElectionHistory(),
      cleaned: new Set<string>(),
    };
    this.state = decodeSnapshot(encodeSnapshot(content)).groups.get(NAME) as ReplicaGroupState;
    return this.state;
  }

  private apply(decision: Decision): Decision {
    for (const event of decision.events) {
      const next = applyEvent(this.state, event) as ReplicaGroupState;
      expect(brokenInvariant(this.state, next)).toBeUndefined();
      this.state = next;
    }
    return decision;
  }
}
