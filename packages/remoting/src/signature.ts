import type { Checksums } from '@batonmq/host';
import { unjoinedBodyOf } from './chunked-body';
import type { ExtFields, OutgoingRequest, RemotingCommand } from './command';

/** Credentials for signing requests (RocketMQ's SessionCredentials). */
export interface Credentials {
  /** The user name. It is sent with each request; the secret is not. */
  readonly accessKey: string;
  readonly secretKey: string;
  /** Sent unchanged, for servers that require one. */
  readonly securityToken?: string | undefined;
}

/** Header field with the signer's user name. */
export const ACCESS_KEY = 'AccessKey';
/** Header field with the base64 signature. */
export const SIGNATURE = 'Signature';
const SECURITY_TOKEN = 'SecurityToken';

/**
 * Header field of a request between nodes: {@link NODE_MARK}, the request code, and the name and length of every other
 * field. Its name sorts first, so the signed text starts with the mark. A peer can rename fields or move their
 * boundaries, but cannot change how that text starts, so it cannot pass the request off as an ordinary one.
 */
const BINDING = '!baton';
const NODE_MARK = 'BatonMQ node request ';
/** Header field with the address to which a node sent the request. */
const TARGET = 'batonTarget';

/** Signs a request that is about to be sent to `address` (`host:port`). */
export type Sign = (request: OutgoingRequest, address: string) => OutgoingRequest;

/** `misdirected`: a node signed this request, but for another server. */
export type SignatureVerdict = 'valid' | 'wrong' | 'misdirected';

type SignedRequest = OutgoingRequest & { readonly header: ExtFields };

/** A field that clients up to V4_9_3 add after signing. */
const UNIQUE_KEY_QUERY = '_UNIQUE_KEY_QUERY';
const V4_9_3 = 399;

/** `at` is the index of the field among those of its request. */
interface FieldPosition {
  readonly name: string;
  readonly at: number;
}

/** Cache limit; fewer than 200 request codes exist. */
const MAX_ORDERS = 512;
/** Of all names of a cached order, which an unauthenticated client can choose. */
const MAX_ORDER_LENGTH = 2048;
/** Of a cached order. Each field takes about 100 B, however short its name is. */
const MAX_ORDER_FIELDS = 48;

/**
 * Computes request signatures: HMAC-SHA1, keyed with the secret, over all field values except the signature (sorted by
 * field name), followed by the body. Code, opaque, remark and field names are not covered, except by `signFor`. There
 * is no timestamp, so an eavesdropper can replay a request.
 * @source AclClientRPCHook, AclUtils.combineRequestContent, remoting.md 17
 */
export class RequestSigner {
  private readonly orders = new Map<number, SigningOrder>();

  constructor(private readonly checksums: Pick<Checksums, 'signature'>) {}

  /** @param isOwnAddress whether nodes reach this server at that address */
  verify(secretKey: Buffer, request: RemotingCommand, isOwnAddress: (address: string) => boolean): SignatureVerdict {
    const { code, extFields } = request;
    const order = this.orderOf(code, extFields);
    const text = order.textOf(extFields, request.version);
    if (
      !constantTimeEquals(
        this.checksums.signature(secretKey, text, unjoinedBodyOf(request)),
        signatureOf(request) ?? '',
      )
    ) {
      return 'wrong';
    }
    const start =
      text.length >= NODE_MARK.length ? text : text + (request.body?.toString('latin1', 0, NODE_MARK.length) ?? '');
    if (!start.startsWith(NODE_MARK)) return 'valid';
    if (!order.startsWithBinding || extFields[BINDING] !== order.bindingOf(extFields)) return 'wrong';
    return isOwnAddress(String(extFields[TARGET])) ? 'valid' : 'misdirected';
  }

  /** Returns a copy of the request that is signed as RocketMQ's clients do, replacing any existing credentials. */
  sign(credentials: Credentials, request: OutgoingRequest): SignedRequest {
    return this.signed(credentials, request, copyWithCredentials(credentials, request.header, {}));
  }

  /**
   * Like `sign`, for a node: BatonMQ accepts the signature only with this code and these field names, and only at
   * `address`. For RocketMQ it is an ordinary signature.
   */
  signFor(address: string, credentials: Credentials, request: OutgoingRequest): SignedRequest {
    const header = copyWithCredentials(credentials, request.header, { [TARGET]: address, [BINDING]: '' });
    header[BINDING] = this.orderOf(request.code, header).bindingOf(header);
    return this.signed(credentials, request, header);
  }

  private signed({ secretKey }: Credentials, request: OutgoingRequest, header: ExtFields): SignedRequest {
    const text = this.orderOf(request.code, header).textOf(header, Number.MAX_SAFE_INTEGER);
    header[SIGNATURE] = this.checksums.signature(Buffer.from(secretKey), text, request.body);
    return { ...request, header };
  }

