import type { Peer } from '@batonmq/remoting';
import { inTurn } from '@batonmq/remoting/internals';

/** Ends a wait, if there is one, in a turn of the connection's user. Any number of requests can wait for one event. */
export const inTurnAfter = (peer: Peer, wait: Promise<void> | undefined): Promise<void> | undefined =>
  wait?.then(() => new Promise((resolve) => inTurn(peer, resolve)));
