/**
 * The replicated application state. Must be deterministic: time, randomness and other local inputs belong in `data`.
 * The methods must be synchronous. An exception stops the node.
 */
export interface StateMachine {
  /**
   * Applies a committed entry. `data` may be retained but not modified. It must not throw, not even for an invalid
   * command: that would stop every member. Return the error as the result instead.
   * @returns the result of `propose`; may be empty
   */
  apply(data: Buffer, index: number): Buffer;
  /** Serializes the whole state, up to 1 GiB. The node retains the buffer. */
  snapshot(): Buffer;
  /** Replaces the whole state with a snapshot from any member. */
  restore(snapshot: Buffer): void;
}
