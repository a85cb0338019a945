import type { Logger } from '@batonmq/host';
import type { Requests } from '@batonmq/protocol';
import { ResponseCode, type RequestHeader } from '@batonmq/remoting';
import { withoutIneligible } from '../core/alter-sync-state-set';
import type { Outcome } from '../core/decision';
import type { BrokerLiveness } from './broker-liveness';
import { isUnreachable, type ReachabilityDeps } from './is-unreachable';

export interface SyncStateSetDeps extends ReachabilityDeps {
  readonly liveness: BrokerLiveness;
  readonly log: Logger;
}

/**
 * Handles a master's request to change its SyncStateSet. New members are probed first: a member can be elected, so one
 * that does not exist at its registered address could make the group unavailable.
 */
export class SyncStateSetRequests {
  constructor(private readonly deps: SyncStateSetDeps) {}

  async alter(
    header: RequestHeader<typeof Requests.ControllerAlterSyncStateSet>,
    body: { syncStateSet: readonly number[]; syncStateSetEpoch: number },
  ): Promise<Outcome> {
    const { executor, machine, liveness } = this.deps;
    const { brokerName, masterBrokerId, masterEpoch, heldConfirmOffset, syncedOffset } = header;
    const { syncStateSet: requested, syncStateSetEpoch } = body;

    const reachable = await this.withoutUnreachable(brokerName, requested);
    const command = withoutIneligible(machine.groups.get(brokerName), {
      kind: 'alterSyncStateSet',
      brokerName,
      masterBrokerId,
      masterEpoch,
      syncStateSet: reachable,
      syncStateSetEpoch,
      heldConfirmOffset,
      syncedOffset,
      live: liveness.view(brokerName),
    });
    const outcome = await executor.decide(command);

    const isUnchanged = outcome.code === ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED;
    if (!isUnchanged || reachable.length === requested.length) return outcome;
    // Without the unreachable member, the proposal equals the current set. A master takes the code for "unchanged" as a
    // sign that its earlier proposal may have been applied, and its sends would keep waiting for that member.
    const remark = `a new member of [${requested}] is unreachable at its registered address`;
    return { ...outcome, code: ResponseCode.CONTROLLER_BROKER_NOT_ALIVE, remark };
  }

  /** The requested ids, without the new members that fail the probe. Current members are not probed. */
  private async withoutUnreachable(brokerName: string, requested: readonly number[]): Promise<number[]> {
    const members = this.deps.machine.groups.get(brokerName)?.syncStateSet ?? [];
    const failedProbes = await Promise.all(
      requested.map(async (id) => !members.includes(id) && (await isUnreachable(this.deps, brokerName, id))),
    );
    const unreachable = requested.filter((_, index) => failedProbes[index]);
    if (unreachable.length > 0) {
      this.deps.log.warn({ brokerName, unreachable }, 'not adding unreachable brokers to the SyncStateSet');
    }
    return requested.filter((id) => !unreachable.includes(id));
  }
}
