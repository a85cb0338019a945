import { ResponseCode, type ExtFields } from '@batonmq/remoting';
import { hasFinalMaster, type ReplicaGroupState } from './replica-group-state';
import type { Event } from './event';

/** The response to a request. `code` is a `ResponseCode`; `body` is a JSON value. */
export interface Outcome {
  /** A `ResponseCode` of `@batonmq/remoting`. */
  readonly code: number;
  readonly remark?: string | undefined;
  readonly header?: ExtFields | undefined;
  readonly body?: unknown;
}

/** The response and the state changes of a command. Without events, nothing needs to be replicated. */
export interface Decision {
  readonly outcome: Outcome;
  readonly events: readonly Event[];
}

export function succeed(outcome: Omit<Outcome, 'code'>, ...events: Event[]): Decision {
  return { outcome: { code: ResponseCode.SUCCESS, ...outcome }, events };
}

export function reject(code: number, remark: string, header?: ExtFields): Decision {
  return { outcome: { code, remark, header }, events: [] };
}

/** RocketMQ's SyncStateSet body (controller.md 3). `eligibleReplicas` tells a BatonMQ master to confirm nothing. */
export function syncStateSetBody(
  group: Pick<ReplicaGroupState, 'syncStateSet' | 'syncStateSetEpoch' | 'phase' | 'eligible'>,
) {
  const { syncStateSet, syncStateSetEpoch, phase, eligible } = group;
  return {
    syncStateSet,
    syncStateSetEpoch,
    ...(eligible && hasFinalMaster({ phase }) && { eligibleReplicas: eligible.ids }),
  };
}
