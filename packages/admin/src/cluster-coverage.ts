import { codeOf, textOf } from '@batonmq/host';
import type { AdminRpc } from './admin-rpc';
import { BrokerAdmin } from './brokers';
import { findBrokers } from './cluster';
import { ControllerAdmin } from './controller-admin';
import { isDenied, isRejection } from './errors';

/** So many brokers are asked for their controllers at once, in case some of them hang. */
const ASKED_BROKERS = 4;

/** Whether a change at the registered masters reaches a whole cluster. */
export interface ClusterCoverage {
  /** The replica groups without a registered master, sorted. */
  readonly missed: readonly string[];
  /** Unless it is complete, the groups whose brokers are all down are not in `missed`. */
  readonly inventory: InventoryResult;
}

/**
 * Whether the controllers have listed the replica groups.
 * - `complete`: they have, or the cluster has none.
 * - `unknowable`: they never will, because they are RocketMQ's, or this user may not ask.
 * - `failed`: they should have. Every statement about all groups fails then, because a later one can be true.
 */
export type InventoryResult =
  | { readonly kind: 'complete' }
  | { readonly kind: 'unknowable' | 'failed'; readonly problem: string };

const COMPLETE: InventoryResult = { kind: 'complete' };

/** The coverage of several clusters together. */
export function mergeCoverages(coverages: readonly ClusterCoverage[]): ClusterCoverage {
  const first = (kind: InventoryResult['kind']): InventoryResult | undefined =>
    coverages.find(({ inventory }) => inventory.kind === kind)?.inventory;
  return {
    missed: coverages.flatMap(({ missed }) => missed),
    inventory: first('failed') ?? first('unknowable') ?? COMPLETE,
  };
}

/** Name servers forget a group when its brokers stop, so the cluster's controllers are asked too, if it has any. */
export async function coverageOf(rpc: AdminRpc, cluster: string): Promise<ClusterCoverage> {
  const { groups: recorded = [], inventory } = await recordedGroups(rpc, cluster).catch(unrecorded);
  // The masters are read last, so that the result is as recent as possible when the change begins.
  const brokers = await findBrokers(rpc, { cluster }).catch((error: unknown) => {
    // The change itself reports an unknown cluster, and may need fewer rights.
    if (codeOf(error) !== 'NOT_FOUND' && !isDenied(error)) throw error;
    return [];
  });
  const missed = new Set([...recorded, ...brokers.map(({ brokerName }) => brokerName)]);
  for (const { brokerName, brokerId } of brokers) if (brokerId === 0) missed.delete(brokerName);
  return { missed: [...missed].sort(), inventory };
}

/** The replica groups that the controllers know, or why they have not told. */
interface Recorded extends Pick<ClusterCoverage, 'inventory'> {
  readonly groups?: readonly string[];
}

function unrecorded(error: unknown): Recorded {
  const cause: unknown = error instanceof AggregateError ? error.errors[0] : error;
  const kind = isDenied(cause) || isRejection(cause) ? 'unknowable' : 'failed';
  return { inventory: { kind, problem: textOf(cause) } };
}

/** Clusters that share name servers may have different controllers, so their addresses come from this one's brokers. */
async function recordedGroups(rpc: AdminRpc, cluster: string): Promise<Recorded> {
  const asked = (await findBrokers(rpc, { cluster })).slice(0, ASKED_BROKERS);
  const config = await Promise.any(asked.map(({ address }) => new BrokerAdmin(rpc).config(address)));
  if (config.get('enableControllerMode') !== 'true') return { inventory: COMPLETE };
  const { clusters } = await new ControllerAdmin(rpc, config.get('controllerAddr') ?? '').inventory();
  if (clusters === undefined) {
    return { inventory: { kind: 'unknowable', problem: "RocketMQ's controllers cannot list their groups" } };
  }
  const groups = [...clusters].flatMap(([brokerName, its]) => (its === cluster ? brokerName : []));
  return { groups, inventory: COMPLETE };
}
