import {
  RemotingClient,
  ResponseCode,
  writeJson,
  type OutgoingRequest,
  type RemotingCommand,
  type RequestType,
  type Response,
} from '@batonmq/remoting';

/** A successful response with a JSON body. */
export const jsonReply = (body: unknown): Response => ({ code: ResponseCode.SUCCESS, body: writeJson(body) });

/** A request or response as its receiver sees it, with all header fields as text. */
export function asReceived({ header = {}, ...rest }: OutgoingRequest | Response): RemotingCommand {
  const fields = Object.entries(header).filter(([, value]) => value !== undefined);
  const extFields = Object.fromEntries(fields.map(([name, value]) => [name, String(value)]));
  return { ...rest, extFields } as RemotingCommand;
}

type Responder = (header: unknown) => Response | Promise<Response>;

/** A remoting client with scripted responses. Every other request fails, as if nothing listened at its address. */
export class FakeClient {
  private readonly responders = new Map<string, (request: RemotingCommand) => ReturnType<Responder>>();

  /** @returns a mock that is called with the decoded header of each such request */
  on(address: string, type: RequestType, response: Response | Responder) {
    const responder = jest.fn(typeof response === 'function' ? response : () => response);
    this.responders.set(`${address} ${type.code}`, (request) => responder(type.header.of(request)));
    return responder;
  }

  async invoke(address: string, request: OutgoingRequest): Promise<RemotingCommand> {
    const respond = this.responders.get(`${address} ${request.code}`);
    if (respond === undefined) throw new Error(`cannot connect to ${address}`);
    return asReceived(await respond(asReceived(request)));
  }

  invokeOnNewConnection(address: string, request: OutgoingRequest): Promise<RemotingCommand> {
    return this.invoke(address, request);
  }

  /** For units that ask for a whole client, but only call `invoke`. */
  asRemotingClient(): RemotingClient {
    return this as unknown as RemotingClient;
  }
}
