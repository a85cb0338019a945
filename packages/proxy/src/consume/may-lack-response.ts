import { clientKeyOf, type Call } from '../call';
import type { Sessions } from '../clients/sessions';

/** A client that makes calls answers a ping much sooner. It is less than the default period of renewals. */
const MAX_PING_MS = 3000;

/**
 * Returns a test of whether a client may lack the response to `call`. Call this function before responding, and the
 * test periodically.
 *
 * The protocol does not confirm that messages have arrived, and a client that reconnects does not say which ones it
 * has. So all responses on a connection are in doubt once it has closed or been replaced.
 *
 * That holds for the client's own connections. A balancer closes its connections whenever it likes: nginx does so
 * after every call.
 *
 * A connection that a network has dropped stays open here for up to two minutes. It counts as replaced if the client
 * calls on another one, and this one answers no ping. Neither sign is enough by itself: a client can use several
 * connections at once, and a handler that blocks its process also delays the answers to pings.
 */
export function mayLackResponse(sessions: Pick<Sessions, 'of' | 'isDisconnected'>, call: Call): () => boolean {
  const clientKey = clientKeyOf(call);
  const { remote } = call;
  const response = call.transport?.trackResponse?.();
  const wasRelayed = sessions.of(clientKey)?.isRelayed === true;
  return () => {
    if (sessions.isDisconnected(clientKey)) return true;
    const session = sessions.of(clientKey);
    if (response?.mayBeLost === true) return !(response.wasWritten && wasRelayed && session?.isRelayed === true);
    const hasOtherConnection = session?.latestRemote !== remote;
    return hasOtherConnection && (response?.ping() ?? 0) >= MAX_PING_MS;
  };
}
