import type { ReceivedMessage } from '@batonmq/message';

/** A message as its producer sent it. */
export interface SentMessage {
  /**
   * A compressed body is decompressed on first access, up to 64 MiB, and 128 MiB for all messages of the context.
   * @throws MessageError UNREADABLE_BODY if it is corrupt or larger. Unless the hook catches it, the send is rejected.
   */
  readonly body: Buffer;
  /** The user's properties and RocketMQ's, such as `TAGS`, `KEYS`, `DELAY`, `TIMER_DELAY_MS` and `TRAN_MSG`. */
  readonly properties: ReadonlyMap<string, string>;
  readonly flag: number;
  readonly sysFlag: number;
}

/** Who made a request. */
export interface ClientContext {
  /**
   * `ip:port` of the client, or of a proxy that does not pass it on. A client can forge it, so do not authorize by it.
   */
  readonly clientAddress: string;
  /** The authenticated user; undefined without access control. */
  readonly user: string | undefined;
}

/** One send request. Each hook gets its own copy, so a change to it affects neither the broker nor another hook. */
export interface SendMessageContext extends ClientContext {
  /** The topic that the producer named, also if the message first waits in a system topic. */
  readonly topic: string;
  readonly producerGroup: string;
  /** Whether this is the reply to a request message. */
  readonly isReply: boolean;
  /** One message, or those of a batch. */
  readonly messages: readonly SentMessage[];
}

/** The response to a send. */
export interface SendMessageResult {
  /**
   * RocketMQ's response code. 0 is success; after a timeout (10 or 12) the messages are stored, but may not survive a
   * failure.
   */
  readonly code: number;
  readonly remark: string | undefined;
}

/**
 * Observes or rejects what clients send. It runs on the master's event loop, so keep it short.
 * @example
 * const noDrafts: SendMessageHook = {
 *   name: 'no-drafts',
 *   sendMessageBefore: ({ messages }) =>
 *     messages.some(({ properties }) => properties.get('TAGS') === 'draft') ? { reject: 'no drafts' } : undefined,
 * };
 * @source SendMessageHook
 */
export interface SendMessageHook {
  /** Appears in rejections and in the log. */
  readonly name: string;
  /**
   * Called once for each send that the broker has validated, before it is stored, even if another hook rejects it.
   *
   * A hook may enforce a policy, so a failure must not let a message through. If it throws or returns anything else,
   * such as a promise, the error is logged and the send fails with SYSTEM_ERROR (1). RocketMQ would ignore the
   * exception.
   * @returns nothing to accept the send, or the reason to reject all of its messages with MESSAGE_ILLEGAL (13)
   */
  sendMessageBefore?(context: SendMessageContext): { readonly reject: string } | undefined | void;
  /** Called once with the same `context` when the response is known. An error is logged and changes nothing. */
  sendMessageAfter?(context: SendMessageContext, result: SendMessageResult): void;
}

/** One response with messages for a consumer. Each hook gets its own copy. */
export interface ConsumeMessageContext extends ClientContext {
  /** The topic that the consumer named. For a lite topic it is the parent; see the property `__LITE_TOPIC`. */
  readonly topic: string;
  readonly consumerGroup: string;
  /** Push consumers use `pull` or `pop`. `lite` is the consumption of lite topics. */
  readonly mode: 'pull' | 'pop' | 'lite';
  /**
   * At least one, with inner batches unpacked. `reconsumeTimes` counts the copies that were made for retries. A `body`
   * is decompressed on first access, which can throw; see {@link SentMessage}.
   */
  readonly messages: readonly ReceivedMessage[];
}

/**
 * Observes what consumers are given. It runs on the event loop of the replica that responds, which can be a slave.
 * @source ConsumeMessageHook
 */
export interface ConsumeMessageHook {
  /** Appears in the log. */
  readonly name: string;
  /**
   * Called once for each delivery attempt, before the response is sent. An error is logged, and the messages are
   * delivered.
   */
  consumeMessageBefore(context: ConsumeMessageContext): void;
}

/** The hooks of a broker. Their order does not matter. Give every replica the same ones. */
export interface MessageHooks {
  /** See each send of a client once, and can reject it. They do not see what the broker writes by itself. */
  readonly sendHooks?: readonly SendMessageHook[] | undefined;
  /** See each attempt to deliver messages to a consumer. */
  readonly consumeHooks?: readonly ConsumeMessageHook[] | undefined;
}
