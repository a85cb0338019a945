import { clientKeyOf, type Call } from '../call';
import { OK, StatusError } from '../errors';
import type { Sessions } from './sessions';

/**
 * Keeps a session alive.
 * @throws StatusError UNRECOGNIZED_CLIENT_TYPE if the client has no session on this proxy
 */
export async function heartbeat(sessions: Sessions, call: Call): Promise<object> {
  if (!sessions.touch(call)) throw unknown(call);
  return { status: OK };
}

type Serve = (request: never, call: Call, write: never) => unknown;

/** Lets every call count as a heartbeat. @param all handlers by RPC name */
export function keepingAlive<T extends Readonly<Record<string, Serve>>>(sessions: Sessions, all: T): T {
  const wrapped = Object.entries(all).map(([name, serve]): [string, Serve] => [
    name,
    (request, call, write) => {
      sessions.touch(call);
      return serve(request, call, write);
    },
  ]);
  return Object.fromEntries(wrapped) as T;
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
