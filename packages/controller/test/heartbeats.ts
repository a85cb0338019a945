import type { Peer } from '@batonmq/remoting';
import { LOWEST_PRIORITY, type BrokerKey, type Heartbeat } from '../src/core/liveness-table';
import { CLUSTER, NAME, addressOf } from './group-states';

const DAY_MS = 86_400_000;

export const keyOf = (brokerId: number): BrokerKey => ({ clusterName: CLUSTER, brokerName: NAME, brokerId });

/** A heartbeat with epoch 2 and offset 100 that outlasts any test. */
export const heartbeatOf = (brokerId: number, change: Partial<Heartbeat> = {}): Heartbeat => ({
  ...keyOf(brokerId),
  brokerAddr: addressOf(brokerId),
  epoch: 2,
  maxOffset: 100,
  confirmOffset: 100,
  timeoutMs: DAY_MS,
  electionPriority: LOWEST_PRIORITY,
  ...change,
});

/** A connection that only knows whether it is closed. */
export function fakePeer(id: number): Peer {
  const peer = {
    id,
    remote: `peer:${id}`,
    closed: false,
    close(): void {
      peer.closed = true;
    },
  };
  return peer as unknown as Peer;
}
