/** A connection, whose user takes turns with the others. */
export interface TakesTurns {
  readonly inTurn?: ((task: () => void) => void) | undefined;
}

/** Ends a wait, if there is one, in a turn of the connection's user. Any number of requests can wait for one event. */
export const inTurnAfter = (peer: TakesTurns, wait: Promise<void> | undefined): Promise<void> | undefined =>
  wait?.then(() => peer.inTurn && new Promise((resolve) => peer.inTurn?.(resolve)));