  private orderOf(code: number, fields: ExtFields): SigningOrder {
    const known = this.orders.get(code);
    if (known?.matches(fields)) return known;
    const found = Object.keys(fields);
    const order = new SigningOrder(code, found);
    const hasRoom = known !== undefined || this.orders.size < MAX_ORDERS;
    const isSmall = found.length <= MAX_ORDER_FIELDS && found.join().length <= MAX_ORDER_LENGTH;
    if (hasRoom && isSmall) this.orders.set(code, order);
    return order;
  }
}

/** For RemotingClientOptions.sign: signs each request as this user. */
export function signWith(
  checksums: Pick<Checksums, 'signature'>,
  credentials: Credentials,
): (request: OutgoingRequest) => OutgoingRequest {
  const signer = new RequestSigner(checksums);
  return (request) => signer.sign(credentials, request);
}

/** For RemotingClientOptions.sign of a node; see `RequestSigner.signFor`. */
export function signAsNode(checksums: Pick<Checksums, 'signature'>, credentials: Credentials): Sign {
  const signer = new RequestSigner(checksums);
  return (request, address) => signer.signFor(address, credentials, request);
}

/**
 * Leaves out an earlier binding, fields that would precede a new one, and `__proto__`, which a later copy could lose.
 * No request declares such a name.
 * @param added replaces the fields of the same names
 */
function copyWithCredentials(
  { accessKey, securityToken }: Credentials,
  fields: ExtFields | undefined,
  added: ExtFields,
): ExtFields {
  // Assigning this many new fields would turn the object into a dictionary, which V8 is slow to read and serialize. So
  // the literal defines all names, and the values that `fields` must not override are assigned afterwards.
  const header: ExtFields = { [SIGNATURE]: '', [ACCESS_KEY]: '', ...added, ...fields };
  for (const name in fields) {
    const isLeftOut = name <= BINDING || name === SECURITY_TOKEN || name === TARGET || name === '__proto__';
    if (isLeftOut || (fields[name] === undefined && name !== SIGNATURE)) delete header[name];
  }
  header[ACCESS_KEY] = accessKey;
  if (securityToken !== undefined) header[SECURITY_TOKEN] = securityToken;
  return Object.assign(header, added);
}

/**
 * The order in which the fields of a request are signed. Requests with the same code usually have the same fields in
 * the same order, so they share an instance. It reads values by position, which is much faster than by name.
 */
class SigningOrder {
  /** The signed fields, sorted by name. */
  private readonly signed: readonly FieldPosition[];
  /** Those that a binding lists, with the lengths of their values in `lastBinding`. */
  private readonly bound: readonly (FieldPosition & { length: number })[];
  /** A binding depends only on the lengths of the values, which are often those of the previous request. */
  private lastBinding: string | undefined;

  constructor(
    private readonly code: number,
    private readonly names: readonly string[],
  ) {
    const fields = names.map((name, at) => ({ name, at }));
    this.signed = fields.filter(({ name }) => name !== SIGNATURE).sort((a, b) => (a.name < b.name ? -1 : 1));
    this.bound = this.signed.filter(({ name }) => name !== BINDING).map(({ name, at }) => ({ name, at, length: 0 }));
  }

  get startsWithBinding(): boolean {
    return this.signed[0]?.name === BINDING;
  }

  /** Whether `fields` has the same names in the same order, which the other methods require. */
  matches(fields: ExtFields): boolean {
    let at = 0;
    for (const name in fields) if (this.names[at++] !== name) return false;
    return at === this.names.length;
  }

  textOf(fields: ExtFields, version: number): string {
    const values = Object.values(fields);
    let text = '';
    for (const { name, at } of this.signed) {
      if (name === UNIQUE_KEY_QUERY && version <= V4_9_3) continue;
      text += values[at] ?? '';
    }
    return text;
  }

  bindingOf(fields: ExtFields): string {
    const values = Object.values(fields);
    for (const field of this.bound) {
      const { length } = String(values[field.at]);
      if (length !== field.length) this.lastBinding = undefined;
      field.length = length;
    }
    this.lastBinding ??= this.formatBinding();
    return this.lastBinding;
  }

  /** Names have a length prefix and the text has an end mark, so no binding is the start of another. */
  private formatBinding(): string {
    let text = NODE_MARK + this.code;
    for (const { name, length } of this.bound) text += ` ${name.length}:${name}=${length}`;
    return `${text};`;
  }
}

/** Compares two strings in constant time, to prevent timing attacks on signatures. */
export function constantTimeEquals(expected: string, found: string): boolean {
  let difference = expected.length ^ found.length;
  for (let at = 0; at < expected.length; at++) difference |= expected.charCodeAt(at) ^ found.charCodeAt(at);
  return difference === 0;
}

/** The user that a request claims to come from; not verified. */
export const accessKeyOf = ({ extFields }: RemotingCommand): string | undefined => extFields[ACCESS_KEY]?.toString();

/** Whether a request claims to be signed by a node, for one server; not verified. */
export const isSignedByNode = ({ extFields }: RemotingCommand): boolean => extFields[BINDING] !== undefined;

/** Undefined if the request is not signed. */
export const signatureOf = ({ extFields }: RemotingCommand): string | undefined => extFields[SIGNATURE]?.toString();
