/** The attributes of a request that determine its routing. */
export interface IncomingRequest {
  /** It is declared with `servedBy: 'master'`. */
  readonly needsMaster: boolean;
  /** The epoch of the master that the forwarding replica addressed; undefined if sent by a client or proxy. */
  readonly hop: number | undefined;
}

export interface RoleState {
  readonly isMaster: boolean;
  readonly epoch: number;
  /** False while a master rejects writes during a leadership transfer. */
  readonly serves: boolean;
}

/**
 * - `reject`: reject it without side effects; the sender looks up the master again.
 * - `wait`: hold it briefly, because this broker may be about to learn of its election.
 */
export type HopAction = 'serve' | 'forward' | 'reject' | 'wait';

/** Decides how a replica handles a request. An object, so that mutation tests can replace the rule. */
export const hopRule = {
  /**
   * A request is forwarded at most once, which prevents loops. A request for a later epoch is never served: this
   * broker may have been deposed and re-elected without having applied either change.
   */
  decide({ needsMaster, hop }: IncomingRequest, { isMaster, epoch, serves }: RoleState): HopAction {
    if (hop === undefined && needsMaster && !(isMaster && serves)) return 'forward';
    if (hop === undefined) return 'serve';
    if (!isMaster && !needsMaster) return 'serve';
    if (hop > epoch) return 'wait';
    if (!isMaster || !serves) return 'reject';
    return 'serve';
  },
};
