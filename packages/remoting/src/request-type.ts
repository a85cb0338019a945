import type { OutgoingRequest, RemotingCommand, Response } from './command';
import { RequestRejected } from './errors';
import type { HeaderCodec } from './header';
import type { Peer } from './peer';
import { ResponseCode } from './response-code';

/** Encodes `In` as the body of a frame, and decodes a body to `Out` (`In` with the defaults applied). */
export interface BodyCodec<Out, In = Out> {
  /** The body is never parsed as JSON, whatever it starts with. */
  readonly opaque?: boolean;
  /** Limit on the members of one array or object in a JSON request body above 64 KiB. Default: 10,000. */
  readonly maxMembers?: number;
  /** Decodes the body of a command. @throws RemotingError BODY_MALFORMED */
  of(command: { readonly body?: Buffer | undefined }): Out;
  /** @param maxBytes it may throw RemotingError FRAME_TOO_LARGE as soon as the body is known to be larger */
  encode(value: In, maxBytes?: number): Buffer | undefined;
}

/** The wire format of a request and its response. `defineRequest` of `@batonmq/protocol` creates one. */
export interface RequestType<H = unknown, B = unknown, RH = unknown, RB = unknown, BIn = unknown, RBIn = unknown> {
  readonly code: number;
  /** For error messages and metrics, for example `PULL_MESSAGE`. */
  readonly name: string;
  readonly header: HeaderCodec<H>;
  readonly body: BodyCodec<B, BIn>;
  readonly response: { readonly header: HeaderCodec<RH>; readonly body: BodyCodec<RB, RBIn> };
  /** Encodes a request. */
  request(header: H, body?: BIn): OutgoingRequest;
  /** Encodes a response with the code SUCCESS. */
  reply(header: RH, body?: RBIn): Response;
}

/** The decoded header of the request type `T`. */
export type RequestHeader<T extends RequestType> = ReturnType<T['header']['of']>;
/** The body that a caller passes when sending `T`. */
export type RequestBody<T extends RequestType> = Parameters<T['body']['encode']>[0];

/** A decoded request, as its handler receives it. */
export interface Incoming<T extends RequestType> {
  readonly header: RequestHeader<T>;
  readonly body: ReturnType<T['body']['of']>;
  readonly peer: Peer;
  /** The frame as received; pass it to `peer.respond` to respond later. */
  readonly request: RemotingCommand;
  /** Encodes a response with the code SUCCESS. */
  readonly reply: T['reply'];
}

/** A decoded response. */
export interface Reply<T extends RequestType> {
  readonly header: ReturnType<T['response']['header']['of']>;
  readonly body: ReturnType<T['response']['body']['of']>;
}

/** @throws RemotingError FIELD_MISSING, BODY_MALFORMED */
export const decodeRequest = <T extends RequestType>(type: T, request: RemotingCommand, peer: Peer): Incoming<T> =>
  ({ header: type.header.of(request), body: type.body.of(request), peer, request, reply: type.reply }) as Incoming<T>;

/**
 * Decodes a successful response.
 * @throws RequestRejected with the response code, unless it is SUCCESS; RemotingError FIELD_MISSING, BODY_MALFORMED
 */
export function decodeReply<T extends RequestType>(type: T, response: RemotingCommand): Reply<T> {
  const { code, remark = '' } = response;
  if (code !== ResponseCode.SUCCESS) {
    throw new RequestRejected(code, `${type.name} failed with code ${code}: ${remark}`);
  }
  return { header: type.response.header.of(response), body: type.response.body.of(response) } as Reply<T>;
}

/**
 * Sends a request to `address` and decodes its response.
 * @throws the errors of `RemotingClient.invoke` and {@link decodeReply}
 * @example const { header } = await call(client, address, Requests.GetMaxOffset, { topic, queueId }, undefined, 3000);
 */
export async function call<T extends RequestType>(
  client: { invoke(address: string, request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> },
  address: string,
  type: T,
  header: RequestHeader<T>,
  body: RequestBody<T> | undefined,
  timeoutMs: number,
): Promise<Reply<T>> {
  return decodeReply(type, await client.invoke(address, type.request(header, body), timeoutMs));
}
