import type { Timers } from './host';

/** Enough for a handshake and a first request. */
const REFUSED_CONNECTION_MS = 5000;

/** Decides who may connect to a process (docs/decisions/0046-admission-without-access-control.md). */
export interface PeerGate {
  /**
   * Never rejects.
   * @param remote `ip:port` of the socket's peer
   * @returns undefined to admit it, or else the text for that client
   */
  refusalOf(remote: string): string | undefined | Promise<string | undefined>;
}

/** An accepted connection of which nothing has been read. */
export interface NewPeer {
  readonly remote: string;
  /** See `ListenAddress.tellsRefusal`. */
  readonly canBeTold: boolean | undefined;
  destroy(): void;
}

/**
 * Applies a gate to a new connection. A refused one is closed: at once, or soon after `serve` has had the chance to
 * say why.
 */
export function screenPeer(
  gate: PeerGate,
  timers: Pick<Timers, 'after'>,
  peer: NewPeer,
  serve: (refusal: string | undefined) => void,
): void {
  const decide = (refusal: string | undefined): void => {
    if (refusal !== undefined && !peer.canBeTold) return peer.destroy();
    if (refusal !== undefined) timers.after(REFUSED_CONNECTION_MS, () => peer.destroy());
    serve(refusal);
  };
  const verdict = gate.refusalOf(peer.remote);
  if (typeof verdict === 'object') verdict.then(decide).catch(() => peer.destroy());
  else decide(verdict);
}
