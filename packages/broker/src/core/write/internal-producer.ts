import type { MessageInput, MessageStore } from '@batonmq/broker-store';
import type { Response } from '@batonmq/remoting';
import type { Payer } from '@batonmq/remoting/internals';
import type { AckWaiter } from './ack-waiter';
import type { PutHooks } from './put-hooks';
import type { BrokerProperties } from './broker-properties';
import { rejectionOf } from './put-rejection';

export interface InternalProducerDeps {
  readonly store: Pick<MessageStore, 'put' | 'putSettling' | 'putDerived'>;
  readonly acks: AckWaiter;
  readonly putHooks: PutHooks;
  readonly brokerProperties: BrokerProperties;
}

/** The one put hook that may redirect a message, and who is charged for it. */
interface Redirection {
  /** A trigger property of the hook. */
  readonly by: string;
  readonly payer: Payer;
}

/**
 * Stores broker-generated messages with the same properties and acknowledgement rules as a send. Most are copies whose
 * properties a client chose, so no put hook runs unless the caller names it.
 */
export class InternalProducer {
  constructor(private readonly deps: InternalProducerDeps) {}

  /** Stores a new message from a client. @throws RequestRejected as `PutMessageHook.charge` */
  send(message: MessageInput, redirection?: Redirection): Promise<Response> {
    const { store, brokerProperties } = this.deps;
    const properties = brokerProperties.add(message.properties);
    return this.store({ ...message, properties }, redirection, (placed) => store.put(placed));
  }

  /** Like `send`, for a message that cancels a stored one. A disk that is too full for sends still takes it. */
  settle(message: MessageInput, redirection?: Redirection): Promise<Response> {
    const { store, brokerProperties } = this.deps;
    const properties = brokerProperties.add(message.properties);
    return this.store({ ...message, properties }, redirection, (placed) => store.putSettling(placed));
  }

  /** Like `send`, for a copy of a stored message. It has the broker's properties, and may exceed `maxMessageSize`. */
  put(message: MessageInput, redirection?: Redirection): Promise<Response> {
    return this.store(message, redirection, (placed) => this.deps.store.putDerived(placed));
  }

  private store(
    message: MessageInput,
    redirection: Redirection | undefined,
    put: MessageStore['put'],
  ): Promise<Response> {
    const { acks, putHooks } = this.deps;
    const unready = acks.rejection();
    if (unready !== undefined) return Promise.resolve(unready);
    const placed = redirection ? putHooks.place(message, redirection.by) : message;
    if ('code' in placed) return Promise.resolve(placed);
    const result = redirection ? putHooks.storeCharged(placed, redirection.payer, put) : put(placed);
    if (result.status !== 'PUT_OK') return Promise.resolve(rejectionOf(result.status, result.reason));
    return new Promise((resolve) => acks.whenSafe(result.endOffset, true, resolve));
  }
}
