import type { Checksums } from '@batonmq/host';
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

/** A field that clients up to V4_9_3 add after signing. */
const UNIQUE_KEY_QUERY = '_UNIQUE_KEY_QUERY';
const V4_9_3 = 399;

/** Cached signing order. Requests with the same code usually have the same fields in the same order. */
interface Order {
  readonly found: readonly string[];
  readonly signed: readonly string[];
}

/** Cache limit; fewer than 200 request codes exist. */
const MAX_ORDERS = 512;

/**
 * Computes request signatures: HMAC-SHA1, keyed with the secret, over all field values except the signature (sorted by
 * field name), followed by the body. Code, opaque and remark are not covered. There is no timestamp, so an eavesdropper
 * can replay a request.
 * @source AclClientRPCHook, AclUtils.combineRequestContent, remoting.md 17
 */
export class RequestSigner {
  private readonly orders = new Map<number, Order>();

  constructor(private readonly checksums: Pick<Checksums, 'signature'>) {}

  /** Returns the base64 signature that `request` has if it was signed with `secretKey`. */
  expected(
    secretKey: Buffer,
    request: { code: number; extFields: ExtFields; body?: Buffer | undefined; version: number },
  ): string {
    return this.checksums.signature(
      secretKey,
      this.signedText(request.code, request.extFields, request.version),
      request.body,
    );
  }

  /** Returns a signed copy of the request, replacing any existing credentials. */
  sign(credentials: Credentials, request: OutgoingRequest): OutgoingRequest & { readonly header: ExtFields } {
    const header: ExtFields = { ...request.header, [ACCESS_KEY]: credentials.accessKey };
    delete header[SIGNATURE];
    if (credentials.securityToken === undefined) delete header[SECURITY_TOKEN];
    else header[SECURITY_TOKEN] = credentials.securityToken;
    const text = this.signedText(request.code, header, Number.MAX_SAFE_INTEGER);
    header[SIGNATURE] = this.checksums.signature(Buffer.from(credentials.secretKey), text, request.body);
    return { ...request, header };
  }

  private signedText(code: number, fields: ExtFields, version: number): string {
    const { signed } = this.orderOf(code, fields);
    let text = '';
    for (const name of signed) {
      if (name === UNIQUE_KEY_QUERY && version <= V4_9_3) continue;
      text += fields[name] ?? '';
    }
    return text;
  }

  private orderOf(code: number, fields: ExtFields): Order {
    const known = this.orders.get(code);
    if (known !== undefined && hasNames(fields, known.found)) return known;
    const found = Object.keys(fields);
    const order = { found, signed: found.filter((name) => name !== SIGNATURE).sort() };
    if (known !== undefined || this.orders.size < MAX_ORDERS) this.orders.set(code, order);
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

function hasNames(fields: ExtFields, names: readonly string[]): boolean {
  let at = 0;
  for (const name in fields) if (names[at++] !== name) return false;
  return at === names.length;
}

/** The user that a request claims to come from; not verified. */
export const accessKeyOf = ({ extFields }: RemotingCommand): string | undefined => extFields[ACCESS_KEY]?.toString();

/** Undefined if the request is not signed. */
export const signatureOf = ({ extFields }: RemotingCommand): string | undefined => extFields[SIGNATURE]?.toString();
