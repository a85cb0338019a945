import type { ExtFields, Peer, RemotingCommand, RequestRouter, Response } from '@batonmq/remoting';
import { withFields } from '@batonmq/remoting/internals';

/** Dispatches a request with overridden header fields and maps its eventual response through `back`. */
export function deliverAs(
  router: Pick<RequestRouter, 'deliver'>,
  request: RemotingCommand,
  peer: Peer,
  fields: ExtFields,
  back: (response: Response) => Response,
): undefined {
  const changed: RemotingCommand = withFields(request, fields);
  const listener = Object.create(peer, {
    respond: { value: (_: RemotingCommand, response: Response) => peer.respond(request, back(response)) },
    fail: { value: (_: RemotingCommand, error: unknown) => peer.fail(request, error) },
  }) as Peer;
  router.deliver(changed, listener);
  return undefined;
}
