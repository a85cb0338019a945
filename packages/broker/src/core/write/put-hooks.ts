import type { MessageInput, PutResult } from '@batonmq/broker-store';
import { ResponseCode, type ExtFields, type RemotingCommand, type Response } from '@batonmq/remoting';
import type { Payer } from '@batonmq/remoting/internals';
import { SYS_FLAG, isPropertyValue } from '@batonmq/message';

/**
 * Routes one kind of message, such as delayed, timer, transactional or priority messages. It sees neither the messages
 * of a batch nor those that an earlier hook has redirected; a `SendMessageHook` sees all.
 * @source PutMessageHook
 */
export interface PutMessageHook {
  /** The properties that trigger the hook. A message without the trigger properties of any hook skips all hooks. */
  readonly triggerProperties: readonly string[];
  /** @returns a replacement message, the same object to leave it unchanged, or an error response */
  place(message: MessageInput): MessageInput | Response;
  /**
   * Charges the sender for what a client's redirected message will occupy. Called just before it is stored.
   * @returns a function that takes the result of the put, or undefined if a later hook rejects the message;
   *   undefined for a message of another hook
   * @throws RequestRejected if the sender has exceeded a limit
   * @internal
   */
  charge?(placed: MessageInput, payer: Payer): ((result: PutResult | undefined) => void) | undefined;
}

/** @param isBatch the body is a client batch, whose messages will be stored separately */
type Validator = (message: MessageInput, isBatch: boolean) => Response | undefined;

/** @returns the encoded properties to store */
type Stamp = (properties: string, request: RemotingCommand) => string;

/** Runs the put hooks in order. The first one that replaces or rejects a message wins. */
export class PutHooks {
  private readonly hooks: PutMessageHook[] = [];
  private readonly validators: Validator[] = [];
  private readonly stamps: Stamp[] = [];
  private readonly annotators: ((placed: MessageInput) => ExtFields | undefined)[] = [];
  /** All trigger properties in one pattern, so that a plain message costs a single test. */
  private triggerPattern = /(?!)/;

  add(hook: PutMessageHook): void {
    this.hooks.push(hook);
    const names = this.hooks.flatMap((one) => one.triggerProperties);
    this.triggerPattern = new RegExp(`(?:^|\\x02)(?:${names.join('|')})\\x01`);
  }

  /**
   * Adds a validator that returns an error response to reject a message. Runs on every send: keep it fast.
   */
  addValidator(rule: Validator): void {
    this.validators.push(rule);
  }

  /** Adds a change to the properties of a single message that depends on its request. Runs on every such send. */
  addStamp(stamp: Stamp): void {
    this.stamps.push(stamp);
  }

  /** Applies the stamps to encoded properties. */
  stamped(properties: string, request: RemotingCommand): string {
    for (const stamp of this.stamps) properties = stamp(properties, request);
    return properties;
  }

  /** Runs the validators and returns the first rejection. */
  rejectionOf(message: MessageInput, isBatch = false): Response | undefined {
    for (const rule of this.validators) {
      const rejection = rule(message, isBatch);
      if (rejection !== undefined) return rejection;
    }
    return undefined;
  }

  /** Adds a source of response header fields for redirected messages. */
  annotate(note: (placed: MessageInput) => ExtFields | undefined): void {
    this.annotators.push(note);
  }

  /**
   * @param only runs only the hook with this trigger property
   * @returns the message to store (the same object if unchanged), or an error response
   */
  place(message: MessageInput, only?: string): MessageInput | Response {
    if (!this.triggerPattern.test(message.properties)) return message;
    // Hooks copy the topic into a property, and LMQ names have not been validated.
    if (!isPropertyValue(message.topic)) {
      return { code: ResponseCode.MESSAGE_ILLEGAL, remark: 'the name of the topic has the character 0x02 in it' };
    }
    for (const hook of this.hooks) {
      if (only !== undefined && !hook.triggerProperties.includes(only)) continue;
      const placed = hook.place(message);
      if (placed !== message) return placed;
    }
    return message;
  }

  /** Stores a client's redirected message with `put`. @throws RequestRejected as `PutMessageHook.charge` */
  storeCharged(placed: MessageInput, payer: Payer, put: (placed: MessageInput) => PutResult): PutResult {
    const settlers = [];
    let result: PutResult | undefined;
    try {
      for (const hook of this.hooks) settlers.push(hook.charge?.(placed, payer));
      result = put(placed);
      return result;
    } finally {
      for (const settle of settlers) settle?.(result);
    }
  }

  /** Returns the extra send response fields for a redirected message. */
  responseFieldsFor(placed: MessageInput): ExtFields {
    return Object.assign({}, ...this.annotators.map((note) => note(placed)));
  }
}

/** Whether a message belongs to an uncommitted transaction. Its delay starts only at commit. */
export function isUndecided({ sysFlag }: MessageInput): boolean {
  const transaction = sysFlag & SYS_FLAG.transactionMask;
  return transaction !== 0 && transaction !== SYS_FLAG.transactionCommit;
}
