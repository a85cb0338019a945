import type { Timers } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import type { ControllerAdmin, ControllerMetadata } from './controller-admin';

/** How the controllers' states compare with that of one of them, at one index of their log. Lists hold addresses. */
export interface StateComparison {
  /** The leader, or without one the controller that has applied the most entries. */
  readonly reference: string;
  readonly hasLeader: boolean;
  readonly index: number;
  /** Includes the reference, unless it is `pending` itself. */
  readonly agreeing: readonly string[];
  readonly differing: readonly string[];
  /** They follow the reference, but have not told their state at that index in time. */
  readonly pending: readonly string[];
}

interface Responding {
  readonly address: string;
  readonly metadata: ControllerMetadata;
}

/** A follower learns of a commit with the next heartbeat, or with its next poll of etcd. */
const ATTEMPTS = 10;
const RETRY_MS = 100;

/**
 * Compares digests of the controllers' states. Controllers of another group, and those that cannot use their store,
 * are in none of the lists. Never rejects.
 * @param controllers with the metadata that each has just returned, if any
 * @returns undefined if no controller has digests, as with RocketMQ's
 */
export async function compareControllers(
  admin: Pick<ControllerAdmin, 'stateDigest'>,
  timers: Pick<Timers, 'after'>,
  controllers: readonly { readonly address: string; readonly metadata?: ControllerMetadata | undefined }[],
): Promise<StateComparison | undefined> {
  const usable = controllers.filter((one): one is Responding => one.metadata?.appliedIndex !== undefined);
  const [reference] = usable.toSorted(leaderFirst);
  if (reference === undefined) return undefined;
  const { appliedIndex: index = 0, isLeader: hasLeader, selfId } = reference.metadata;

  const digestOf = async ({ address, metadata }: Responding): Promise<string | undefined> => {
    for (let attempt = 1; ; attempt++) {
      const digest = await admin.stateDigest(address, index);
      if (digest !== undefined || attempt === ATTEMPTS || metadata.controllerLeaderId !== selfId) return digest;
      await sleep(timers, RETRY_MS);
    }
  };
  const members = usable.filter((one) => one === reference || sharesLog(one.metadata, reference.metadata));
  const digests = await Promise.all(members.map((one) => digestOf(one).catch(() => undefined)));
  const expected = digests[members.indexOf(reference)];

  const agreeing: string[] = [];
  const differing: string[] = [];
  const pending: string[] = [];
  for (const [at, { address, metadata }] of members.entries()) {
    const isCompared = digests[at] !== undefined && expected !== undefined;
    if (isCompared) (digests[at] === expected ? agreeing : differing).push(address);
    else if (metadata.controllerLeaderId === selfId) pending.push(address);
  }
  return { reference: reference.address, hasLeader, index, agreeing, differing, pending };
}

/** A deposed leader may not have noticed yet, but its term is lower. */
function leaderFirst({ metadata: a }: Responding, { metadata: b }: Responding): number {
  if (a.isLeader && b.isLeader) return (b.term ?? 0) - (a.term ?? 0);
  return Number(b.isLeader) - Number(a.isLeader) || (b.appliedIndex ?? 0) - (a.appliedIndex ?? 0);
}

/** Equal indexes of different logs say nothing. An etcd log has no identity here, except through its leader. */
function sharesLog(one: ControllerMetadata, reference: ControllerMetadata): boolean {
  if (one.consensusProblem !== undefined || one.consensus !== reference.consensus) return false;
  if (one.historyId !== undefined) return one.historyId === reference.historyId;
  return one.controllerLeaderId === reference.controllerLeaderId;
}
