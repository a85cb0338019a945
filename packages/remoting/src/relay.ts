import { joined, unjoinedBodyOf } from './chunked-body';
import type { ExtFields, OutgoingRequest, RemotingCommand, Response } from './command';
import type { HeaderCodec } from './header';
import { preparsedBytes } from './json';
import { UnparsedResponse } from './unparsed-response';

/**
 * Converts a received request for sending to another node, including the header fields that this node does not know and
 * the sender's signature. Towards a client, or under other credentials, apply {@link onlyDeclared} first.
 * @param fields overrides; undefined values remove a field. Any change invalidates the sender's signature
 */
export function relayedRequest(command: RemotingCommand, fields?: ExtFields): OutgoingRequest {
  const { code, extFields } = command;
  const body = unjoinedBodyOf(command);
  const header = fields === undefined ? extFields : { ...extFields, ...fields };
  return body === undefined ? { code, header } : { code, header, body };
}

/** Converts a received response for sending to the original caller, unchanged. */
export function relayedResponse(command: RemotingCommand): Response {
  const { code, remark } = command;
  const body = unjoinedBodyOf(command);
  const response: { -readonly [K in keyof Response]: Response[K] } =
    command instanceof UnparsedResponse
      ? { code, fieldsJson: command.fieldsJson }
      : { code, header: command.extFields };
  if (remark !== undefined) response.remark = remark;
  if (body !== undefined) response.body = body;
  return response;
}

/**
 * Returns a copy of `command` with only the fields that `headers` declare, for passing it across a trust boundary.
 * Credentials are in no declaration, so they are removed.
 */
export function onlyDeclared(
  command: RemotingCommand,
  ...headers: readonly Pick<HeaderCodec<unknown>, 'shape'>[]
): RemotingCommand {
  const extFields: ExtFields = {};
  for (const { shape } of headers) {
    for (const [key, { wireName = key }] of Object.entries(shape)) {
      const value = command.extFields[wireName];
      if (value !== undefined) extFields[wireName] = value;
    }
  }
  return { ...command, extFields };
}

/** Returns a copy of `command` with some header fields replaced. */
export const withFields = (command: RemotingCommand, fields: ExtFields): RemotingCommand => ({
  ...command,
  extFields: { ...command.extFields, ...fields },
});

/** Returns a request as a server would receive it, for authorizing or forwarding one that never was on the wire. */
export const commandOf = ({ code, header = {}, body }: OutgoingRequest): RemotingCommand => ({
  code,
  extFields: header,
  body: joined(body),
  opaque: 0,
  flag: 0,
  version: 0,
  language: 'OTHER',
  remark: undefined,
  serializeType: 'JSON',
});

/** Changes header fields in place, so that an interceptor's change reaches the handler. */
export function setFields(command: RemotingCommand, fields: ExtFields | undefined): void {
  Object.assign(command.extFields, fields);
}

/** The approximate size of what the sender of a command chose: its fields, remark and body. */
export function contentBytesOf({ extFields, remark = '', body }: RemotingCommand): number {
  let bytes = remark.length + (body === undefined ? 0 : body.length + preparsedBytes(body));
  for (const [name, value] of Object.entries(extFields)) bytes += 32 + name.length + String(value).length;
  return bytes;
}
