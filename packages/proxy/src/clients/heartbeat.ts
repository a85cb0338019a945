import { clientKeyOf, type Call } from '../call';
import { OK, StatusError } from '../errors';
import type { Sessions } from './sessions';

/**
 * Keeps a session alive.
 * @throws StatusError UNRECOGNIZED_CLIENT_TYPE if the client has no session on this proxy
 */
export async function heartbeat(sessions: Sessions, call: Call): Promise<object> {
  if (!sessions.touch(clientKeyOf(call))) throw unknown(call);
  return { status: OK };
}

/** Ends a client's session. */
export async function notifyClientTermination(sessions: Sessions, call: Call): Promise<object> {
  if (!sessions.unregister(clientKeyOf(call))) throw unknown(call);
  return { status: OK };
}

const unknown = ({ clientId }: Call): StatusError =>
  new StatusError('UNRECOGNIZED_CLIENT_TYPE', `no settings of the client ${clientId} are known here`, {
    hint: 'the client resends them when it reopens its telemetry stream',
  });
