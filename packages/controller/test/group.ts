import { alterSyncStateSet } from '../src/core/alter-sync-state-set';
import { brokenInvariant, hasFinalMaster, type BrokerSet, type Member } from '../src/core/broker-set';
import { cleanBrokerData } from '../src/core/clean-broker-data';
import type { ElectMasterCommand } from '../src/core/command';
import type { Decision } from '../src/core/decision';
import { decideElection } from '../src/core/elect-master';
import { ElectionHistory } from '../src/core/election-history';
import { applyEvent } from '../src/core/event';
import type { LiveBroker, LiveView } from '../src/core/live-view';
import { registerBroker } from '../src/core/register-broker';
import { decodeSnapshot, encodeSnapshot } from '../src/core/snapshot';
import { markStale, staleReplicas } from '../src/core/stale-replicas';
import { addressOf, brokerSet, CLUSTER, NAME } from './sets';

/**
 * The reports of the live brokers, by id. A number is a final log end; in brackets, one that predates the present
 * election.
 */
export type Ends = Record<number, number | [number] | Partial<LiveBroker>>;

/** The report of a broker that has just registered. */
export const restarted = (maxOffset: number, sinceRestartMs = 0) => ({ maxOffset, sinceRestartMs });
export const lostPower = (maxOffset: number, sinceRestartMs = 0) => ({ maxOffset, sinceRestartMs, hasLostTail: true });

/** BatonMQ brokers that are all in sync, with broker 1 as master of epoch 2. Each request checks the invariants. */
export class Group {
  set: BrokerSet;

  constructor(
    private readonly ackReplicas: number | undefined,
    size = 3,
    changes: Record<number, Partial<Member>> = {},
  ) {
    const ids = Array.from({ length: size }, (_, at) => at + 1);
    const set = brokerSet({ members: ids, syncStateSet: ids, lastMaster: { brokerId: 1, ackReplicas, epoch: 2 } });
    const members = [...set.members.values()].map((member) => ({
      ...member,
      confirmsMastership: true,
      ackReplicas,
      ...changes[member.brokerId],
    }));
    this.set = { ...set, members: new Map(members.map((member) => [member.brokerId, member])) };
  }

  get master(): number | undefined {
    return this.set.masterBrokerId;
  }

  /** The master, once its election is final. */
  get serving(): number | undefined {
    return hasFinalMaster(this.set) ? this.master : undefined;
  }

  view(ends: Ends): LiveView {
    const alive = Object.entries(ends).map(([id, end]) => ({
      clusterName: CLUSTER,
      brokerId: Number(id),
      epoch: 2,
      maxOffset: 100,
      electionPriority: Number(id),
      assignedEpoch: Array.isArray(end) ? 2 : this.set.masterEpoch,
      ...(typeof end === 'number' ? { maxOffset: end } : Array.isArray(end) ? { maxOffset: end[0] } : end),
    }));
    const view = { alive, lost: [], isInGracePeriod: false };
    return markStale(
      view,
      staleReplicas(this.set, view, (id) => alive.find(({ brokerId }) => brokerId === id)),
    );
  }

  elect(ends: Ends, more: Partial<ElectMasterCommand> = {}): Decision {
    const command = { brokerName: NAME, brokerId: -1, designateElect: false, unclean: false, ...more };
    return this.apply(decideElection(this.set, { kind: 'electMaster', ...command, live: this.view(ends) }));
  }

  confirm(ends: Ends, more: Partial<ElectMasterCommand> = {}): Decision {
    return this.elect(ends, { brokerId: this.master ?? -1, confirmedEpoch: this.set.masterEpoch, ...more });
  }

  decline(ends: Ends, more: Partial<ElectMasterCommand> = {}): Decision {
    return this.elect(ends, { brokerId: this.master ?? -1, declinedEpoch: this.set.masterEpoch, ...more });
  }

  /** An election and its confirmation. @returns the master, if its election is final */
  failOver(ends: Ends): number | undefined {
    this.elect(ends);
    this.confirm(ends);
    return this.set.masterEpoch > 2 ? this.serving : undefined;
  }

  register(brokerId: number, ends: Ends = {}, isInGracePeriod = false): Decision {
    const identity = { brokerName: NAME, brokerId, brokerAddress: addressOf(brokerId), confirmsMastership: true };
    const live = { ...this.view(ends), isInGracePeriod };
    return this.apply(
      registerBroker(this.set, { kind: 'registerBroker', ...identity, ackReplicas: this.ackReplicas, live }),
    );
  }

  alter(ids: number[], heldConfirmOffset?: number): Decision {
    const { masterBrokerId = -1, masterEpoch, syncStateSetEpoch } = this.set;
    const proposal = {
      brokerName: NAME,
      masterBrokerId,
      masterEpoch,
      syncStateSet: ids,
      syncStateSetEpoch,
      heldConfirmOffset,
      syncedOffset: ids.length < this.set.syncStateSet.length ? 100 : undefined,
    };
    const live = this.view(Object.fromEntries(ids.map((id) => [id, 100])));
    return this.apply(alterSyncStateSet(this.set, { kind: 'alterSyncStateSet', ...proposal, live }));
  }

  clean(ids: number[]): Decision {
    const command = { brokerName: NAME, brokerIds: ids.join(';'), cleanLivingBroker: false, live: this.view({}) };
    return this.apply(cleanBrokerData(this.set, { kind: 'cleanBrokerData', ...command }));
  }

  /** Replaces the set by what a snapshot restores. */
  restoreFromSnapshot(): BrokerSet {
    const content = { sets: new Map([[NAME, this.set]]), elections: new ElectionHistory(), cleaned: new Set<string>() };
    this.set = decodeSnapshot(encodeSnapshot(content)).sets.get(NAME) as BrokerSet;
    return this.set;
  }

  private apply(decision: Decision): Decision {
    for (const event of decision.events) {
      const next = applyEvent(this.set, event) as BrokerSet;
      expect(brokenInvariant(this.set, next)).toBeUndefined();
      this.set = next;
    }
    return decision;
  }
}
