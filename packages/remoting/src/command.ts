/**
 * The value of a header field. On the wire it is text, so a command from a socket has only strings. A local connection
 * delivers numbers and booleans as they are. `HeaderCodec` reads both forms.
 */
export type FieldValue = string | number | boolean;

/** Header fields by wire name; absent and undefined mean the same (RemotingCommand.extFields). */
export type ExtFields = Record<string, FieldValue | undefined>;

/** Header encoding: JSON, or RocketMQ's binary format. */
export type SerializeType = 'JSON' | 'ROCKETMQ';

/**
 * A decoded request or response. `body` aliases the socket's input buffer. It stays valid, but retaining a slice keeps
 * the whole buffer alive, so copy long-lived data.
 * @source RemotingCommand
 */
export interface RemotingCommand {
  /** A `RequestCode` in a request, and a `ResponseCode` in a response. */
  readonly code: number;
  /** Correlation id of request and response; any int32. */
  readonly opaque: number;
  /** Bit 0: response, bit 1: one-way. */
  readonly flag: number;
  /** The sender's release as a number; V5_3_3 is 479. */
  readonly version: number;
  readonly language: string;
  readonly remark: string | undefined;
  /** The header's fields as received. A `HeaderCodec` validates and converts them. */
  readonly extFields: ExtFields;
  /** Undefined when the frame has none: an empty body and no body are the same on the wire. */
  readonly body: Buffer | undefined;
  readonly serializeType: SerializeType;
  /** Monotonic time at which it was read from its connection. @internal */
  arrivedMs?: number | undefined;
  /** True if the request was suspended for long polling. @internal */
  wasSuspended?: boolean | undefined;
  /**
   * Called with the response to this request; see `whenAnswered`.
   * @internal
   */
  onResponse?: ((response: Response) => void) | undefined;
  /**
   * Who asked for an administrative change. Set by access control, from a verified signature.
   * @internal
   */
  author?: { readonly user: string | undefined; readonly isNode: boolean } | undefined;
}

/** A request to send: a `RequestCode`, header fields and an optional body. */
export interface OutgoingRequest {
  readonly code: number;
  readonly header?: ExtFields;
  /** An array is written in order. */
  readonly body?: Buffer | readonly Buffer[];
}

/** A response to send: a `ResponseCode`, an optional error text (`remark`), header fields and body. */
export interface Response {
  readonly code: number;
  readonly remark?: string;
  readonly header?: ExtFields;
  /**
   * Takes the place of `header` in a relayed response: its fields as the JSON text in which they arrived.
   * @internal
   */
  readonly fieldsJson?: string;
  /** An array is written in order; large bodies are copied only if they are slices of much larger buffers. */
  readonly body?: Buffer | readonly Buffer[];
  /**
   * Called at most once, when the body has been flushed or copied, and its buffers may be reused. May never be called.
   */
  readonly onFlushed?: (() => void) | undefined;
}

/** Bit of `RemotingCommand.flag` that marks a response. */
export const FLAG_RESPONSE = 1;
/** Bit of `RemotingCommand.flag` that marks a request that expects no response. */
export const FLAG_ONEWAY = 2;

/** The release whose behaviour BatonMQ implements, as it is announced to peers: V5_3_3 (remoting.md 2.3). */
export const PROTOCOL_VERSION = 479;
/** The language announced to peers. Not NODE_JS, which RocketMQ 4.9 does not recognize (remoting.md 2.2). */
export const PROTOCOL_LANGUAGE = 'OTHER';

/** Whether {@link FLAG_RESPONSE} is set. */
export const isResponse = (command: RemotingCommand): boolean => (command.flag & FLAG_RESPONSE) !== 0;
/** Whether {@link FLAG_ONEWAY} is set. */
export const isOneway = (command: RemotingCommand): boolean => (command.flag & FLAG_ONEWAY) !== 0;

/** Calls `listener` with the response to a request, after the listeners that were added earlier. */
export function whenAnswered(request: RemotingCommand, listener: (response: Response) => void): void {
  const earlier = request.onResponse;
  request.onResponse = (response) => {
    earlier?.(response);
    listener(response);
  };
}

/** The first Java client version that reconnects and retries on GO_AWAY. */
const MIN_GO_AWAY_VERSION = 476;
/** Whether the sender of a request repeats it on a new connection if the response is GO_AWAY. */
export const understandsGoAway = ({ language, version }: RemotingCommand): boolean =>
  language === 'JAVA' && version >= MIN_GO_AWAY_VERSION;
